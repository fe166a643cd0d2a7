package io.belay.coordination.server;

import static java.lang.System.Logger.Level.WARNING;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.cluster.ClusterBackup;
import io.aeron.cluster.ClusterBackupEventsListener;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FrameDescriptor;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.support.file.DurableFiles;
import io.belay.support.internal.IoErrors;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.Channels;

/**
 * Prepares a coordinator's stored state before the coordinator rejoins the cluster.
 * <ul>
 * <li>Entries that the current leader's log does not contain are truncated. Aeron Cluster's leader would otherwise mistake the
 *     length of the diverged log for replication of its own entries, and respond to commands that are not on a majority.</li>
 * <li>If the leader has purged entries that the coordinator lacks, a snapshot is installed. Aeron Cluster does not do this
 *     itself, so the coordinator would never catch up.</li>
 * <li>If the log ends inside one of its own frames or inside one of the leader's, it is replaced with a copy of the leader's.
 *     Aeron Cluster could never continue it.</li>
 * <li>A coordinator without a log waits for a leader, unless {@link PeerLogs} allows it to vote.</li>
 * </ul>
 */
final class CoordinatorRejoin
{
    private static final int ATTEMPTS_MAX = 3;
    private static final long INSTALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** How long an empty coordinator waits before it logs the reason. Longer than an election. */
    private static final long WARN_AFTER_NS = TimeUnit.SECONDS.toNanos(7);
    /** A stream to which no coordinator subscribes. */
    private static final int PROBE_STREAM_ID = 1299;

    private final GroupMembers members;
    private final GroupMembers.Member self;
    private final CoordinatorDirectory directory;
    private final CoordinatorContexts contexts;
    private final Aeron aeron;
    private final Set<String> warnings = new HashSet<>();

    /**
     * Creates the rejoin procedure for one start of a coordinator.
     *
     * @param members   all coordinators.
     * @param self      the rejoining coordinator.
     * @param directory its data directory.
     * @param contexts     its Aeron configuration. The media driver and the archive must be running.
     * @param aeron     a client of its media driver.
     */
    CoordinatorRejoin(
        final GroupMembers members,
        final GroupMembers.Member self,
        final CoordinatorDirectory directory,
        final CoordinatorContexts contexts,
        final Aeron aeron)
    {
        this.members = members;
        this.self = self;
        this.directory = directory;
        this.contexts = contexts;
        this.aeron = aeron;
    }

    /**
     * Truncates the log or installs a snapshot, as needed. Does nothing if no leader responds, since there is then no leader to
     * misread the log and no source for a snapshot.
     *
     * @param timeoutNs   the maximum time to wait for a leader.
     * @param isCancelled returns true to abort the snapshot transfer. An interrupt cannot be used, because Aeron would then not
     *                    wait for its threads to stop.
     * @return false if the coordinator has no log and must not vote yet. The caller must then call {@link #awaitOthers}.
     */
    boolean prepare(final long timeoutNs, final BooleanSupplier isCancelled)
    {
        boolean isBroken = false;
        for (int i = 0; i < ATTEMPTS_MAX && members.all().size() > 1; i++)
        {
            final RecordingLog.Entry last = lastTerm();
            final LeaderLogInfo leaderInfo;
            try (Canvass canvass = newCanvass(null == last ? Canvass.NO_TERM : last.leadershipTermId))
            {
                final long startNs = System.nanoTime();
                do
                {
                    canvass.exchange();
                }
                while (null == canvass.leaderInfo() && System.nanoTime() - startNs < timeoutNs);

                leaderInfo = canvass.leaderInfo();
                if (null == leaderInfo)
                {
                    return null != last || canvass.peerLogs().allowsEmptyVote(System.nanoTime());
                }
            }

            try (AeronArchive archive = AeronArchive.connect(contexts.archiveClient(aeron)))
            {
                final long startPosition = startPosition(leaderInfo);
                final long endPosition = truncateDivergedTail(archive, last, leaderInfo);
                if (startPosition <= endPosition &&
                    (null == last || (last.termBaseLogPosition <= endPosition && isReplayable(archive, last))))
                {
                    if (null == last ||
                        (hasWholeFrames(archive, last.recordingId, endPosition) && canResumeAt(endPosition, leaderInfo)))
                    {
                        return true;
                    }

                    isBroken = true;
                    Loggers.of(Coordinator.class).log(WARNING, "WARNING coordinator " + self.name() + " cannot continue its " +
                        "log at position " + endPosition + ", and replaces it with a copy of the leader's. No action is needed.");
                }

                deleteLogAndSnapshots(archive);
                // Aeron Cluster copies term by term, and would break the log again if the leader has a wrong term boundary.
                if (0 == startPosition && !isBroken)
                {
                    return true; // The leader has the whole log, and Aeron Cluster replicates it.
                }
            }
            catch (final AeronException ignore)
            {
                continue; // The leader has failed or is busy, so the extent of its log is unknown.
            }

            installSnapshot(leaderInfo, isCancelled);
        }

        return 1 == members.all().size() || null != lastTerm();
    }

    /**
     * Blocks until a coordinator without a log may join the others, or until the wait is cancelled.
     *
     * @param onWait called repeatedly during the wait.
     */
    void awaitOthers(final long timeoutNs, final Runnable onWait, final BooleanSupplier isCancelled)
    {
        final long warnNs = System.nanoTime() + WARN_AFTER_NS;
        do
        {
            try (Canvass canvass = newCanvass(Canvass.NO_TERM))
            {
                final long heardAllNs = System.nanoTime() + timeoutNs; // The first reports to arrive must not decide.
                while (null == canvass.leaderInfo())
                {
                    onWait.run();
                    canvass.exchange();
                    final long nowNs = System.nanoTime();
                    if (isCancelled.getAsBoolean() || (nowNs - heardAllNs > 0 && canvass.peerLogs().allowsEmptyVote(nowNs)))
                    {
                        return;
                    }

                    if (canvass.peerLogs().hasAnyLog(nowNs))
                    {
                        warnOnce(warnNs, "does not vote until the other coordinators have elected a leader: start those that " +
                            "are down. If more than half have lost their disks, recreate the coordinator cluster: see " +
                            "runbooks/coordinators-down.md in the manual.");
                    }
                }
            }

            if (prepare(timeoutNs, isCancelled))
            {
                return;
            }

            warnOnce(warnNs, "cannot get the log from the leader: check that all " + GroupMembers.PORT_COUNT + " UDP ports of " +
                "each coordinator are open.");
        }
        while (!isCancelled.getAsBoolean());
    }

    private void warnOnce(final long warnNs, final String problem)
    {
        if (System.nanoTime() - warnNs > 0 && warnings.add(problem))
        {
            Loggers.of(Coordinator.class).log(
                WARNING, "WARNING coordinator " + self.name() + " has an empty directory, and " + problem);
        }
    }

    private Canvass newCanvass(final long term)
    {
        return new Canvass(members, self, term, aeron.context().aeronDirectoryName());
    }

    /**
     * Returns whether the log can be replayed: it starts at position 0, or at or before a snapshot that still exists. This is
     * false for a coordinator that joined with an empty disk while there was no leader, and later received a purged log without
     * a snapshot.
     */
    boolean isReplayable(final AeronArchive archive, final RecordingLog.Entry last)
    {
        try (RecordingLog log = new RecordingLog(directory.cluster().toFile(), false))
        {
            final RecordingLog.Entry snapshot = log.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            final long startPosition = null == snapshot ? 0 : snapshot.logPosition;

            return archive.getStartPosition(last.recordingId) <= startPosition && log.entries().stream()
                .filter((entry) -> RaftLogCompactor.isSnapshot(entry) && startPosition == entry.logPosition)
                .allMatch((entry) -> endPosition(archive, entry.recordingId) >= 0);
        }
    }

    private boolean hasWholeFrames(final AeronArchive archive, final long recordingId, final long endPosition)
    {
        try
        {
            return RecordedFrames.areWhole(directory.archive(), recordingId, archive.getStartPosition(recordingId), endPosition);
        }
        catch (final NoSuchFileException | EOFException ignore)
        {
            return false;
        }
        catch (final IOException ex)
        {
            throw new CoordinatorRefusedException("coordinator " + self + " cannot read its log: " + IoErrors.describe(ex), ex);
        }
    }

    /**
     * Returns false if the position lies inside a committed frame of the leader's log. The local log has then diverged earlier
     * than the leader has reported. The leader's archive checks the position when it starts a replay.
     */
    private boolean canResumeAt(final long position, final LeaderLogInfo leaderInfo)
    {
        if (Long.MAX_VALUE == leaderInfo.logEnd() || position >= leaderInfo.commitPosition())
        {
            return true;
        }

        try (AeronArchive archive = connectToLeader(leaderInfo))
        {
            archive.stopReplay(archive.startReplay(leaderInfo.recordingId(), position, FrameDescriptor.FRAME_ALIGNMENT,
                Channels.udp(self.catchupEndpoint()), PROBE_STREAM_ID));

            return true;
        }
        catch (final ArchiveException ex)
        {
            return !ex.getMessage().contains("does not point to a valid frame"); // Its error code has other causes too.
        }
    }

    private RecordingLog.Entry lastTerm()
    {
        if (!Files.exists(directory.cluster().resolve(RecordingLog.RECORDING_LOG_FILE_NAME)))
        {
            return null;
        }

        try (RecordingLog log = new RecordingLog(directory.cluster().toFile(), false))
        {
            return log.findLastTerm();
        }
    }

    /**
     * Truncates the diverged tail and returns the end position of the log. The log may end before its newest term begins, if the
     * coordinator was killed while installing a snapshot.
     */
    private long truncateDivergedTail(final AeronArchive archive, final RecordingLog.Entry last,
        final LeaderLogInfo leaderInfo)
    {
        final long endPosition = null == last ? 0 : endPosition(archive, last.recordingId);
        if (null != last && last.logPosition > leaderInfo.logEnd())
        {
            // Aeron Cluster would take the recorded end of this term for the start of the next, and report it to other members.
            try (RecordingLog log = new RecordingLog(directory.cluster().toFile(), false))
            {
                log.commitLogPosition(last.leadershipTermId, AeronArchive.NULL_POSITION);
                log.force(1);
            }
        }

        if (endPosition > leaderInfo.logEnd())
        {
            archive.truncateRecording(last.recordingId, leaderInfo.logEnd());
        }

        return Math.min(endPosition, leaderInfo.logEnd());
    }

    private static long endPosition(final AeronArchive archive, final long recordingId)
    {
        try
        {
            return archive.getStopPosition(recordingId);
        }
        catch (final ArchiveException ex)
        {
            if (ArchiveException.UNKNOWN_RECORDING == ex.errorCode())
            {
                return -1; // The recording was lost in a crash or a disk failure.
            }

            throw ex;
        }
    }

    /** Returns the first position that the leader's log still contains. */
    private long startPosition(final LeaderLogInfo leaderInfo)
    {
        try (AeronArchive archive = connectToLeader(leaderInfo))
        {
            return archive.getStartPosition(leaderInfo.recordingId());
        }
    }

    private AeronArchive connectToLeader(final LeaderLogInfo leaderInfo)
    {
        return AeronArchive.connect(contexts.peerArchiveClient(aeron)
            .controlRequestChannel("aeron:udp?endpoint=" + members.all().get(leaderInfo.leaderId()).archiveEndpoint()));
    }

    static List<Long> recordings(final AeronArchive archive)
    {
        final List<Long> ids = new ArrayList<>();
        archive.listRecordings(0, Integer.MAX_VALUE, (controlSessionId, correlationId, recordingId, startTimestamp,
            stopTimestamp, startPosition, stopPosition, initialTermId, segmentFileLength, termBufferLength, mtuLength, sessionId,
            streamId, strippedChannel, originalChannel, sourceIdentity) -> ids.add(recordingId));

        return ids;
    }

    /**
     * Deletes the log and all snapshots. The recording log is deleted first, so that after a crash it never refers to missing
     * recordings.
     */
    private void deleteLogAndSnapshots(final AeronArchive archive)
    {
        try
        {
            if (Files.deleteIfExists(directory.cluster().resolve(RecordingLog.RECORDING_LOG_FILE_NAME)))
            {
                DurableFiles.fsync(directory.cluster());
            }
        }
        catch (final IOException ex)
        {
            throw new CoordinatorRefusedException(
                "coordinator " + self + " cannot delete its old log before copying the leader's: " + ex, ex);
        }

        recordings(archive).forEach(archive::purgeRecording);
    }

    /**
     * Copies the newest snapshot and the log after it, at least up to the commit position that the leader reported. ClusterBackup
     * may terminate on its own and unmap its counters, so the position is read through the coordinator's own Aeron client.
     */
    void installSnapshot(final LeaderLogInfo leaderInfo, final BooleanSupplier isCancelled)
    {
        final NewestTermListener termListener = new NewestTermListener();
        final ClusterBackup.Context context = contexts.backup().eventsListener(termListener);
        final long startNs = System.nanoTime();
        try (ClusterBackup backup = ClusterBackup.launch(context))
        {
            final Counter position = context.liveLogPositionCounter();
            while (aeron.countersReader()
                .getCounterValue(position.id()) < Math.max(leaderInfo.commitPosition(), termListener.newestTermBasePosition))
            {
                if (position.isClosed() || System.nanoTime() - startNs > INSTALL_TIMEOUT_NS || isCancelled.getAsBoolean())
                {
                    throw new CoordinatorRefusedException(
                        "coordinator " + self + " needs log entries that the other coordinators have purged, and could not " +
                            "install their snapshot: restart the coordinator", null);
                }

                LockSupport.parkNanos(backup, POLL_INTERVAL_NS);
            }
        }
    }

    /**
     * Tracks the start of the newest known term. The copy must reach it, because Aeron Cluster rejects a log that ends earlier.
     */
    private static final class NewestTermListener implements ClusterBackupEventsListener
    {
        private volatile long newestTermBasePosition = Long.MAX_VALUE;

        @Override
        public void onBackupQuery()
        {
            // No action needed.
        }

        @Override
        public void onPossibleFailure(final Exception ex)
        {
            // ClusterBackup retries automatically.
        }

        @Override
        public void onBackupResponse(
            final ClusterMember[] clusterMembers,
            final ClusterMember logSourceMember,
            final List<RecordingLog.Snapshot> snapshotsToRetrieve)
        {
            // No action needed.
        }

        @Override
        public void onUpdatedRecordingLog(
            final RecordingLog recordingLog, final List<RecordingLog.Snapshot> snapshotsRetrieved)
        {
            newestTermBasePosition = recordingLog.findLastTerm().termBaseLogPosition;
        }

        @Override
        public void onLiveLogProgress(final long recordingId, final long recordingPosCounterId, final long logPosition)
        {
            // Progress is read from the position counter.
        }
    }
}
