package io.belay.kv.wire;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.belay.client.BelayClient;
import io.belay.transport.HostAddress;

/**
 * The addresses at which other machines reach a node. An address that is not configured is empty.
 *
 * @param node    the name of the node.
 * @param appends the value of {@code belay.node.NAME.clients}.
 * @param store   the value of {@code belay.node.NAME.kv}.
 */
public record NodeAddresses(String node, String appends, String store)
{
    /** Encodes the nodes as text, one per line. */
    public static String text(final List<NodeAddresses> nodes)
    {
        return nodes.stream().map((each) -> each.node + ' ' + each.appends + ' ' + each.store).collect(Collectors.joining("\n"));
    }

    /** Parses the result of {@link #text}, skipping malformed lines. */
    public static List<NodeAddresses> parse(final String text)
    {
        return text.lines().map((line) -> line.split(" ", -1))
            .filter((fields) -> 3 == fields.length && isAddress(fields[1]) && isAddress(fields[2]))
            .map((fields) -> new NodeAddresses(fields[0], fields[1], fields[2])).toList();
    }

    private static boolean isAddress(final String word)
    {
        return word.isEmpty() || HostAddress.isEndpoint(word);
    }

    /** Returns the endpoint of each node that accepts remote appends, by name. */
    public static Map<String, String> appendEndpoints(final List<NodeAddresses> nodes)
    {
        final Map<String, String> endpoints = new TreeMap<>();
        nodes.stream().filter((each) -> !each.appends.isEmpty()).forEach((each) -> endpoints.put(each.node, each.appends));

        return endpoints;
    }

    /** Adds each node that accepts remote appends to the client context, and returns the context. */
    public static BelayClient.Context addRemoteNodes(final List<NodeAddresses> nodes, final BelayClient.Context context)
    {
        appendEndpoints(nodes).forEach(context::remoteNode);

        return context;
    }
}
