package io.belay.cli.kv;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.belay.cli.common.CompactNumbers;
import io.belay.cli.common.Terminal;
import io.belay.clock.Hlc;
import io.belay.kv.CopyStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;

/** Prints the status of each replica of a store. */
@Command(
    name = "status",
    description = "Shows the status of each reachable replica (column 'copy') and any condition that it is waiting for. " +
        "Replicas at the same txid must have the same digest.",
    footer = {"Exit status: 0 all replicas are healthy, 1 a replica is unresponsive, waiting or",
        "nearly full, 2 invalid command line, 3 two replicas have diverged,",
        "4 no replica is reachable."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvStatus extends KvAction
{
    @Override
    Action prepare()
    {
        return (store) -> show(store.status());
    }

    private int show(final Map<String, CopyStatus> all)
    {
        final List<CopyStatus> replicas = all.values().stream().filter(Objects::nonNull).toList();
        if (isJson())
        {
            all.forEach(this::printJson);
        }
        else
        {
            printTable(all);
            replicas.stream().max(Comparator.comparingLong(CopyStatus::txid)).ifPresent(this::printShard);
            replicas.stream().filter((replica) -> !replica.trouble().isEmpty())
                .forEach((replica) -> println(TerminalText.of(replica.node() + " " + replica.trouble())));
        }

        if (replicas.stream().anyMatch((one) ->
            replicas.stream().anyMatch((other) -> one.timestamp() == other.timestamp() && one.digest() != other.digest())))
        {
            warn("two replicas have different digests at the same frame. Restart each 'belay kv serve', one at a time: a " +
                "corrupt replica is rebuilt at startup. If they still differ, this is a bug: keep both directories " +
                "and report it");
            return ExitCodes.CORRUPTION;
        }

        return replicas.size() == all.size() &&
            replicas.stream().allMatch((replica) -> replica.isReady() && replica.trouble().isEmpty()) ?
            ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private static String stateOf(final CopyStatus replica)
    {
        return null == replica ? "silent" : !replica.isReady() ? "waits" : replica.isOwner() ? "owner" : "follows";
    }

    private void printTable(final Map<String, CopyStatus> all)
    {
        final TextTable<String> table = new TextTable<>(List.copyOf(all.keySet()));
        final BiConsumer<String, Function<CopyStatus, String>> column =
            (heading, cell) -> table.right(heading, (node) -> null == all.get(node) ? "-" : cell.apply(all.get(node)));
        table.left("copy", TerminalText::of);
        table.left("state", (node) -> stateOf(all.get(node)));
        column.accept("txid", (replica) -> Long.toString(replica.txid()));
        column.accept("snapshot", (replica) -> Long.toString(replica.snapshotTxid()));
        column.accept("keys", (replica) -> CompactNumbers.count(replica.keys()));
        column.accept("old", (replica) -> CompactNumbers.count(replica.oldVersions()));
        column.accept("bytes", (replica) -> CompactNumbers.count(replica.usedBytes()));
        column.accept("full", (replica) -> 0 == replica.capacity() ? "-" : 100 * replica.usedBytes() / replica.capacity() + "%");
        column.accept("digest", (replica) -> HexFormat.of().toHexDigits(replica.digest()));
        table.print(Terminal.widthOfStandardOutput(), spec.commandLine().getOut());
    }

    private void printShard(final CopyStatus replica)
    {
        if (replica.txid() > 0)
        {
            println("market " + TerminalText.of(replica.market()) + ", applied up to " + Hlc.toString(replica.timestamp()));
            println(0 == replica.compacted() ? "nothing is compacted" : "compacted below " + Hlc.toString(replica.compacted()));
        }

        if (replica.foreignCount() > 0)
        {
            println("skipped frames that are not store commands: " + replica.foreignCount() + ", the last at txid " +
                replica.foreignTxid());
        }
    }

    private void printJson(final String node, final CopyStatus replica)
    {
        line.text("copy", node);
        line.word("state", stateOf(replica));
        if (null != replica)
        {
            line.text("market", replica.market());
            line.text("trouble", replica.trouble());
            line.number("txid", replica.txid());
            line.number("snapshotTxid", replica.snapshotTxid());
            timestamp("timestamp", replica.timestamp());
            timestamp("compacted", replica.compacted());
            line.number("keys", replica.keys());
            line.number("oldVersions", replica.oldVersions());
            line.number("usedBytes", replica.usedBytes());
            line.number("capacity", replica.capacity());
            line.number("conflicts", replica.conflicts());
            line.number("foreignFrames", replica.foreignCount());
            line.number("foreignTxid", replica.foreignTxid());
            line.word("digest", HexFormat.of().toHexDigits(replica.digest()));
        }

        printLine();
    }
}
