package io.belay.coordination.server;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.aeron.archive.Archive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.NodeStateFile;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.belay.coordination.LinearizableReads;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.MonitoredThreadFactory;
import io.belay.transport.ScopedSystemProperties;
import io.belay.wake.CoordinatorIdleStrategy;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/**
 * One incarnation of a coordinator, from start to close. Opens a dedicated media driver, an archive and Aeron Cluster, in that
 * order, and closes them in reverse order.
 */
final class CoordinatorIncarnation implements AutoCloseable
{
    private final GroupMembers members;
    private final GroupMembers.Member self;
    private final CoordinatorDirectory directory;
    private final Function<MediaDriver.Context, MediaDriver> drivers;
    private final ErrorHandler errorHandler;
    private final Runnable onTerminated;
    private final MonitoredThreadFactory threads = new MonitoredThreadFactory(() -> {});
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final CoordinatorService service;
    private final Path aeronDirectory;
    private final CoordinatorContexts contexts;
    private final EpochClock clock;
    private final long startNs = System.nanoTime();
    private final boolean knowsItsVote;
    private AeronStreams streams;
    private Archive archive;
    private CoordinatorLog log;
    private volatile Counter electionState;
    private volatile Counter role;
    private volatile ElectionBackoff backoff;
    private volatile AgentRunner agentRunner;
    /** Aeron then waits for the service forever (Aeron issue 1923). Only a restart helps, whether or not there is a leader. */
    private volatile boolean hasServiceFailedToJoin;
    private volatile boolean isClosing;

    /**
     * Creates an incarnation without starting it.
     *
     * @param members      all coordinators.
     * @param self         the local coordinator.
     * @param directory    its data directory.
     * @param drivers      launches its media driver.
     * @param clock        the clock for all components.
     * @param errorHandler receives errors on any thread.
     * @param onTerminated called on one of the incarnation's threads if it terminates unexpectedly. It must then be closed.
     */
    CoordinatorIncarnation(
        final GroupMembers members,
        final GroupMembers.Member self,
        final CoordinatorDirectory directory,
        final Function<MediaDriver.Context, MediaDriver> drivers,
        final EpochClock clock,
        final ErrorHandler errorHandler,
        final Runnable onTerminated)
    {
        this.members = members;
        this.self = self;
        this.directory = directory;
        this.drivers = drivers;
        this.clock = clock;
        this.errorHandler = errorHandler;
        this.onTerminated = onTerminated;
        service = new CoordinatorService(self.id(), members.all().size(), this::wakeAgentRunner);
        knowsItsVote = Files.exists(directory.cluster().resolve(NodeStateFile.FILENAME));
        aeronDirectory = Coordinator.aeronDirectory(self.name(), directory.path());
        contexts = new CoordinatorContexts(
            members, self, directory, aeronDirectory.toString(), clock, this::newIdleStrategy, threads, this::onError);
    }

    /**
     * Starts the media driver and the archive, and prepares the stored state. May be called only once.
     *
     * @param isCancelled returns true to stop waiting for other coordinators.
     * @return true if {@link #join} may follow at once, or false if {@link #awaitOthers} must come first.
     */
    boolean open(final BooleanSupplier isCancelled)
    {
        threads.onDeath((cause) -> onThreadDeath(cause, aeronDirectory.getParent()));
        // These two threads open streams, which an election does several times in a row.
        closeOnShutdown(ScopedSystemProperties.callWith(Map.of(),
            () -> drivers.apply(contexts.driver().asyncExecutorIdleStrategy(new CoordinatorIdleStrategy(this::isUrgent)))));
        makePrivate(aeronDirectory);
        streams = closeOnShutdown(AeronStreams.connect(
            contexts.client().idleStrategy(new CoordinatorIdleStrategy(this::isUrgent)), this::onError,
            Loggers.debugHandler(CoordinatorIncarnation.class)::onError));
        archive = closeOnShutdown(Archive.launch(contexts.archive()));

        return newRejoin().prepare(CoordinatorContexts.HEARTBEAT_TIMEOUT_NS, isCancelled);
    }

    /** Blocks until this coordinator, which has no log, may join. Meanwhile, the listener is told that there is no leader. */
    void awaitOthers(final CoordinatorLog.Listener listener, final BooleanSupplier isCancelled)
    {
        openLog(listener);
        newRejoin().awaitOthers(
            CoordinatorContexts.HEARTBEAT_TIMEOUT_NS, () -> log.poll((buffer, offset, length) -> {}), isCancelled);
    }

    /**
     * Starts Aeron Cluster and the coordinator's agents. May be called only once.
     *
     * @param listener notified, on one of the incarnation's threads, when no leader has been reachable for several seconds.
     * @param watchdog detects a failure to join a cluster that has a leader.
     */
    void join(final CoordinatorLog.Listener listener, final RejoinWatchdog watchdog)
    {
        final Aeron aeron = streams.aeron();
        // Wait for one leader timeout before voting, because a leader's lease may depend on the previous incarnation. After a
        // disk loss, also outlast the longest ballot: this coordinator has no record of a vote that it may just have cast.
        LockSupport.parkNanos(Math.max(
            startNs + CoordinatorContexts.HEARTBEAT_TIMEOUT_NS - System.nanoTime(),
            knowsItsVote ? 0 : ElectionBackoff.openBallotNs()));
        final ConsensusModule.Context module = contexts.consensusModule(this::terminate);
        backoff = new ElectionBackoff(module);
        closeOnShutdown(ConsensusModule.launch(module));
        electionState = module.electionStateCounter();
        role = module.clusterNodeRoleCounter();
        closeOnShutdown(ClusteredServiceContainer.launch(contexts.container(aeron, service, this::terminate)));
        openLog(listener);
        agentRunner = closeOnShutdown(new AgentRunner(
            newIdleStrategy(), this::onError, null,
            new CompositeAgent(
                new AppliedPositionReporter(self.id(), service, log, SystemNanoClock.INSTANCE),
                new CoordinatorStatusAgent(service, log, self, this::isLeader,
                    new LinearizableReads(self.id(), CoordinatorContexts.HEARTBEAT_TIMEOUT_NS), streams,
                    () -> AcceptedSecrets.read(aeronDirectory)),
                new RaftLogCompactor(
                    service, log, this::isLeader, directory, contexts.archiveClient(aeron), SystemNanoClock.INSTANCE),
                new StalledLeaderDetector(archive.context().archiveMarkFile()::activityTimestampVolatile, this::isLeader,
                    this::resignLeadership, SystemNanoClock.INSTANCE),
                watchdog.attach(
                    () -> !isElecting() && !hasServiceFailedToJoin,
                    () -> hasServiceFailedToJoin || log.isOpen() || backoff.isStuck(clock.time())))));
        AgentRunner.startOnThread(agentRunner, threads);
    }

    /** Runs a task on a new thread. An {@link Error} there terminates the incarnation, as on its other threads. */
    void runOnThread(final Runnable task)
    {
        final Thread thread = threads.newThread(task);
        thread.setName("belay-group-return");
        thread.start();
    }

    private CoordinatorRejoin newRejoin()
    {
        return new CoordinatorRejoin(members, self, directory, contexts, streams.aeron());
    }

    private void openLog(final CoordinatorLog.Listener listener)
    {
        if (null == log)
        {
            log = closeOnShutdown(new CoordinatorLog(members, aeronDirectory.toString(), self.endpoint(0), listener));
        }
    }

    private void wakeAgentRunner()
    {
        if (null != agentRunner)
        {
            LockSupport.unpark(agentRunner.thread());
        }
    }

    private <T extends AutoCloseable> T closeOnShutdown(final T component)
    {
        closeables.push(component);

        return component;
    }

    private static void makePrivate(final Path directory)
    {
        if (FileSystems.getDefault().supportedFileAttributeViews().contains("posix"))
        {
            try
            {
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            }
            catch (final IOException ex)
            {
                throw new CoordinatorRefusedException(directory + " cannot be made private to this user: " + ex, ex);
            }
        }
    }

    private IdleStrategy newIdleStrategy()
    {
        return new CoordinatorIdleStrategy(() -> isUrgent() || service.hasRecentRequest());
    }

    /** Must not read the counters: idle threads outlive the consensus module, which unmaps them. */
    private boolean isUrgent()
    {
        return null == backoff || backoff.isElecting();
    }

    private boolean isElecting()
    {
        final Counter state = electionState;

        return null == state || (!state.isClosed() && ElectionState.CLOSED.code() != state.get());
    }

    /** Returns whether this is the leader. A leader that steps down updates these counters before any follower can notice. */
    private boolean isLeader()
    {
        return !isElecting() && !role.isClosed() && Cluster.Role.LEADER.code() == role.get();
    }

    /** Terminates the coordinator after one of its threads has died. Aeron would otherwise keep running the other threads. */
    private void onThreadDeath(final Error cause, final Path sharedMemoryDirectory)
    {
        onError(new IllegalStateException("a coordinator thread has terminated with " + cause + "; this can happen when " +
            sharedMemoryDirectory + " is full (free space now: " + (sharedMemoryDirectory.toFile().getUsableSpace() >> 20) +
            " MB)", cause));
        terminate();
    }

    private void resignLeadership()
    {
        onError(new IllegalStateException("the disk of " + directory.path() + " is stalled while this coordinator is the " +
            "leader: the coordinator stops so that another one is elected, and can rejoin when the disk recovers"));
        terminate();
    }

    private void terminate()
    {
        if (!isClosing)
        {
            onTerminated.run();
        }
    }

    /** Forwards an error, except during shutdown, when the components report each other's disappearance. */
    private void onError(final Throwable error)
    {
        if (Coordinator.isFailureToJoinLog(error))
        {
            hasServiceFailedToJoin = true;
        }

        if (!isClosing)
        {
            errorHandler.onError(error);
        }
    }

    @Override
    public void close()
    {
        isClosing = true;
        while (!closeables.isEmpty())
        {
            CloseHelper.quietClose(closeables.pop());
        }
    }
}
