package io.belay.coordination.server;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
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
import io.belay.coordination.cluster.GroupMembers;
import io.belay.support.file.DurableFiles;

/**
 * Makes what a member has on its disk fit to take part again, before it does.
 * <p>
 * What it has stored that a later leader never had is cut: Aeron Cluster's leader would take the length of such a log for a copy
 * of what it has written itself, and answer that. And where the leader has deleted what the member lacks, the member begins from
 * a snapshot: by itself it would never get there.
 */
final class Comeback
{
    private static final int TRIES = 3;
    private static final long REFILL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final GroupMembers members;
    private final GroupMembers.Member self;
    private final CoordinatorDirectory directory;
    private final CoordinatorParts parts;
    private final Aeron aeron;

    /**
     * @param members   of the group.
     * @param self      who comes back.
     * @param directory of this member.
     * @param parts     of it, of which driver and archive run.
     * @param aeron     client of that driver.
     */
    Comeback(
        final GroupMembers members,
        final GroupMembers.Member self,
        final CoordinatorDirectory directory,
        final CoordinatorParts parts,
        final Aeron aeron)
    {
        this.members = members;
        this.self = self;
        this.directory = directory;
        this.parts = parts;
        this.aeron = aeron;
    }

    /**
     * Where somebody leads; else there is nobody who could mistake it, or give it anything.
     *
     * @param patienceNs to wait for a leader.
     * @param isToEnd    whether to wait for others no longer. An interrupt would not do: Aeron would not wait for its threads.
     */
    void prepare(final long patienceNs, final BooleanSupplier isToEnd)
    {
        for (int i = 0; i < TRIES && members.all().size() > 1; i++)
        {
            final RecordingLog.Entry last = lastTerm();
            final LeaderWord word = LeaderWord.ask(
                members, self, null == last ? -1 : last.leadershipTermId, aeron.context().aeronDirectoryName(), patienceNs);
            if (null == word)
            {
                return;
            }

            try (AeronArchive archive = AeronArchive.connect(parts.archiveClient(aeron)))
            {
                final long begin = begin(word);
                final long end = cut(archive, last, word);
                if (begin <= end && (null == last || (last.termBaseLogPosition <= end && hasBeginning(archive, last))))
                {
                    return;
                }

                forget(archive);
                if (0 == begin)
                {
                    return; // The leader still has all, and gives it by itself.
                }
            }
            catch (final AeronException ignore)
            {
                continue; // The leader has just gone, or is busy: that says nothing of what it has.
            }

            refill(word, isToEnd);
        }
    }

    /**
     * Its log begins with the first entry, or behind a snapshot that it still has. One that began with an empty disk while nobody
     * led was given the log by the later leader, but no snapshot.
     */
    boolean hasBeginning(final AeronArchive archive, final RecordingLog.Entry last)
    {
        try (RecordingLog log = new RecordingLog(directory.cluster().toFile(), false))
        {
            final RecordingLog.Entry snapshot = log.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            final long begin = null == snapshot ? 0 : snapshot.logPosition;

            return archive.getStartPosition(last.recordingId) <= begin && log.entries().stream()
                .filter((entry) -> LogKeeper.isSnapshot(entry) && begin == entry.logPosition)
                .allMatch((entry) -> end(archive, entry.recordingId) >= 0);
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

    /** What is left of the log. It may end before its newest term begins: such a member was killed while it was refilled. */
    private static long cut(final AeronArchive archive, final RecordingLog.Entry last, final LeaderWord word)
    {
        final long end = null == last ? 0 : end(archive, last.recordingId);
        if (end > word.logEnd())
        {
            archive.truncateRecording(last.recordingId, word.logEnd());
        }

        return Math.min(end, word.logEnd());
    }

    private static long end(final AeronArchive archive, final long recordingId)
    {
        try
        {
            return archive.getStopPosition(recordingId);
        }
        catch (final ArchiveException ex)
        {
            if (ArchiveException.UNKNOWN_RECORDING == ex.errorCode())
            {
                return -1; // It was killed, or the disk has lost it.
            }

            throw ex;
        }
    }

    /** Of what the leader still has. */
    private long begin(final LeaderWord word)
    {
        try (AeronArchive archive = AeronArchive.connect(parts.othersArchiveClient(aeron)
            .controlRequestChannel("aeron:udp?endpoint=" + members.all().get(word.leaderId()).archiveEndpoint())))
        {
            return archive.getStartPosition(word.recordingId());
        }
    }

    static List<Long> recordings(final AeronArchive archive)
    {
        final List<Long> ids = new ArrayList<>();
        archive.listRecordings(0, Integer.MAX_VALUE, (controlSessionId, correlationId, recordingId, startTimestamp,
            stopTimestamp, startPosition, stopPosition, initialTermId, segmentFileLength, termBufferLength, mtuLength, sessionId,
            streamId, strippedChannel, originalChannel, sourceIdentity) -> ids.add(recordingId));

        return ids;
    }

    /** The list of the recordings goes first: a member that ends in between must not find them named and gone. */
    private void forget(final AeronArchive archive)
    {
        try
        {
            if (Files.deleteIfExists(directory.cluster().resolve(RecordingLog.RECORDING_LOG_FILE_NAME)))
            {
                DurableFiles.force(directory.cluster());
            }
        }
        catch (final IOException ex)
        {
            throw new CoordinatorRefusedException(
                "member " + self + " cannot delete its old log, to take the others': " + ex, ex);
        }

        recordings(archive).forEach(archive::purgeRecording);
    }

    /**
     * With the newest snapshot and what comes after it, up to where the leader was when it was asked. The backup may end by
     * itself, and unmaps its counters then: so they are read by way of the member's own client.
     */
    void refill(final LeaderWord word, final BooleanSupplier isToEnd)
    {
        final Terms terms = new Terms();
        final ClusterBackup.Context context = parts.backup().eventsListener(terms);
        final long startNs = System.nanoTime();
        try (ClusterBackup backup = ClusterBackup.launch(context))
        {
            final Counter position = context.liveLogPositionCounter();
            while (aeron.countersReader().getCounterValue(position.id()) < Math.max(word.committed(), terms.newestBegin))
            {
                if (position.isClosed() || System.nanoTime() - startNs > REFILL_TIMEOUT_NS || isToEnd.getAsBoolean())
                {
                    throw new CoordinatorRefusedException(
                        "member " + self + " lacks what the others have deleted, and could not " +
                        "take their snapshot: start it again", null);
                }

                LockSupport.parkNanos(backup, LOOK_NS);
            }
        }
    }

    /** Hears where the newest term begins that the member knows by now: it is refused with a log that ends before that. */
    private static final class Terms implements ClusterBackupEventsListener
    {
        private volatile long newestBegin = Long.MAX_VALUE;

        @Override
        public void onBackupQuery()
        {
            // It has begun.
        }

        @Override
        public void onPossibleFailure(final Exception ex)
        {
            // It tries again.
        }

        @Override
        public void onBackupResponse(
            final ClusterMember[] clusterMembers,
            final ClusterMember logSourceMember,
            final List<RecordingLog.Snapshot> snapshotsToRetrieve)
        {
            // It goes on.
        }

        @Override
        public void onUpdatedRecordingLog(
            final RecordingLog recordingLog, final List<RecordingLog.Snapshot> snapshotsRetrieved)
        {
            newestBegin = recordingLog.findLastTerm().termBaseLogPosition;
        }

        @Override
        public void onLiveLogProgress(final long recordingId, final long recordingPosCounterId, final long logPosition)
        {
            // The counter says so, too.
        }
    }
}
