package io.belay.node.runtime;

import io.belay.fanout.ObservedReader;
import io.belay.files.FilesConfig;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.EntryHolder;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.StoredSnapshot;
import io.belay.node.NodeConfig;
import io.belay.wire.MarketId;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private final Map<Long, Long> snapshotTxids = new HashMap<>();
    private final NodeConfig config;
    private final Map<Long, String> marketNames = new ConcurrentHashMap<>();
    private volatile boolean hasLimits;
    private volatile List<RetentionProbe.Hold> holds = List.of();
    private long startNs;
    private long checkedNs;

    ControlEntryRetentionAgent(
        final Path driverDirectory, final ChronicleJournal journal, final NodeConfig config, final NanoClock clock)
    {
        this.driverDirectory = driverDirectory;
        this.journal = journal;
        this.clock = clock;
        this.config = config;
        nodeId = config.self().id();
        coldReader = FilesConfig.readerName(config.self().name());
        config.markets().forEach((market) -> marketNames.put(market.marketId(), market.name()));
        absentReaders = new AbsentReaders(config.directory(), marketNames::containsKey);
        hasLimits = config.retentionBytes() > 0 || config.retentionAgeMs() > 0;
        holder = journal.newHolder("control entries");
        if (!hasLimits)
        {
            absentReaders.onStart(Map.of()); // The agent is idle. Setting a limit later is not an upgrade.
        }
    }

    /** Adds a market, before its first snapshot. The configured markets are known from the start. Thread-safe. */
    void addMarket(final long marketId, final String name)
    {
        marketNames.put(marketId, name);
    }

    /** Makes the next check release all that is retained for a market. Thread-safe. */
    void removeMarket(final long marketId)
    {
        marketNames.remove(marketId);
    }

    /** Returns a thread-safe live view of the markets' ids. */
    Set<Long> marketIds()
    {
        return Collections.unmodifiableSet(marketNames.keySet());
    }

    /** Starts checking the readers, because the journal now has a retention limit. Thread-safe. */
    void onRetentionLimited()
    {
        hasLimits = true;
    }

    /** Records a market's newest snapshot, or null. Its entries are retained until the readers have been checked. */
    void onNewestSnapshot(final long marketId, final StoredSnapshot snapshot)
    {
        if (null == snapshot || PlaceholderSnapshot.isPlaceholder(snapshot.sha256()))
        {
            snapshotPositions.remove(marketId);
            snapshotTxids.remove(marketId);
        }
        else
        {
            snapshotPositions.put(marketId, snapshot.position());
            snapshotTxids.put(marketId, snapshot.txid());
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
        absentReaders.onStart(snapshotTxids);
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - checkedNs >= ReaderRetentionAgent.CHECK_INTERVAL_NS && nowNs - startNs >= ReaderRetentionAgent.RECONNECT_NS)
        {
            checkedNs = nowNs;
            snapshotPositions.keySet().retainAll(marketNames.keySet());
            snapshotTxids.keySet().retainAll(marketNames.keySet());
            if (hasLimits)
            {
                check();
            }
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
            final Set<Long> awaited = absentReaders.update(readers, snapshotTxids, checkedNs);
            holds = Stream.concat(readers.stream().map(this::holdOf), awaited.stream().sorted().map(this::absentHold)).toList();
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

    private RetentionProbe.Hold absentHold(final long marketId)
    {
        final String name = marketNames.getOrDefault(marketId, MarketId.toHex(marketId));

        return new RetentionProbe.Hold("the snapshot of market " + name, neededFrom(marketId, 0),
            absentReaders.isRecent(marketId) ? "a reader that needs the control entries after it has disconnected" :
            "a drop copy, or a reader of version 0.3.0 or earlier, may start from it. Store a snapshot of a later txid or, if " +
            "there is no such reader, delete " + config.directory().resolve(ReaderSnapshots.FILE));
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
