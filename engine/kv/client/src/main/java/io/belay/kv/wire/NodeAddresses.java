package io.belay.kv.wire;

import java.util.List;
import java.util.stream.Collectors;

import io.belay.client.BelayClient;
import io.belay.transport.HostAddress;

/**
 * Where a node is reached from other machines. An address that is not set is empty.
 *
 * @param node    name of it.
 * @param appends its {@code belay.node.NAME.clients}.
 * @param store   its {@code belay.node.NAME.kv}.
 */
public record NodeAddresses(String node, String appends, String store)
{
    /** A line for each. */
    public static String text(final List<NodeAddresses> nodes)
    {
        return nodes.stream().map((each) -> each.node + ' ' + each.appends + ' ' + each.store).collect(Collectors.joining("\n"));
    }

    /** What makes no sense is left out. */
    public static List<NodeAddresses> parse(final String text)
    {
        return text.lines().map((line) -> line.split(" ", -1))
            .filter((words) -> 3 == words.length && isAddress(words[1]) && isAddress(words[2]))
            .map((words) -> new NodeAddresses(words[0], words[1], words[2])).toList();
    }

    private static boolean isAddress(final String word)
    {
        return word.isEmpty() || HostAddress.isEndpoint(word);
    }

    /** Lets a client go to those that take appends from other machines. */
    public static BelayClient.Context reach(final List<NodeAddresses> nodes, final BelayClient.Context context)
    {
        nodes.stream().filter((each) -> !each.appends.isEmpty()).forEach((each) -> context.remoteNode(each.node, each.appends));

        return context;
    }
}
