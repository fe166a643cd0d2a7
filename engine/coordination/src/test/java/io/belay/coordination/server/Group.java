package io.belay.coordination.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.cluster.RecordingLog;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FrameDescriptor;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.CoordinatorArbiter;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.journal.EpochChain;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.NodeRemovalEncoder;
import io.belay.sbe.wal.Alone;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import io.belay.transport.SteadyEpochClock;
import io.belay.transport.UdpPorts;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/** Real coordinators and their clients, all in this JVM. */
final class Group implements AutoCloseable
{
    static final long MARKET = 7;
    static final long ALPHA = 0xA;
    static final long BETA = 0xB;

    private static final int FILLER_BYTES = 1_300;

    private final GroupMembers members;
    private final Path directory;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final Map<String, Coordinator> running = new HashMap<>();
    private final List<String> errors = Collections.synchronizedList(new ArrayList<>());
    private MediaDriver driver;

    Group(final int memberCount, final Path directory)
    {
        members = onFreePorts(memberCount);
        this.directory = directory;
    }

    /** Returns members c1, c2 and so on, on free loopback ports. */
    static GroupMembers onFreePorts(final int count)
    {
        return GroupMembers.parse(IntStream.rangeClosed(1, count)
            .mapToObj((i) -> "c" + i + "@127.0.0.1:" + UdpPorts.free(GroupMembers.PORT_COUNT))
            .collect(Collectors.joining(",")));
    }

    /** Returns the epoch chain of a market with two replicas. */
    private static EpochChain chain()
    {
        final EpochChain chain = new EpochChain();
        chain.add(1, 1, 1, ALPHA, BETA);
        chain.keptBy(1, 2, 2, Alone.ARBITER);
        chain.establish(1);

        return chain;
    }

    GroupMembers members()
    {
        return members;
    }

    Path directoryOf(final String name)
    {
        return directory.resolve(name);
    }

    /** Returns the errors that Aeron has reported at any member. */
    List<String> errors()
    {
        return errors;
    }

    Group startAll()
    {
        members.all().forEach((member) -> start(member.name()));

        return this;
    }

    void start(final String name)
    {
        start(name, MediaDriver::launch);
    }

    void start(final String name, final Function<MediaDriver.Context, MediaDriver> drivers)
    {
        start(name, drivers, SteadyEpochClock::new);
    }

    void start(final String name, final Function<MediaDriver.Context, MediaDriver> drivers, final Supplier<EpochClock> clocks)
    {
        final Coordinator member = Coordinator.prepare(
            members, name, directoryOf(name), drivers, (error) -> errors.add(error.toString()), () -> {}, clocks);
        member.start(CoordinatorLog.Listener.NONE);
        running.put(name, member);
    }

    static Coordinator launch(
        final GroupMembers members,
        final String name,
        final Path directory,
        final ErrorHandler errorHandler,
        final Runnable onEnd)
    {
        final Coordinator member =
            Coordinator.prepare(members, name, directory, MediaDriver::launch, errorHandler, onEnd);
        member.start(CoordinatorLog.Listener.NONE);

        return member;
    }

    void stop(final String name)
    {
        running.remove(name).close();
    }

    /** Returns the end position of a stopped member's log, which must be its first recording and have one segment. */
    long logEnd(final String name) throws IOException
    {
        final UnsafeBuffer segment = new UnsafeBuffer(Files.readAllBytes(directoryOf(name).resolve("archive/0-0.rec")));
        int end = 0;
        while (0 != segment.getInt(end))
        {
            end += BitUtil.align(segment.getInt(end), FrameDescriptor.FRAME_ALIGNMENT);
        }

        return end;
    }

    /**
     * Records the end of a stopped member's last term, as Aeron Cluster does once it has copied or truncated that term.
     *
     * @return the id of the term.
     */
    long endLastTerm(final String name, final long position)
    {
        try (RecordingLog log = recordingLog(name))
        {
            final long term = log.findLastTerm().leadershipTermId;
            log.commitLogPosition(term, position);

            return term;
        }
    }

    /** Returns the position at which a term begins, according to a member's recording log. */
    long termBase(final String name, final long term)
    {
        try (RecordingLog log = recordingLog(name))
        {
            return log.getTermEntry(term).termBaseLogPosition;
        }
    }

    private RecordingLog recordingLog(final String name)
    {
        return new RecordingLog(directoryOf(name).resolve("cluster").toFile(), false);
    }

    Set<String> running()
    {
        return new TreeSet<>(running.keySet());
    }

    String aeronDirectory()
    {
        driver = null == driver ? newDriver() : driver;

        return driver.aeronDirectoryName();
    }

    static MediaDriver newDriver()
    {
        return newDriver(TimeUnit.SECONDS.toNanos(10));
    }

    static MediaDriver newDriver(final long livenessNs)
    {
        return MediaDriver.launch(driverContext(livenessNs));
    }

    /** Configures a driver with this client liveness timeout. */
    static MediaDriver.Context driverContext(final long livenessNs)
    {
        return new MediaDriver.Context()
            .aeronDirectoryName(CommonContext.generateRandomDirName())
            .dirDeleteOnShutdown(true)
            .threadingMode(ThreadingMode.SHARED)
            .timerIntervalNs(livenessNs / 10)
            .clientLivenessTimeoutNs(livenessNs)
            .sharedIdleStrategy(new BackoffIdleStrategy(0, 0, 50_000, 1_000_000));
    }

    /** Configures a client that does not exit the JVM when its driver stops. */
    static Aeron.Context client(final String aeronDirectory)
    {
        return new Aeron.Context().aeronDirectoryName(aeronDirectory).errorHandler((error) -> {});
    }

    CoordinatorLog log()
    {
        final CoordinatorLog log = new CoordinatorLog(members, aeronDirectory(), CoordinatorLog.Listener.NONE);
        closeables.push(log);

        return log;
    }

    /** Waits until a running member is the leader, and returns its name. */
    String leader(final CoordinatorLog log)
    {
        Await.until("a leader is elected", () -> log.poll((buffer, offset, length) -> {}) >= 0 && null != log.leader() &&
            running.containsKey(log.leader().name()));

        return log.leader().name();
    }

    CoordinatorAdminClient.CoordinatorQueryResult query(final int seconds)
    {
        try (CoordinatorAdminClient admin = new CoordinatorAdminClient(members, aeronDirectory()))
        {
            return admin.query(TimeUnit.SECONDS.toNanos(seconds));
        }
    }

    /** Waits until one member's own copy of the state meets a condition. */
    void awaitState(final String name, final Predicate<CoordinationState> condition) throws IOException
    {
        final GroupMembers.Member member = members.named(name);
        try (AeronStreams streams = AeronStreams.connect(aeronDirectory(), "test", TimeUnit.SECONDS.toNanos(5), (error) -> {});
            CoordinatorStatusPoller request =
                new CoordinatorStatusPoller(member, member.archiveEndpoint(), members.all().size(), streams,
                StatusRequest.RESPONSE_PORT))
        {
            Await.until("the state of " + name, () ->
            {
                request.doWork();

                return request.hasResponse() && condition.test(request.state());
            });
        }
    }

    /** Returns whether a status query shows the member as participating. */
    boolean isParticipating(final String name)
    {
        return query(2).isParticipating(members.named(name));
    }

    /** Grows the Raft log with meaningless commands until the condition holds. */
    static void fillUntil(final String what, final CoordinatorLog log, final BooleanSupplier isEnough)
    {
        final UnsafeBuffer filler = new UnsafeBuffer(new byte[FILLER_BYTES]);
        final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
        new NodeRemovalEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder()).nodeId(9);
        Await.until(what, () ->
        {
            int count = 0;
            while (count < 100 && log.propose(filler, 0, filler.capacity()))
            {
                count++;
            }

            log.propose(request, 0, MessageHeaderEncoder.ENCODED_LENGTH + NodeRemovalEncoder.BLOCK_LENGTH);

            return log.poll((buffer, offset, length) -> {}) >= 0 && isEnough.getAsBoolean();
        });
    }

    static void fill(final CoordinatorLog log, final int count)
    {
        final UnsafeBuffer filler = new UnsafeBuffer(new byte[FILLER_BYTES]);
        final int[] proposed = new int[1];
        Await.until(count + " more commands are proposed", () ->
        {
            while (proposed[0] < count && log.propose(filler, 0, filler.capacity()))
            {
                proposed[0]++;
            }

            return log.poll((buffer, offset, length) -> {}) >= 0 && proposed[0] == count;
        });
    }

    static CoordinatorArbiter arbiter(final int nodeId, final CoordinatorLog log)
    {
        return new CoordinatorArbiter(nodeId, log, SystemNanoClock.INSTANCE, (marketId) -> "BTC-USD", (marketId) -> List.of());
    }

    /** Releases the permit for both journals, as the nodes do once the market is live. */
    static CoordinatorArbiter releaseForBoth(final CoordinatorArbiter arbiter)
    {
        for (final long journalId : new long[]{BETA, ALPHA})
        {
            releasePermit(arbiter, journalId);
            Await.until("the coordinators have recorded the release", () -> arbiter.doWork() >= 0 && arbiter.isIdle());
        }

        return arbiter;
    }

    static void releasePermit(final CoordinatorArbiter arbiter, final long journalId)
    {
        arbiter.releasePermit(MARKET, journalId, chain());
    }

    /** Returns the id of the node that may run degraded, or 0. */
    static int permitHolder(final CoordinatorAdminClient.CoordinatorQueryResult result)
    {
        return result.state().permits().get("BTC-USD").nodeId();
    }

    static boolean tryAcquirePermit(final CoordinatorArbiter arbiter, final long journalId)
    {
        return arbiter.tryAcquirePermit(MARKET, journalId, chain());
    }

    static void acquirePermit(final CoordinatorArbiter arbiter, final long journalId)
    {
        Await.until("the permit is acquired", () -> arbiter.doWork() >= 0 && tryAcquirePermit(arbiter, journalId));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(closeables);
        CloseHelper.closeAll(running.values());
        CloseHelper.close(driver);
    }
}
