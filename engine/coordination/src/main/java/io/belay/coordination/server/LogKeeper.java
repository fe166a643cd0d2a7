package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Keeps a member's log short: when enough has come since the newest snapshot, the leader asks for the next one; and with each new
 * one every member deletes what lies before the last one.
 */
final class LogKeeper implements Agent
{
    /** Some hundred thousand questions and decisions. A member that was away for less comes back by the log alone. */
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
    /** The newest snapshot up to which old ones were deleted. */
    private long tidied;

    /**
     * @param service   of this member.
     * @param log       of the group.
     * @param isLeader  whether this member leads now.
     * @param directory of this member.
     * @param context   for its own archive.
     * @param clock     monotonic time.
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
            lookNs = nowNs + RETRY_NS; // An archive that is in trouble must not hold up this thread again and again.
            tidied = tidy();
        }

        lookNs = nowNs + REPEAT_NS;

        return 1;
    }

    /**
     * Keeps the last two snapshots, and the log from there on. The member's own list says which are whole: that the service has
     * written one is not enough.
     *
     * @return where the newest one stands in the log.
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
            .filter((entry) -> isSnapshot(entry) && position <= entry.logPosition) // The newest may have been stored first.
            .mapToLong((entry) -> entry.recordingId).min().orElseThrow();
        try (AeronArchive archive = AeronArchive.connect(context.clone()))
        {
            // Also those that have come to nothing, which no list names.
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
