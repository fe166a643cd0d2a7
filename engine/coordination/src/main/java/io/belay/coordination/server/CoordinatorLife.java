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
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.belay.coordination.CurrentReads;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.MortalThreads;
import io.belay.transport.PropertyLoan;
import io.belay.wake.CoordinatorIdleStrategy;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/**
 * A member from one start to the next: Aeron Cluster with a media driver and an archive of its own, opened in this order and
 * closed in the reverse one.
 */
final class CoordinatorLife implements AutoCloseable
{
    private final GroupMembers members;
    private final GroupMembers.Member self;
    private final CoordinatorDirectory directory;
    private final Function<MediaDriver.Context, MediaDriver> drivers;
    private final ErrorHandler errorHandler;
    private final Runnable onEnd;
    private final MortalThreads threads = new MortalThreads(() -> {});
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final CoordinatorService service;
    private volatile Counter electionState;
    private volatile Counter role;
    private volatile AgentRunner report;
    private volatile boolean isClosing;

    /**
     * @param members      of the group.
     * @param self         who lives.
     * @param directory    of this member.
     * @param drivers      starts its media driver.
     * @param errorHandler gets what Aeron reports, on any thread.
     * @param onEnd        told, on one of its threads, that it has ended by itself and must be closed.
     */
    CoordinatorLife(
        final GroupMembers members,
        final GroupMembers.Member self,
        final CoordinatorDirectory directory,
        final Function<MediaDriver.Context, MediaDriver> drivers,
        final ErrorHandler errorHandler,
        final Runnable onEnd)
    {
        this.members = members;
        this.self = self;
        this.directory = directory;
        this.drivers = drivers;
        this.errorHandler = errorHandler;
        this.onEnd = onEnd;
        service = new CoordinatorService(self.id(), members.all().size(), this::wakeReport);
    }

    /**
     * Starts it, once.
     *
     * @param clock    of all its parts.
     * @param listener hears, on one of its threads, when it has found no leader for some seconds.
     * @param watch    looks whether it stays out of a group that has one.
     * @param isToEnd  whether to wait for others no longer.
     */
    void start(
        final EpochClock clock, final CoordinatorLog.Listener listener, final OutsideWatch watch, final BooleanSupplier isToEnd)
    {
        final long startNs = System.nanoTime();
        final Path aeronDirectory = Coordinator.aeronDirectory(self.name(), directory.path());
        final CoordinatorParts parts =
            new CoordinatorParts(members, self, directory, aeronDirectory.toString(), clock, this::parks, threads, this::onError);
        threads.onDeath((cause) -> die(cause, aeronDirectory.getParent()));
        opened(PropertyLoan.whileLent(Map.of(), () -> drivers.apply(parts.driver())));
        makePrivate(aeronDirectory);
        final AeronStreams streams = opened(AeronStreams.connect(parts.client(), this::onError, (cause) -> {}));
        final Aeron aeron = streams.aeron();
        final Archive archive = opened(Archive.launch(parts.archive()));
        new Comeback(members, self, directory, parts, aeron).prepare(CoordinatorParts.HEARTBEAT_TIMEOUT_NS, isToEnd);
        // In a former life it may have followed a leader that relies on that, or, with a lost disk, have voted for another one.
        LockSupport.parkNanos(startNs + CoordinatorParts.HEARTBEAT_TIMEOUT_NS - System.nanoTime());
        final ConsensusModule.Context module = parts.consensusModule(this::end);
        opened(ConsensusModule.launch(module));
        electionState = module.electionStateCounter();
        role = module.clusterNodeRoleCounter();
        opened(ClusteredServiceContainer.launch(parts.container(aeron, service, this::end)));
        final CoordinatorLog log = opened(new CoordinatorLog(members, aeronDirectory.toString(), self.endpoint(0), listener));
        report = opened(new AgentRunner(
            parks(), this::onError, null,
            new CompositeAgent(
                new AppliedReport(self.id(), service, log, SystemNanoClock.INSTANCE),
                new StateDesk(service, log, self, this::isLeader,
                    new CurrentReads(self.id(), CoordinatorParts.HEARTBEAT_TIMEOUT_NS), streams,
                    () -> AcceptedSecrets.read(aeronDirectory)),
                new LogKeeper(
                    service, log, this::isLeader, directory, parts.archiveClient(aeron), SystemNanoClock.INSTANCE),
                new StalledLeader(archive.context().archiveMarkFile()::activityTimestampVolatile, this::isLeader,
                    this::leaveTheLead, SystemNanoClock.INSTANCE),
                watch.of(() -> !isElecting(), log::isOpen))));
        AgentRunner.startOnThread(report, threads);
    }

    private void wakeReport()
    {
        if (null != report)
        {
            LockSupport.unpark(report.thread());
        }
    }

    private <T extends AutoCloseable> T opened(final T part)
    {
        closeables.push(part);

        return part;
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
                throw new CoordinatorRefusedException(directory + " cannot be closed to others: " + ex, ex);
            }
        }
    }

    private IdleStrategy parks()
    {
        return new CoordinatorIdleStrategy(() -> isElecting() || service.isAsked());
    }

    private boolean isElecting()
    {
        final Counter state = electionState;

        return null == state || (!state.isClosed() && ElectionState.CLOSED.code() != state.get());
    }

    /** A leader that steps down says so there before any other member can notice. */
    private boolean isLeader()
    {
        return !isElecting() && !role.isClosed() && Cluster.Role.LEADER.code() == role.get();
    }

    /** Aeron would go on with the others, as if all were well. */
    private void die(final Error cause, final Path memory)
    {
        onError(new IllegalStateException("one of its threads has died of " + cause + "; that happens when " + memory +
            " is full, where " + (memory.toFile().getUsableSpace() >> 20) + " MB are free now", cause));
        end();
    }

    private void leaveTheLead()
    {
        onError(new IllegalStateException("the disk of " + directory.path() + " stands still, and this member leads: it ends, " +
            "so that another one leads, and takes part again when the disk goes on"));
        end();
    }

    private void end()
    {
        if (!isClosing)
        {
            onEnd.run();
        }
    }

    /** Its parts complain of each other while they are closed. */
    private void onError(final Throwable error)
    {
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
