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

/** The first member of a group, of which only driver and archive run. Its clock is behind, as if the wall clock had been set. */
final class Store implements AutoCloseable
{
    private static final EpochClock CLOCK = () -> System.currentTimeMillis() - TimeUnit.HOURS.toMillis(1);

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final GroupMembers members = Group.onFreePorts(3);
    private final GroupMembers.Member self = members.all().get(0);
    private final CoordinatorDirectory directory;
    private final CoordinatorContexts parts;
    private final Aeron aeron;
    private final Archive archive;
    private final AeronArchive client;
    private final RecordingLog list;

    Store(final Path path)
    {
        directory = opened(CoordinatorDirectory.open(path, members, self));
        parts = new CoordinatorContexts(members, self, directory, CommonContext.generateRandomDirName(), CLOCK,
            () -> new SleepingMillisIdleStrategy(1), Thread::new, (error) -> {});
        opened(MediaDriver.launch(parts.driver()));
        aeron = opened(AeronStreams.connect(parts.client(), (error) -> {}, (cause) -> {})).aeron();
        archive = opened(Archive.launch(parts.archive()));
        client = opened(AeronArchive.connect(parts.archiveClient(aeron)));
        IoUtil.ensureDirectoryExists(directory.cluster().toFile(), "cluster");
        list = opened(new RecordingLog(directory.cluster().toFile(), true));
        list.appendTerm(record(), 0, 0, 0);
    }

    private <T extends AutoCloseable> T opened(final T part)
    {
        closeables.push(part);

        return part;
    }

    CoordinatorContexts parts()
    {
        return parts;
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

    /** Which of its recordings is what. The log of one term is there from the beginning. */
    RecordingLog list()
    {
        return list;
    }

    /**
     * @return the last recording, of two.
     */
    long snapshot(final long position)
    {
        list.appendSnapshot(record(), 0, 0, position, 0, 0);
        final long ofModule = record();
        list.appendSnapshot(ofModule, 0, 0, position, 0, ConsensusModule.Configuration.SERVICE_ID);

        return ofModule;
    }

    /** An empty one. */
    private long record()
    {
        final int count = CoordinatorRejoin.recordings(client).size();
        try (ExclusivePublication source = client.addRecordedExclusivePublication("aeron:ipc?term-length=64k", 1))
        {
            Await.until("a recording", () -> source.isConnected() && CoordinatorRejoin.recordings(client).size() > count);
        }

        final long id = CoordinatorRejoin.recordings(client).get(count);
        Await.until("its end", () -> AeronArchive.NULL_POSITION != client.getStopPosition(id));

        return id;
    }

    RaftLogCompactor keeper(final CoordinatorService service, final AeronArchive.Context context, final NanoClock clock)
    {
        return new RaftLogCompactor(service, null, () -> false, directory, context, clock);
    }

    CoordinatorRejoin comeback()
    {
        return new CoordinatorRejoin(members, self, directory, parts, aeron);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(closeables);
    }
}
