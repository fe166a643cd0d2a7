package io.belay.bench.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.PerRound;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * What the threads of two nodes allocate during a load, for each append. The nodes tell, ten times a second. What comes
 * before and after the load, such as a client's coming and going, is no part of it, nor is the change to another file. What
 * grows once, such as room for more appends in flight, is seen in one look of many: the median is what goes on.
 */
final class Allocations
{
    private final int round;
    private final Path owner;
    private final Path standby; // Null if it runs on another host.
    private boolean isMeasured;
    private Seen last;
    private boolean hasRolled;
    private final List<Seen> stretches = new ArrayList<>();

    /** What the nodes said at one moment. */
    private record Seen(long files, long appends, long owner, long ownerJournal, long standbyJournal)
    {
    }

    Allocations(final int round, final LocalCluster cluster)
    {
        this.round = round;
        owner = cluster.directories().node(OWNER);
        standby = null == cluster.process(STANDBY) ? null : cluster.directories().node(STANDBY);
    }

    /** A load begins, which may be a warm-up. */
    void begin(final boolean isCounted)
    {
        isMeasured = isCounted;
        last = null;
    }

    /** Counts what came since the last look; what a new file took may be told in the stretch behind it. */
    void look() throws IOException
    {
        if (!isMeasured)
        {
            return;
        }

        final Seen seen = see();
        final boolean hadRolled = hasRolled;
        hasRolled = null == last || seen.files != last.files;
        if (!hasRolled && !hadRolled)
        {
            stretches.add(new Seen(0, seen.appends - last.appends, seen.owner - last.owner,
                seen.ownerJournal - last.ownerJournal, seen.standbyJournal - last.standbyJournal));
        }

        last = seen;
    }

    /** What was allocated while no file was begun; nothing when there was no append. */
    List<BenchFile.Figure> figures()
    {
        stretches.removeIf((stretch) -> 0 == stretch.appends);

        return stretches.isEmpty() ? List.of() : List.of(
            figure("allocated.owner", "owner's thread", Seen::owner),
            figure("allocated.journal", "owner's journal thread", Seen::ownerJournal),
            figure("allocated.standby-journal", "standby's journal thread", Seen::standbyJournal))
            .subList(0, null == standby ? 2 : 3);
    }

    private BenchFile.Figure figure(final String name, final String label, final ToLongFunction<Seen> bytes)
    {
        final double perAppend = PerRound.median(stretches, (stretch) -> bytes.applyAsLong(stretch) / (double)stretch.appends);

        return new BenchFile.Figure(name, round, perAppend, "B/append",
            String.format(Locale.ROOT, "%s, the median of %d looks; %,d bytes in all, for %,d appends", label,
                stretches.size(), stretches.stream().mapToLong(bytes).sum(), stretches.stream().mapToLong(Seen::appends).sum()));
    }

    /** Starts a count that leaves nothing out. The result gives the bytes per append since now, of the worst node thread. */
    Total total() throws IOException
    {
        final Seen from = see();

        return () ->
        {
            final Seen to = see();
            final long journal = Math.max(to.ownerJournal - from.ownerJournal, to.standbyJournal - from.standbyJournal);

            return Math.max(to.owner - from.owner, journal) / (double)(to.appends - from.appends);
        };
    }

    interface Total
    {
        double perAppend() throws IOException;
    }

    private static long files(final Path node) throws IOException
    {
        try (Stream<Path> files = Files.walk(node.resolve("journal"), 2))
        {
            return files.filter((file) -> file.toString().endsWith(".cq4")).count();
        }
        catch (final UncheckedIOException ex)
        {
            return -1; // One was moved meanwhile.
        }
    }

    private Seen see() throws IOException
    {
        final NodeStatus ownerStatus = NodeStatus.read(owner);

        return new Seen(
            files(owner) + (null == standby ? 0 : files(standby)),
            ownerStatus.value(NodeField.APPENDS),
            ownerStatus.value(NodeField.OWNER_ALLOCATED),
            ownerStatus.value(NodeField.JOURNAL_ALLOCATED),
            null == standby ? 0 : NodeStatus.read(standby).value(NodeField.JOURNAL_ALLOCATED));
    }
}
