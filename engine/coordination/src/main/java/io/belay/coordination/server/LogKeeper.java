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
final class LogKeeper implements Agent
{
    /**
     * The log growth that triggers a snapshot, on the order of 100,000 commands. A coordinator that has missed less than this
     * catches up from the log alone.
     */
    static final long LENGTH_BYTES = 16 << 20;
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(30);

    private final CoordinatorService service;
    private final CoordinatorLog log;
    private final BooleanSupplier isLeader;
    private final CoordinatorDirectory directory;
    private final AeronArchive.Context context;
    private final NanoClock clock;
    private long lookNs;
    /** The position of the newest snapshot for which the purge has been done. */
    private long tidied;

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
    LogKeeper(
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
        lookNs = clock.nanoTime() + REPEAT_NS;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - lookNs < 0)
        {
            return 0;
        }

        final long newest = service.snapshotPosition();
        if (isLeader.getAsBoolean() && service.position() - newest >= LENGTH_BYTES)
        {
            log.requestSnapshot();
        }

        if (newest > tidied)
        {
            // If the purge throws, back off, so that a failing archive does not keep blocking this thread.
            lookNs = nowNs + RETRY_NS;
            tidied = tidy();
        }

        lookNs = nowNs + REPEAT_NS;

        return 1;
    }

    /**
     * Purges everything except the last two snapshots and the log from the older one onwards. Only snapshots that the recording
     * log lists are complete; it is not enough that the service has written its part.
     *
     * @return the log position of the newest complete snapshot.
     */
    private long tidy()
    {
        try (RecordingLog entries = new RecordingLog(directory.cluster().toFile(), false))
        {
            final long[] whole = entries.entries().stream()
                .filter((entry) -> isSnapshot(entry) && ConsensusModule.Configuration.SERVICE_ID == entry.serviceId)
                .mapToLong((entry) -> entry.logPosition).sorted().distinct().toArray();
            final long newest = 0 == whole.length ? 0 : whole[whole.length - 1];
            if (whole.length > 1 && newest > tidied)
            {
                deleteBefore(whole[whole.length - 2], entries);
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
            Comeback.recordings(archive).stream().filter((id) -> id < firstId && id != logId).forEach(archive::purgeRecording);
            final long begin = archive.getStartPosition(logId);
            final long newBegin =
                AeronArchive.segmentFileBasePosition(
                    begin, position, CoordinatorParts.LOG_TERM_BYTES, CoordinatorParts.SEGMENT_BYTES);
            if (newBegin > begin)
            {
                archive.purgeSegments(logId, newBegin);
            }
        }
    }

    @Override
    public String roleName()
    {
        return "belay-group-log";
    }
}
