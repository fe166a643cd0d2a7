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
import io.belay.transport.internal.DatagramSize;
import io.belay.transport.internal.QuickSetup;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.IdleStrategy;

/**
 * Builds the contexts of a coordinator's Aeron components. All components share one steady clock, because Aeron Cluster uses its
 * millisecond clock for election timeouts: a step of the wall clock would depose a leader or suspend its heartbeats.
 */
final class CoordinatorContexts
{
    /** The term length of the recorded log. It cannot be changed for an existing cluster. */
    static final int LOG_TERM_BYTES = 1 << 20;
    static final int SEGMENT_BYTES = 4 * LOG_TERM_BYTES;
    static final long HEARTBEAT_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(600);

    /**
     * The term length of all other streams. A message is limited to an eighth of it, and each stream uses up to three terms of
     * memory.
     */
    private static final int TERM_BYTES = 512 << 10;
    private static final long HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    static final long ELECTION_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long ELECTION_STATUS_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long CANVASS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long PEER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    /** Allows for one session per node, one per coordinator, and those of command-line tools. */
    private static final int SESSIONS_MAX = 1_000;

    private final GroupMembers members;
    private final GroupMembers.Member self;
    private final CoordinatorDirectory directory;
    private final String aeronDirectory;
    private final File markFileDirectory;
    /**
     * The channel on which the archive receives all remote traffic, including responses, so that a firewall needs one known port.
     */
    private final String archiveChannel;
    private final EpochClock clock;
    private final Supplier<IdleStrategy> idleStrategies;
    private final ThreadFactory threads;
    private final ErrorHandler errorHandler;
    private final CoordinatorAuthorisation authorisation = new CoordinatorAuthorisation();

    /**
     * Creates the factory for one incarnation of a coordinator.
     *
     * @param members        all coordinators.
     * @param self           the local coordinator.
     * @param directory      its data directory.
     * @param aeronDirectory the directory of its media driver.
     * @param clock          a steady millisecond clock.
     * @param idleStrategies supplies an idle strategy for each thread.
     * @param threads        creates the components' threads.
     * @param errorHandler   receives the components' errors.
     */
    CoordinatorContexts(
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
        // The mark files of a killed coordinator would delay its restart by ten seconds. In the driver's directory they are
        // deleted at each start.
        markFileDirectory = new File(aeronDirectory, "marks");
        archiveChannel = Channels.udp(self.archiveEndpoint());
        this.clock = clock;
        this.idleStrategies = idleStrategies;
        this.threads = threads;
        this.errorHandler = errorHandler;
    }

    MediaDriver.Context driver()
    {
        return new MediaDriver.Context()
            .aeronDirectoryName(aeronDirectory)
            .dirDeleteOnStart(true) // Safe: this process holds the data directory's lock, so the previous user is dead.
            .dirDeleteOnShutdown(true)
            .warnIfDirectoryExists(false)
            .threadingMode(ThreadingMode.SHARED)
            .sharedThreadFactory(threads)
            .asyncExecutorThreadFactory(threads)
            .sharedIdleStrategy(idleStrategies.get())
            .epochClock(clock)
            .termBufferSparseFile(true)
            .publicationTermBufferLength(TERM_BYTES)
            .ipcTermBufferLength(TERM_BYTES)
            .mtuLength(DatagramSize.ANY_PATH_BYTES) // An existing log keeps the MTU with which it was recorded.
            .ipcMtuLength(DatagramSize.ANY_PATH_BYTES) // A snapshot is recorded over IPC, and sent with the same MTU.
            .counterValuesBufferLength(1 << 20)
            .spiesSimulateConnection(true)
            .multicastFlowControlSupplier(new MinMulticastFlowControlSupplier())
            .flowControlReceiverTimeoutNs(HEARTBEAT_TIMEOUT_NS)
            .performStorageChecks(false)
            .errorHandler(errorHandler);
    }

    /** Returns the context of the Aeron client that the coordinator's agents and the clustered service share. */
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
            .markFileDir(markFileDirectory)
            .controlChannel(archiveChannel)
            .controlMtuLength(DatagramSize.ANY_PATH_BYTES)
            .archiveClientContext(
                new AeronArchive.Context().controlResponseChannel(archiveChannel).controlMtuLength(DatagramSize.ANY_PATH_BYTES))
            .replicationChannel(archiveChannel)
            .authenticatorSupplier(authorisation::archiveAuthenticator)
            .authorisationServiceSupplier(() -> CoordinatorAuthorisation.ARCHIVE)
            .recordingEventsEnabled(false)
            .threadingMode(ArchiveThreadingMode.SHARED)
            .threadFactory(threads)
            .idleStrategySupplier(idleStrategies)
            .epochClock(clock)
            .segmentFileLength(SEGMENT_BYTES)
            .lowStorageSpaceThreshold(2 * SEGMENT_BYTES) // By default, an election fails with 128 MB still free.
            .fileSyncLevel(1)
            .catalogFileSyncLevel(1)
            // Without checksums, a last entry that spans two pages can prevent a restart after a kill.
            .recordChecksum(Checksums.crc32c())
            .errorHandler(errorHandler);
    }

    /** Returns the context for a client of the local archive. */
    AeronArchive.Context archiveClient(final Aeron aeron)
    {
        return new AeronArchive.Context()
            .aeron(aeron) // Otherwise the archive client creates an Aeron client that uses the wall clock.
            .ownsAeronClient(false)
            .errorHandler(errorHandler)
            .credentialsSupplier(authorisation)
            .controlRequestChannel("aeron:ipc")
            .controlResponseChannel("aeron:ipc");
    }

    /** Returns the context for a client of another coordinator's archive. The caller sets the request endpoint. */
    AeronArchive.Context peerArchiveClient(final Aeron aeron)
    {
        return new AeronArchive.Context()
            .aeron(aeron)
            .ownsAeronClient(false)
            .errorHandler(errorHandler)
            .messageTimeoutNs(PEER_TIMEOUT_NS)
            .controlMtuLength(DatagramSize.ANY_PATH_BYTES)
            .controlRequestChannel("aeron:udp")
            .controlResponseChannel(archiveChannel);
    }

    ClusterBackup.Context backup()
    {
        return new ClusterBackup.Context()
            .aeronDirectoryName(aeronDirectory)
            .clusterDir(directory.cluster().toFile())
            .deleteDirOnStart(true)
            .markFileDir(markFileDirectory)
            .archiveContext(archiveClient(null))
            .clusterArchiveContext(peerArchiveClient(null))
            .threadFactory(threads)
            .consensusChannel("aeron:udp?endpoint=" + self.consensusEndpoint())
            .clusterConsensusEndpoints(members.all().stream().filter((member) -> !member.equals(self))
                .map(GroupMembers.Member::consensusEndpoint).collect(Collectors.joining(",")))
            .catchupEndpoint(self.catchupEndpoint())
            .initialReplayStart(ClusterBackup.Configuration.ReplayStart.LATEST_SNAPSHOT)
            .clusterBackupProgressTimeoutNs(PEER_TIMEOUT_NS)
            .clusterBackupCoolDownIntervalNs(TimeUnit.MILLISECONDS.toNanos(100))
            .epochClock(clock)
            .errorHandler(errorHandler);
    }

    ConsensusModule.Context consensusModule(final Runnable onTerminated)
    {
        return new ConsensusModule.Context()
            .aeronDirectoryName(aeronDirectory)
            .clusterDir(directory.cluster().toFile())
            .markFileDir(markFileDirectory)
            .clusterMemberId(self.id())
            .clusterMembers(members.endpoints())
            .ingressChannel("aeron:udp")
            .logChannel(QuickSetup.mark("aeron:udp?term-length=" + LOG_TERM_BYTES))
            .replicationChannel(archiveChannel)
            .leaderHeartbeatTimeoutNs(HEARTBEAT_TIMEOUT_NS)
            .leaderHeartbeatIntervalNs(HEARTBEAT_INTERVAL_NS)
            .electionTimeoutNs(ELECTION_TIMEOUT_NS)
            .electionStatusIntervalNs(ELECTION_STATUS_NS)
            .startupCanvassTimeoutNs(CANVASS_TIMEOUT_NS)
            .maxConcurrentSessions(SESSIONS_MAX)
            .timerServiceSupplier(new PriorityHeapTimerServiceSupplier())
            .authorisationServiceSupplier(() -> CoordinatorAuthorisation.CONSENSUS)
            .archiveContext(archiveClient(null))
            .threadFactory(notifyingOnExit(onTerminated))
            .idleStrategySupplier(idleStrategies)
            .epochClock(clock)
            .clusterClock(clock::time)
            .fileSyncLevel(1)
            .errorHandler(errorHandler);
    }

    /**
     * Returns a factory whose threads run the callback when their agent exits. Aeron's termination hook is not called if a
     * component fails during startup, and is otherwise called before the error has been reported.
     */
    private ThreadFactory notifyingOnExit(final Runnable onTerminated)
    {
        return (agent) -> threads.newThread(() ->
        {
            agent.run();
            onTerminated.run();
        });
    }

    ClusteredServiceContainer.Context container(final Aeron aeron, final ClusteredService service, final Runnable onTerminated)
    {
        return new ClusteredServiceContainer.Context()
            .aeron(aeron)
            .ownsAeronClient(false)
            .clusterDir(directory.cluster().toFile())
            .markFileDir(markFileDirectory)
            .clusteredService(service)
            .archiveContext(archiveClient(aeron))
            .threadFactory(notifyingOnExit(onTerminated))
            .idleStrategySupplier(idleStrategies)
            .epochClock(clock)
            .errorHandler(errorHandler);
    }
}
