package io.belay.bench.peers;

import java.util.ArrayDeque;
import java.util.Deque;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.checksum.Checksums;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MaxMulticastFlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.MinMulticastFlowControlSupplier;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.belay.bench.result.ClusterThreads;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * One Aeron Cluster member: media driver, archive, consensus module and service, in one of the thread layouts.
 */
final class ClusterMember implements AutoCloseable
{
    private final ClusterLayout layout;
    private final ClusterTuning tuning;
    private final int id;
    private final String instanceName;
    private final ErrorHandler errors;
    private final EchoService service;
    private final ConsensusModule.Context consensus;
    private final SharedMemberThread sharedThread; // Null if each component keeps its own thread.
    private final Deque<AutoCloseable> components = new ArrayDeque<>();

    /** Starts a member. Its name must be unique across all members and all restarts. */
    ClusterMember(
        final ClusterLayout layout, final ClusterTuning tuning, final int id, final String instanceName,
        final ClusterThreads threads,
        final EchoService service, final ErrorHandler errors)
    {
        this.layout = layout;
        this.tuning = tuning;
        this.id = id;
        this.instanceName = instanceName;
        this.errors = errors;
        this.service = service;
        consensus = consensusModule();
        sharedThread = ClusterThreads.FOUR == threads ? null : new SharedMemberThread(ClusterThreads.ONE == threads);
        try
        {
            launch(mediaDriver(layout, tuning, instanceName, errors));
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(components);
            throw ex;
        }
    }

    private void launch(final MediaDriver.Context driver)
    {
        if (null == sharedThread)
        {
            components.push(ClusteredMediaDriver.launch(driver, archive(), consensus));
            components.push(container());
        }
        else
        {
            components.push(sharedThread.launch(driver));
            components.push(sharedThread.launch(archive()));
            components.push(container());
            components.push(sharedThread.launch(consensus));
        }
    }

    /** Returns the context of a single-threaded media driver, as used by the members and the client. */
    static MediaDriver.Context mediaDriver(
        final ClusterLayout layout, final ClusterTuning tuning, final String instanceName, final ErrorHandler errors)
    {
        return new MediaDriver.Context()
            .aeronDirectoryName(layout.aeronDirectoryOf(instanceName))
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true)
            .threadingMode(ThreadingMode.SHARED)
            .sharedIdleStrategy(tuning.idle())
            .termBufferSparseFile(true)
            .publicationTermBufferLength(ClusterLayout.LOG_TERM_BYTES)
            .ipcTermBufferLength(ClusterLayout.LOG_TERM_BYTES)
            .mtuLength(ClusterTuning.RATE == tuning || !layout.hosts().isLoopback() ?
                layout.hosts().datagramBytes() : ClusterLayout.MTU_BYTES)
            .ipcMtuLength(ClusterLayout.MTU_BYTES)
            .socketSndbufLength(ClusterLayout.WINDOW_BYTES)
            .socketRcvbufLength(ClusterLayout.WINDOW_BYTES)
            .initialWindowLength(ClusterLayout.WINDOW_BYTES)
            .spiesSimulateConnection(true)
            // With the minimum, a leader would wait for a dead follower until that has timed out.
            .multicastFlowControlSupplier(
                ClusterTuning.RATE == tuning ? new MinMulticastFlowControlSupplier() : new MaxMulticastFlowControlSupplier())
            .performStorageChecks(false)
            .errorHandler(errors);
    }

    /** Returns whether the exception is only a warning. Aeron passes warnings to the error handler too. */
    static boolean isWarning(final Throwable problem)
    {
        return problem instanceof AeronException aeron && AeronException.Category.WARN == aeron.category();
    }

    private Archive.Context archive()
    {
        return new Archive.Context()
            .aeronDirectoryName(aeronDirectory())
            .archiveDir(layout.dataOf(id).resolve("archive").toFile())
            .markFileDir(tuning.markDirectory(layout, instanceName))
            .controlChannel(layout.archiveChannel(id))
            .localControlChannel(ClusterLayout.CONTROL_CHANNEL)
            .replicationChannel(layout.anyPortChannel(id))
            .recordingEventsEnabled(false)
            .threadingMode(ArchiveThreadingMode.SHARED)
            .idleStrategySupplier(tuning::idle)
            .segmentFileLength(ClusterLayout.SEGMENT_BYTES)
            .fileSyncLevel(layout.syncLevel())
            .catalogFileSyncLevel(layout.syncLevel())
            // Without checksums, a torn last entry that spans two pages can prevent a killed member from restarting.
            .recordChecksum(ClusterTuning.FAILOVER == tuning ? Checksums.crc32c() : null)
            .errorHandler(errors);
    }

    private AeronArchive.Context archiveClient()
    {
        return new AeronArchive.Context()
            .aeronDirectoryName(aeronDirectory())
            .controlRequestChannel(ClusterLayout.CONTROL_CHANNEL)
            .controlResponseChannel(ClusterLayout.CONTROL_CHANNEL)
            .errorHandler(errors);
    }

    private ConsensusModule.Context consensusModule()
    {
        final ConsensusModule.Context context = new ConsensusModule.Context()
            .aeronDirectoryName(aeronDirectory())
            .clusterDir(layout.dataOf(id).resolve("cluster").toFile())
            .markFileDir(tuning.markDirectory(layout, instanceName))
            .clusterMemberId(id)
            .clusterMembers(layout.members())
            .ingressChannel("aeron:udp")
            .isIpcIngressAllowed(ClusterTuning.RATE == tuning)
            .ingressFragmentLimit(ClusterLayout.FRAGMENT_LIMIT)
            .logFragmentLimit(ClusterLayout.FRAGMENT_LIMIT)
            .logChannel("aeron:udp?term-length=" + ClusterLayout.LOG_TERM_BYTES)
            .replicationChannel(layout.anyPortChannel(id))
            .archiveContext(archiveClient())
            .fileSyncLevel(layout.syncLevel())
            .idleStrategySupplier(tuning::idle)
            .errorHandler(errors);
        tuning.configureElection(context);

        return context;
    }

    private ClusteredServiceContainer container()
    {
        return ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
            .aeronDirectoryName(aeronDirectory())
            .clusterDir(layout.dataOf(id).resolve("cluster").toFile())
            .markFileDir(tuning.markDirectory(layout, instanceName))
            .archiveContext(archiveClient())
            .logFragmentLimit(ClusterLayout.FRAGMENT_LIMIT)
            .clusteredService(service)
            .idleStrategySupplier(() -> null == sharedThread ? tuning.idle() : sharedThread)
            .errorHandler(errors));
    }

    private String aeronDirectory()
    {
        return layout.aeronDirectoryOf(instanceName);
    }

    /** Returns whether the member has caught up and is leader or follower, with no election in progress. */
    boolean hasJoined()
    {
        return ElectionState.CLOSED == ElectionState.get(consensus.electionStateCounter());
    }

    /** Returns whether the member has joined, and its service has opened a session. */
    boolean serves(final long sessionId)
    {
        return hasJoined() && service.hasOpened(sessionId);
    }

    /** Changes to the final thread layout. Call it only when all members {@linkplain #serves serve} the client. */
    void enterSteadyState() throws InterruptedException
    {
        if (null != sharedThread)
        {
            sharedThread.merge();
        }
    }

    /** Call it for all members before any is closed, because the loss of the leader starts an election. */
    void leaveSteadyState()
    {
        if (null != sharedThread)
        {
            sharedThread.separate();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(components);
    }
}
