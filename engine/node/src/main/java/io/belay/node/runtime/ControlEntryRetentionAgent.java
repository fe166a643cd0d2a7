package io.belay.node.runtime;

import io.belay.fanout.ObservedReader;
import io.belay.files.FilesConfig;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.EntryHolder;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.StoredSnapshot;
import io.belay.node.NodeConfig;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Retains the control entries after a market's snapshot for the readers that cannot continue without them; see
 * {@link ObservedReader#needingControlEntries}. Runs on the snapshot thread.
 */
final class ControlEntryRetentionAgent implements Agent
{
    private final Path driverDirectory;
    private final ChronicleJournal journal;
    private final EntryHolder holder;
    private final NanoClock clock;
    private final AbsentReaders absentReaders;
    private final int nodeId;
    private final String coldReader;
    private final Map<Long, Long> snapshotPositions = new HashMap<>();
    private volatile List<RetentionProbe.Hold> holds = List.of();
    private long startNs;
    private long checkedNs;

    ControlEntryRetentionAgent(
        final Path driverDirectory, final ChronicleJournal journal, final NodeConfig config, final NanoClock clock)
    {
        this.driverDirectory = driverDirectory;
        this.journal = journal;
        this.clock = clock;
        nodeId = config.self().id();
        coldReader = FilesConfig.readerName(config.self().name());
        absentReaders = new AbsentReaders(config.directory());
        holder = journal.newHolder("control entries");
    }

    /** Records a market's newest snapshot, or null. Its entries are retained until the readers have been checked. */
    void onNewestSnapshot(final long marketId, final StoredSnapshot snapshot)
    {
        if (null == snapshot || PlaceholderSnapshot.isPlaceholder(snapshot.sha256()))
        {
            snapshotPositions.remove(marketId);
        }
        else
        {
            snapshotPositions.put(marketId, snapshot.position());
            holder.holdFrom(Math.min(holder.fromSequence(), neededFrom(marketId, 0)));
        }
    }

    /** Returns what each reader needs. Thread-safe. */
    Stream<RetentionProbe.Hold> holds()
    {
        return holds.stream();
    }

    @Override
    public void onStart()
    {
        startNs = clock.nanoTime();
        checkedNs = startNs;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - checkedNs >= ReaderRetentionAgent.CHECK_INTERVAL_NS && nowNs - startNs >= ReaderRetentionAgent.RECONNECT_NS)
        {
            checkedNs = nowNs;
            check();
        }

        return 0;
    }

    /** The cold tier's uploader is exempt, because it continues with a copy of the snapshot. */
    private void check()
    {
        try
        {
            final List<ObservedReader> readers = ObservedReader.needingControlEntries(driverDirectory).stream()
                .filter((reader) -> nodeId == reader.nodeId() && !coldReader.equals(reader.name()))
                .filter((reader) -> reader.isAlive() || !reader.name().isEmpty()).toList();
            final RetentionProbe.Hold absent = new RetentionProbe.Hold("a reader that has disconnected",
                absentReaders.update(readers, checkedNs).stream().mapToLong((id) -> neededFrom(id, 0)).min()
                    .orElse(Long.MAX_VALUE),
                "it needs the control entries after a snapshot, and has an hour to return");
            holds = Stream.concat(readers.stream().map(this::holdOf), Stream.of(absent)).toList();
            holder.holdFrom(holds.stream().mapToLong(RetentionProbe.Hold::sequence).min().orElse(Long.MAX_VALUE));
        }
        catch (final IOException ignore)
        {
            // The node detects the loss of its driver. The same files remain until then.
        }
    }

    private RetentionProbe.Hold holdOf(final ObservedReader reader)
    {
        return new RetentionProbe.Hold(
            "reader " + (reader.name().isEmpty() ? "with pid " + reader.pid() : reader.name()),
            reader.markets().stream().mapToLong((market) -> neededFrom(market.id(), market.position())).min()
                .orElse(Long.MAX_VALUE),
            "it is a drop copy, or of version 0.3.0 or earlier, and needs the control entries after a snapshot");
    }

    private long neededFrom(final long marketId, final long readPosition)
    {
        final Long snapshotPosition = snapshotPositions.get(marketId);
        final long position = null == snapshotPosition ? -1 : Math.max(snapshotPosition, readPosition);

        return position < 0 || position + 1 < journal.firstPosition(marketId) ?
            Long.MAX_VALUE : journal.sequenceNotAfter(marketId, position);
    }

    @Override
    public String roleName()
    {
        return "control-entry-holds";
    }
}
