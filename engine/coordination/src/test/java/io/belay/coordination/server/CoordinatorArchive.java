package io.belay.coordination.server;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.archive.Archive;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.driver.MediaDriver;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/** The media driver and archive of one coordinator. Their clock is an hour behind, as if the wall clock had been changed. */
final class CoordinatorArchive implements AutoCloseable
{
    private static final EpochClock CLOCK = () -> System.currentTimeMillis() - TimeUnit.HOURS.toMillis(1);

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final GroupMembers members = Group.onFreePorts(3);
    private final GroupMembers.Member self = members.all().get(0);
    private final CoordinatorDirectory directory;
    private final CoordinatorContexts contexts;
    private final Aeron aeron;
    private final Archive archive;
    private final AeronArchive client;
    private final RecordingLog recordingLog;

    CoordinatorArchive(final Path path)
    {
        directory = opened(CoordinatorDirectory.open(path, members, self));
        contexts = new CoordinatorContexts(members, self, directory, CommonContext.generateRandomDirName(), CLOCK,
            () -> new SleepingMillisIdleStrategy(1), Thread::new, (error) -> {});
        opened(MediaDriver.launch(contexts.driver()));
        aeron = opened(AeronStreams.connect(contexts.client(), (error) -> {}, (cause) -> {})).aeron();
        archive = opened(Archive.launch(contexts.archive()));
        client = opened(AeronArchive.connect(contexts.archiveClient(aeron)));
        IoUtil.ensureDirectoryExists(directory.cluster().toFile(), "cluster");
        recordingLog = opened(new RecordingLog(directory.cluster().toFile(), true));
        recordingLog.appendTerm(record(), 0, 0, 0);
    }

    private <T extends AutoCloseable> T opened(final T part)
    {
        closeables.push(part);

        return part;
    }

    CoordinatorContexts contexts()
    {
        return contexts;
    }

    Aeron aeron()
    {
        return aeron;
    }

    Archive archive()
    {
        return archive;
    }

    AeronArchive client()
    {
        return client;
    }

    /** Returns the recording log, which initially lists one term. */
    RecordingLog recordingLog()
    {
        return recordingLog;
    }

    /** Records the snapshots of the service and the consensus module, and returns the recording id of the latter. */
    long snapshot(final long position)
    {
        recordingLog.appendSnapshot(record(), 0, 0, position, 0, 0);
        final long ofModule = record();
        recordingLog.appendSnapshot(ofModule, 0, 0, position, 0, ConsensusModule.Configuration.SERVICE_ID);

        return ofModule;
    }

    /** Creates an empty recording, and returns its id. */
    private long record()
    {
        final int count = CoordinatorRejoin.recordings(client).size();
        try (ExclusivePublication source = client.addRecordedExclusivePublication("aeron:ipc?term-length=64k", 1))
        {
            Await.until("the recording starts",
                () -> source.isConnected() && CoordinatorRejoin.recordings(client).size() > count);
        }

        final long id = CoordinatorRejoin.recordings(client).get(count);
        Await.until("the recording stops", () -> AeronArchive.NULL_POSITION != client.getStopPosition(id));

        return id;
    }

    RaftLogCompactor compactor(final CoordinatorService service, final AeronArchive.Context context, final NanoClock clock)
    {
        return new RaftLogCompactor(service, null, () -> false, directory, context, clock);
    }

    CoordinatorRejoin rejoin()
    {
        return new CoordinatorRejoin(members, self, directory, contexts, aeron);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(closeables);
    }
}
