package io.belay.node.runtime;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

import io.aeron.Counter;
import io.belay.clock.TimeBuckets;
import io.belay.journal.Journal;
import io.belay.journal.internal.JournalPool;
import io.belay.journal.internal.Scrubber;
import io.belay.node.NodeCounters;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.internal.TaskProblem;
import io.belay.node.status.FsyncTimes;
import io.belay.node.status.NodeErrors;
import io.belay.node.status.NodeTotals;
import io.belay.node.status.OwnerTotals;
import io.belay.node.status.SecondTimer;
import io.belay.node.status.ThreadAllocation;
import io.belay.replication.JournalAgent;
import io.belay.replication.JournalFrameSink;
import io.belay.replication.OwnerAgent;
import io.belay.sbe.client.RefusalCode;
import org.agrona.CloseHelper;

/**
 * Updates the node's Aeron counters. Each counter is written by the thread of the agent that it describes.
 */
public final class NodeGauges implements AutoCloseable
{
    private static final RefusalCode[] CODES = Stream.of(RefusalCode.values()).filter((code) -> RefusalCode.NULL_VAL != code)
        .toArray(RefusalCode[]::new);

    private final Map<NodeField, Counter> counters = new EnumMap<>(NodeField.class);
    private final ThreadAllocation ownerAllocation = new ThreadAllocation();
    private final ThreadAllocation journalAllocation = new ThreadAllocation();
    private final ObjLongConsumer<NodeField> setter = this::set;
    /** A copy of the values on the heap, because the driver's counters may be unmapped while another thread reads them. */
    private final AtomicLongArray published =
        new AtomicLongArray(1 + Stream.of(NodeField.values()).mapToInt((field) -> field.code).max().orElseThrow());
    private NodeTotals nodeTotals;
    private volatile long replicaDefects;

    public NodeGauges(final NodeCounters nodeCounters)
    {
        for (final NodeField field : NodeField.values())
        {
            counters.put(field, nodeCounters.node(field));
        }
    }

    /** Sets the totals to which histograms and refusals are published. Call this before the agents start. */
    void addTo(final NodeTotals totals)
    {
        nodeTotals = totals;
    }

    /** Publishes whether a cold tier is configured. Call this before the agents start. */
    void coldTier(final boolean isConfigured)
    {
        set(NodeField.COLD_TIER, isConfigured ? 1 : 0);
    }

    /** Returns the registration id of the first counter. Of two nodes on one driver, the later one has the higher id. */
    public long registrationId()
    {
        return counters.get(NodeField.JOURNAL_SEQUENCE).registrationId();
    }

    /** Publishes the owner agent's counters. Call this after the gauges of all markets have been refreshed. */
    void owner(final OwnerAgent agent, final OwnerTotals totals, final SecondTimer second, final NodeErrors errors)
    {
        set(NodeField.CLIENTS, agent.sessionCount());
        set(NodeField.APPENDS, totals.appends());
        set(NodeField.HELD, totals.earlyAcks());
        set(NodeField.ACKS, totals.durable());
        set(NodeField.UNKNOWN, totals.unknown());
        set(NodeField.APPENDS_REFUSED, agent.refusedCount());
        set(NodeField.DEFECTS, agent.malformedMessageCount() + replicaDefects);
        set(NodeField.ERRORS, errors.count());
        set(NodeField.OWNER_ALLOCATED, ownerAllocation.bytes());
        if (second.isOver())
        {
            final TimeBuckets times = totals.outcomeTimes();
            set(NodeField.ACK_P50_NS, times.percentileNs(50));
            set(NodeField.ACK_P99_NS, times.percentileNs(99));
            set(NodeField.ACK_P999_NS, times.percentileNs(99.9));
            set(NodeField.ACK_MAX_NS, times.maxNs());
            nodeTotals.add(NodeTotals.ACKS, times);
            for (final RefusalCode code : CODES)
            {
                nodeTotals.set(NodeTotals.REFUSALS + code.value(), agent.refusedCount(code));
            }

            times.reset();
        }

        set(NodeField.STARTED, 1);
    }

    void journal(
        final Journal journal,
        final boolean isWaiting,
        final JournalFrameSink sink,
        final FsyncTimes fsyncTimes,
        final SecondTimer second,
        final JournalAgent agent)
    {
        set(NodeField.JOURNAL_SEQUENCE, journal.appendedSequence());
        set(NodeField.JOURNAL_DURABLE_SEQUENCE, journal.durableSequence());
        set(NodeField.JOURNAL_FAILED, sink.isFailed() ? 1 : 0);
        set(NodeField.JOURNAL_WAITS, isWaiting ? 1 : 0);
        set(NodeField.JOURNAL_BYTES, sink.appliedBytes());
        set(NodeField.FORCES, fsyncTimes.count());
        set(NodeField.BACKGROUND_FORCES, agent.backgroundSyncCount());
        set(NodeField.JOURNAL_ALLOCATED, journalAllocation.bytes());
        if (second.isOver())
        {
            final TimeBuckets times = fsyncTimes.times();
            set(NodeField.FORCE_P50_NS, times.percentileNs(50));
            set(NodeField.FORCE_P99_NS, times.percentileNs(99));
            set(NodeField.FORCE_MAX_NS, times.maxNs());
            nodeTotals.add(NodeTotals.FSYNCS, times);
            times.reset();
        }

        replicaDefects = agent.malformedMessageCount();
    }

    /** Called on the journal agent's thread. */
    void batchStorage(final BatchStorage state)
    {
        set(NodeField.BATCH_STORAGE, state.code);
    }

    /** Called on the owner agent's thread. */
    void link(final LinkMonitor link, final SecondTimer second)
    {
        if (!counters.get(NodeField.LINK_NETWORK).isClosed())
        {
            link.publish(setter, second.isOver());
        }
    }

    /** Called on the thread of the task monitor. */
    void tasks(final List<TaskProblem> problems, final long expiredBytes)
    {
        set(NodeField.BLOCKED_TASKS, problems.isEmpty() ? 0 : problems.stream().filter(TaskProblem::isBlocked).count());
        set(NodeField.JOURNAL_EXPIRED_BYTES, expiredBytes);
    }

    /** Called on the journal agent's thread. */
    void pool(final JournalPool pool)
    {
        set(NodeField.FILES_REUSED, pool.reusedCount());
        set(NodeField.FILES_FROM_POOL, pool.fromPoolCount());
        set(NodeField.FILES_ZERO_FILLED, pool.zeroFilledCount());
        set(NodeField.FILES_ALLOCATED, pool.allocatedCount());
        set(NodeField.POOL_FILES, pool.size());
    }

    /** Called on the scrubber's thread. */
    void scrubber(final Scrubber scrubber)
    {
        set(NodeField.SCRUBBED_BYTES, scrubber.scrubbedBytes());
        set(NodeField.DAMAGED_FILES, scrubber.damage().size());
        set(NodeField.DAMAGE_FOUND, scrubber.damagedCount());
        set(NodeField.FILES_REPAIRED, scrubber.repairedCount());
        set(NodeField.SCRUB_BACKLOG, scrubber.backlogBytes());
    }

    /** Called on the thread of the path monitor, and before that thread starts. */
    void paths(final int datagramBytes, final long droppingCount, final long untestedCount, final long fragmentingCount)
    {
        set(NodeField.DATAGRAM_BYTES, datagramBytes);
        set(NodeField.PATHS_DROPPING_LARGE, droppingCount);
        set(NodeField.PATHS_UNTESTED, untestedCount);
        set(NodeField.PATHS_FRAGMENTING, fragmentingCount);
    }

    /** Called on the thread of the coordinator client. */
    void coordinators(final int leader, final int away)
    {
        set(NodeField.COORDINATORS_AWAY, away); // Written first, because readers read the leader first.
        set(NodeField.COORDINATOR, leader);
    }

    /** Returns the last published value of a counter. Thread-safe. */
    long get(final NodeField field)
    {
        return published.get(field.code);
    }

    private void set(final NodeField field, final long value)
    {
        final Counter counter = counters.get(field);
        published.setRelease(field.code, value);
        if (!counter.isClosed())
        {
            counter.setRelease(value);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(counters.values());
    }
}
