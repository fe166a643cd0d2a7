package io.belay.bench.system;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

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

/**
 * Measures the bytes per append that the threads of two nodes allocate during a load, from counters that the nodes publish up to
 * ten times per second. Allocation before and after the load, such as for a client's connection, is excluded, as is the roll to a
 * new journal file. One-time growth, such as a larger buffer for appends in flight, affects only one sample of many, so the
 * median reflects the steady state.
 */
final class NodeAllocationMeter
{
    private final int round;
    private final Path owner;
    private final Path standby; // Null if it runs on another host.
    private boolean isMeasured;
    private Sample last;
    private boolean hasRolled;
    private final List<Sample> intervals = new ArrayList<>();

    /** The nodes' counters at one moment, or the difference between two such samples. */
    private record Sample(long files, long appends, long owner, long ownerJournal, long standbyJournal)
    {
    }

    NodeAllocationMeter(final int round, final LocalCluster cluster)
    {
        this.round = round;
        owner = cluster.directories().node(OWNER);
        standby = null == cluster.process(STANDBY) ? null : cluster.directories().node(STANDBY);
    }

    /** Starts a load. A warm-up load is not counted. */
    void begin(final boolean isCounted)
    {
        isMeasured = isCounted;
        last = null;
    }

    /**
     * Records the allocation since the last sample. Skips an interval with a file roll and the interval after it, in which the
     * nodes may report the roll's allocation.
     */
    void recordSample() throws IOException
    {
        if (!isMeasured)
        {
            return;
        }

        final Sample sample = readCounters();
        if (null != last && sample.appends == last.appends)
        {
            return; // A node with many markets publishes its counters less often than they are read.
        }

        final boolean hadRolled = hasRolled;
        hasRolled = null == last || sample.files != last.files;
        if (!hasRolled && !hadRolled)
        {
            intervals.add(new Sample(0, sample.appends - last.appends, sample.owner - last.owner,
                sample.ownerJournal - last.ownerJournal, sample.standbyJournal - last.standbyJournal));
        }

        last = sample;
    }

    /** Returns the allocation in the intervals without a file roll; empty if there were no appends. */
    List<BenchFile.Figure> figures()
    {
        return intervals.isEmpty() ? List.of() : List.of(
            figure("allocated.owner", "owner's thread", Sample::owner),
            figure("allocated.journal", "owner's journal thread", Sample::ownerJournal),
            figure("allocated.standby-journal", "standby's journal thread", Sample::standbyJournal))
            .subList(0, null == standby ? 2 : 3);
    }

    private BenchFile.Figure figure(final String name, final String label, final ToLongFunction<Sample> bytes)
    {
        final double perAppend = PerRound.median(intervals, (interval) -> bytes.applyAsLong(interval) / (double)interval.appends);

        return new BenchFile.Figure(name, round, perAppend, "B/append",
            String.format(Locale.ROOT, "%s, median of %d samples; %,d bytes in total for %,d appends", label,
                intervals.size(), intervals.stream().mapToLong(bytes).sum(),
                intervals.stream().mapToLong(Sample::appends).sum()));
    }

    /**
     * Starts a count that excludes nothing. The result returns the bytes per append since this call, for the node thread that
     * allocated most.
     */
    Total total() throws IOException
    {
        final Sample from = readCounters();

        return () ->
        {
            final Sample to = readCounters();
            final long journal = Math.max(to.ownerJournal - from.ownerJournal, to.standbyJournal - from.standbyJournal);

            return Math.max(to.owner - from.owner, journal) / (double)(to.appends - from.appends);
        };
    }

    interface Total
    {
        double perAppend() throws IOException;
    }

    /** Returns a value that changes when a file is added. The number of files does not if retention removes another. */
    private static long files(final Path node) throws IOException
    {
        try (Stream<Path> files = Files.walk(node.resolve("journal"), 2))
        {
            return files.filter((file) -> file.toString().endsWith(".cq4")).mapToLong(Path::hashCode).sum();
        }
        catch (final UncheckedIOException ex)
        {
            return -1; // A file was moved during the walk.
        }
    }

    private Sample readCounters() throws IOException
    {
        final NodeStatus ownerStatus = NodeStatus.read(owner);

        return new Sample(
            files(owner) + (null == standby ? 0 : files(standby)),
            ownerStatus.value(NodeField.APPENDS),
            ownerStatus.value(NodeField.OWNER_ALLOCATED),
            ownerStatus.value(NodeField.JOURNAL_ALLOCATED),
            null == standby ? 0 : NodeStatus.read(standby).value(NodeField.JOURNAL_ALLOCATED));
    }
}
