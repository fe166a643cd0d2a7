package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Compacts a coordinator's Raft log. The leader requests a snapshot when the log has grown enough since the last one. After each
 * snapshot, every coordinator purges the log and the snapshots that precede the previous snapshot.
 */
final class RaftLogCompactor implements Agent
{
    /**
     * The log growth that triggers a snapshot, on the order of 100,000 commands. A coordinator that has missed less than this
     * catches up from the log alone.
     */
    static final long SNAPSHOT_INTERVAL_BYTES = 16 << 20;
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(30);

    private final CoordinatorService service;
    private final CoordinatorLog log;
    private final BooleanSupplier isLeader;
    private final CoordinatorDirectory directory;
    private final AeronArchive.Context context;
    private final NanoClock clock;
    private long nextCheckNs;
    /** The position of the newest snapshot for which the purge has been done. */
    private long purgedForSnapshotPosition;

    /**
     * Creates the compactor.
     *
     * @param service   the local coordinator's service.
     * @param log       the client through which snapshots are requested.
     * @param isLeader  returns whether the local coordinator is the leader.
     * @param directory its data directory.
     * @param context   the context for a client of its archive.
     * @param clock     a monotonic clock.
     */
    RaftLogCompactor(
        final CoordinatorService service,
        final CoordinatorLog log,
        final BooleanSupplier isLeader,
        final CoordinatorDirectory directory,
        final AeronArchive.Context context,
        final NanoClock clock)
    {
        this.service = service;
        this.log = log;
        this.isLeader = isLeader;
        this.directory = directory;
        this.context = context;
        this.clock = clock;
        nextCheckNs = clock.nanoTime() + CHECK_INTERVAL_NS;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - nextCheckNs < 0)
        {
            return 0;
        }

        final long newest = service.snapshotPosition();
        if (isLeader.getAsBoolean() && service.position() - newest >= SNAPSHOT_INTERVAL_BYTES)
        {
            log.requestSnapshot();
        }

        if (newest > purgedForSnapshotPosition)
        {
            // If the purge throws, back off, so that a failing archive does not keep blocking this thread.
            nextCheckNs = nowNs + RETRY_NS;
            purgedForSnapshotPosition = purge();
        }

        nextCheckNs = nowNs + CHECK_INTERVAL_NS;

        return 1;
    }

    /**
     * Purges everything except the last two snapshots and the log from the older one onwards. Only snapshots that the recording
     * log lists are complete; it is not enough that the service has written its part.
     *
     * @return the log position of the newest complete snapshot.
     */
    private long purge()
    {
        try (RecordingLog entries = new RecordingLog(directory.cluster().toFile(), false))
        {
            final long[] completeSnapshots = entries.entries().stream()
                .filter((entry) -> isSnapshot(entry) && ConsensusModule.Configuration.SERVICE_ID == entry.serviceId)
                .mapToLong((entry) -> entry.logPosition).sorted().distinct().toArray();
            final long newest = 0 == completeSnapshots.length ? 0 : completeSnapshots[completeSnapshots.length - 1];
            if (completeSnapshots.length > 1 && newest > purgedForSnapshotPosition)
            {
                deleteBefore(completeSnapshots[completeSnapshots.length - 2], entries);
            }

            return newest;
        }
    }

    static boolean isSnapshot(final RecordingLog.Entry entry)
    {
        return entry.isValid && RecordingLog.ENTRY_TYPE_SNAPSHOT == entry.type;
    }

    private void deleteBefore(final long position, final RecordingLog entries)
    {
        final long logId = entries.findLastTerm().recordingId;
        final long firstId = entries.entries().stream()
            .filter((entry) -> isSnapshot(entry) && position <= entry.logPosition) // Recording ids may not follow log order.
            .mapToLong((entry) -> entry.recordingId).min().orElseThrow();
        try (AeronArchive archive = AeronArchive.connect(context.clone()))
        {
            // This includes recordings of failed snapshots, which the recording log does not list.
            CoordinatorRejoin.recordings(archive).stream().filter((id) -> id < firstId && id != logId)
                .forEach(archive::purgeRecording);
            final long startPosition = archive.getStartPosition(logId);
            final long newStartPosition =
                AeronArchive.segmentFileBasePosition(
                    startPosition, position, CoordinatorContexts.LOG_TERM_BYTES, CoordinatorContexts.SEGMENT_BYTES);
            if (newStartPosition > startPosition)
            {
                archive.purgeSegments(logId, newStartPosition);
            }
        }
    }

    @Override
    public String roleName()
    {
        return "belay-group-log";
    }
}
