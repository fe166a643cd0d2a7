package io.belay.cli.kv;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.belay.cli.common.ShortFigure;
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
        final List<CopyStatus> copies = all.values().stream().filter(Objects::nonNull).toList();
        if (isJson())
        {
            all.forEach(this::printJson);
        }
        else
        {
            printTable(all);
            copies.stream().max(Comparator.comparingLong(CopyStatus::txid)).ifPresent(this::printShard);
            copies.stream().filter((copy) -> !copy.trouble().isEmpty())
                .forEach((copy) -> println(TerminalText.of(copy.node() + " " + copy.trouble())));
        }

        if (copies.stream().anyMatch((one) ->
            copies.stream().anyMatch((other) -> one.timestamp() == other.timestamp() && one.digest() != other.digest())))
        {
            warn("two replicas have different digests at the same frame. Restart each 'belay kv serve', one at a time: a " +
                "corrupt replica is rebuilt at startup. If they still differ, this is a bug: keep both directories " +
                "and report it");
            return ExitCodes.CORRUPTION;
        }

        return copies.size() == all.size() && copies.stream().allMatch((copy) -> copy.isReady() && copy.trouble().isEmpty()) ?
            ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private static String stateOf(final CopyStatus copy)
    {
        return null == copy ? "silent" : !copy.isReady() ? "waits" : copy.isOwner() ? "owner" : "follows";
    }

    private void printTable(final Map<String, CopyStatus> all)
    {
        final TextTable<String> table = new TextTable<>(List.copyOf(all.keySet()));
        final BiConsumer<String, Function<CopyStatus, String>> column =
            (heading, cell) -> table.right(heading, (node) -> null == all.get(node) ? "-" : cell.apply(all.get(node)));
        table.left("copy", TerminalText::of);
        table.left("state", (node) -> stateOf(all.get(node)));
        column.accept("txid", (copy) -> Long.toString(copy.txid()));
        column.accept("snapshot", (copy) -> Long.toString(copy.snapshotTxid()));
        column.accept("keys", (copy) -> ShortFigure.count(copy.keys()));
        column.accept("old", (copy) -> ShortFigure.count(copy.oldVersions()));
        column.accept("bytes", (copy) -> ShortFigure.count(copy.usedBytes()));
        column.accept("full", (copy) -> 0 == copy.capacity() ? "-" : 100 * copy.usedBytes() / copy.capacity() + "%");
        column.accept("digest", (copy) -> HexFormat.of().toHexDigits(copy.digest()));
        table.print(Terminal.widthOfStandardOutput(), spec.commandLine().getOut());
    }

    private void printShard(final CopyStatus copy)
    {
        if (copy.txid() > 0)
        {
            println("market " + TerminalText.of(copy.market()) + ", applied up to " + Hlc.toString(copy.timestamp()));
            println(0 == copy.compacted() ? "nothing is compacted" : "compacted below " + Hlc.toString(copy.compacted()));
        }

        if (copy.foreignCount() > 0)
        {
            println("skipped frames that are not store commands: " + copy.foreignCount() + ", the last at txid " +
                copy.foreignTxid());
        }
    }

    private void printJson(final String node, final CopyStatus copy)
    {
        line.text("copy", node);
        line.word("state", stateOf(copy));
        if (null != copy)
        {
            line.text("market", copy.market());
            line.text("trouble", copy.trouble());
            line.number("txid", copy.txid());
            line.number("snapshotTxid", copy.snapshotTxid());
            timestamp("timestamp", copy.timestamp());
            timestamp("compacted", copy.compacted());
            line.number("keys", copy.keys());
            line.number("oldVersions", copy.oldVersions());
            line.number("usedBytes", copy.usedBytes());
            line.number("capacity", copy.capacity());
            line.number("conflicts", copy.conflicts());
            line.number("foreignFrames", copy.foreignCount());
            line.number("foreignTxid", copy.foreignTxid());
            line.word("digest", HexFormat.of().toHexDigits(copy.digest()));
        }

        printLine();
    }
}
