package io.belay.coordination.server;

import java.io.File;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.checksum.Checksums;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterBackup;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.PriorityHeapTimerServiceSupplier;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.MinMulticastFlowControlSupplier;
import io.aeron.driver.ThreadingMode;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.Channels;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * How Aeron's parts of a member are configured. They all go by one steady clock, since Aeron Cluster goes by milliseconds in its
 * elections too: a wall clock that is set would depose a leader, or silence it.
 */
final class CoordinatorParts
{
    /** Of the log on disk: it cannot be changed where a group has run. */
    static final int LOG_TERM_BYTES = 1 << 20;
    static final int SEGMENT_BYTES = 4 * LOG_TERM_BYTES;
    static final long HEARTBEAT_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(600);

    /** A message may be an eighth of it. Each stream takes three of them in the end, in the machine's memory. */
    private static final int TERM_BYTES = 512 << 10;
    private static final long HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long ELECTION_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long ELECTION_STATUS_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long CANVASS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long OTHERS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    /** One for each node, one for each member, and those of commands. */
    private static final int SESSIONS_MAX = 1_000;

    private final GroupMembers members;
    private final GroupMembers.Member self;
    private final CoordinatorDirectory directory;
    private final String aeronDirectory;
    private final File marks;
    /** Where its archive hears all others, also what it asks them for: a firewall lets in no port that is not known before. */
    private final String own;
    private final EpochClock clock;
    private final Supplier<IdleStrategy> idleStrategies;
    private final ThreadFactory threads;
    private final ErrorHandler errorHandler;
    private final CoordinatorAuthorisation authorisation = new CoordinatorAuthorisation();

    /**
     * @param members        of the group.
     * @param self           whose parts they are.
     * @param directory      of this member.
     * @param aeronDirectory of its media driver.
     * @param clock          steady milliseconds.
     * @param idleStrategies of all threads.
     * @param threads        to run on.
     * @param errorHandler   gets what they report.
     */
    CoordinatorParts(
        final GroupMembers members,
        final GroupMembers.Member self,
        final CoordinatorDirectory directory,
        final String aeronDirectory,
        final EpochClock clock,
        final Supplier<IdleStrategy> idleStrategies,
        final ThreadFactory threads,
        final ErrorHandler errorHandler)
    {
        this.members = members;
        this.self = self;
        this.directory = directory;
        this.aeronDirectory = aeronDirectory;
        // A dead member's marks would keep the next one out for ten seconds. These go with the driver.
        marks = new File(aeronDirectory, "marks");
        own = Channels.udp(self.archiveEndpoint());
        this.clock = clock;
        this.idleStrategies = idleStrategies;
        this.threads = threads;
        this.errorHandler = errorHandler;
    }

    MediaDriver.Context driver()
    {
        return new MediaDriver.Context()
            .aeronDirectoryName(aeronDirectory)
            .dirDeleteOnStart(true) // The directory's lock is held here: who had it is dead.
            .dirDeleteOnShutdown(true)
            .warnIfDirectoryExists(false)
            .threadingMode(ThreadingMode.SHARED)
            .sharedThreadFactory(threads)
            .asyncExecutorThreadFactory(threads)
            .sharedIdleStrategy(idleStrategies.get())
            .asyncExecutorIdleStrategy(new SleepingMillisIdleStrategy(20))
            .epochClock(clock)
            .termBufferSparseFile(true)
            .publicationTermBufferLength(TERM_BYTES)
            .ipcTermBufferLength(TERM_BYTES)
            .counterValuesBufferLength(1 << 20)
            .spiesSimulateConnection(true)
            .multicastFlowControlSupplier(new MinMulticastFlowControlSupplier())
            .flowControlReceiverTimeoutNs(HEARTBEAT_TIMEOUT_NS)
            .performStorageChecks(false)
            .errorHandler(errorHandler);
    }

    /** Of the client that the member's own work and its service share. */
    Aeron.Context client()
    {
        return new Aeron.Context()
            .aeronDirectoryName(aeronDirectory)
            .clientName("belay-group-member")
            .threadFactory(threads)
            .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE);
    }

    Archive.Context archive()
    {
        return new Archive.Context()
            .aeronDirectoryName(aeronDirectory)
            .archiveDir(directory.archive().toFile())
            .markFileDir(marks)
            .controlChannel(own)
            .archiveClientContext(new AeronArchive.Context().controlResponseChannel(own))
            .replicationChannel(own)
            .authenticatorSupplier(authorisation::archiveAuthenticator)
            .authorisationServiceSupplier(() -> CoordinatorAuthorisation.ARCHIVE)
            .recordingEventsEnabled(false)
            .threadingMode(ArchiveThreadingMode.SHARED)
            .threadFactory(threads)
            .idleStrategySupplier(idleStrategies)
            .epochClock(clock)
            .segmentFileLength(SEGMENT_BYTES)
            .lowStorageSpaceThreshold(2 * SEGMENT_BYTES) // Else a member ends at an election with 128 MB left.
            .fileSyncLevel(1)
            .catalogFileSyncLevel(1)
            .recordChecksum(Checksums.crc32c()) // Else a last entry across two pages may keep a killed member from starting.
            .errorHandler(errorHandler);
    }

    /** Of a client of the own archive. */
    AeronArchive.Context archiveClient(final Aeron aeron)
    {
        return new AeronArchive.Context()
            .aeron(aeron) // Else it would make one that goes by the wall clock.
            .ownsAeronClient(false)
            .errorHandler(errorHandler)
            .credentialsSupplier(authorisation)
            .controlRequestChannel("aeron:ipc")
            .controlResponseChannel("aeron:ipc");
    }

    /** Of a client of another member's archive, but for where that is. */
    AeronArchive.Context othersArchiveClient(final Aeron aeron)
    {
        return new AeronArchive.Context()
            .aeron(aeron)
            .ownsAeronClient(false)
            .errorHandler(errorHandler)
            .messageTimeoutNs(OTHERS_TIMEOUT_NS)
            .controlRequestChannel("aeron:udp")
            .controlResponseChannel(own);
    }

    ClusterBackup.Context backup()
    {
        return new ClusterBackup.Context()
            .aeronDirectoryName(aeronDirectory)
            .clusterDir(directory.cluster().toFile())
            .deleteDirOnStart(true)
            .markFileDir(marks)
            .archiveContext(archiveClient(null))
            .clusterArchiveContext(othersArchiveClient(null))
            .threadFactory(threads)
            .consensusChannel("aeron:udp?endpoint=" + self.consensusEndpoint())
            .clusterConsensusEndpoints(members.all().stream().filter((member) -> !member.equals(self))
                .map(GroupMembers.Member::consensusEndpoint).collect(Collectors.joining(",")))
            .catchupEndpoint(self.catchupEndpoint())
            .initialReplayStart(ClusterBackup.Configuration.ReplayStart.LATEST_SNAPSHOT)
            .clusterBackupProgressTimeoutNs(OTHERS_TIMEOUT_NS)
            .clusterBackupCoolDownIntervalNs(TimeUnit.MILLISECONDS.toNanos(100))
            .epochClock(clock)
            .errorHandler(errorHandler);
    }

    ConsensusModule.Context consensusModule(final Runnable onEnd)
    {
        return new ConsensusModule.Context()
            .aeronDirectoryName(aeronDirectory)
            .clusterDir(directory.cluster().toFile())
            .markFileDir(marks)
            .clusterMemberId(self.id())
            .clusterMembers(members.endpoints())
            .ingressChannel("aeron:udp")
            .logChannel("aeron:udp?term-length=" + LOG_TERM_BYTES)
            .replicationChannel(own)
            .leaderHeartbeatTimeoutNs(HEARTBEAT_TIMEOUT_NS)
            .leaderHeartbeatIntervalNs(HEARTBEAT_INTERVAL_NS)
            .electionTimeoutNs(ELECTION_TIMEOUT_NS)
            .electionStatusIntervalNs(ELECTION_STATUS_NS)
            .startupCanvassTimeoutNs(CANVASS_TIMEOUT_NS)
            .maxConcurrentSessions(SESSIONS_MAX)
            .timerServiceSupplier(new PriorityHeapTimerServiceSupplier())
            .authorisationServiceSupplier(() -> CoordinatorAuthorisation.CONSENSUS)
            .archiveContext(archiveClient(null))
            .threadFactory(telling(onEnd))
            .idleStrategySupplier(idleStrategies)
            .epochClock(clock)
            .clusterClock(clock::time)
            .fileSyncLevel(1)
            .errorHandler(errorHandler);
    }

    /** Aeron's own hook is not told when a part ends while it starts, and else before the reason is said. */
    private ThreadFactory telling(final Runnable onEnd)
    {
        return (agent) -> threads.newThread(() ->
        {
            agent.run();
            onEnd.run();
        });
    }

    ClusteredServiceContainer.Context container(final Aeron aeron, final ClusteredService service, final Runnable onEnd)
    {
        return new ClusteredServiceContainer.Context()
            .aeron(aeron)
            .ownsAeronClient(false)
            .clusterDir(directory.cluster().toFile())
            .markFileDir(marks)
            .clusteredService(service)
            .archiveContext(archiveClient(aeron))
            .threadFactory(telling(onEnd))
            .idleStrategySupplier(idleStrategies)
            .epochClock(clock)
            .errorHandler(errorHandler);
    }
}
