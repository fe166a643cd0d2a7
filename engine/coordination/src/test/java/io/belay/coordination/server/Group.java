package io.belay.coordination.server;

import java.io.IOException;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.CoordinatorArbiter;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.journal.EpochChain;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.NodeRemovalEncoder;
import io.belay.sbe.wal.Alone;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/** Members as they run in production, all in this process, and those who ask them. */
final class Group implements AutoCloseable
{
    static final long MARKET = 7;
    static final long ALPHA = 0xA;
    static final long BETA = 0xB;

    private static final int NOISE_BYTES = 1_300;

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

    /** Members c1, c2 and so on of a group on this machine. */
    static GroupMembers onFreePorts(final int count)
    {
        return GroupMembers.parse(IntStream.rangeClosed(1, count)
            .mapToObj((i) -> "c" + i + "@127.0.0.1:" + UdpPorts.free(GroupMembers.PORT_COUNT))
            .collect(Collectors.joining(",")));
    }

    /** Of a market that both nodes have. */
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

    /** What Aeron has reported, at any member. */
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
        final Coordinator member =
            Coordinator.prepare(members, name, directoryOf(name), drivers, (error) -> errors.add(error.toString()), () -> {});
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

    /** Configures a driver that gives up a client that has said nothing for so long. */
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

    /** One that does not end this process when its driver ends. */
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

    /** The name of one of those that run. */
    String leader(final CoordinatorLog log)
    {
        Await.until("a leader", () -> log.poll((buffer, offset, length) -> {}) >= 0 && null != log.leader() &&
            running.containsKey(log.leader().name()));

        return log.leader().name();
    }

    CoordinatorAdminClient.CoordinatorQueryResult look(final int seconds)
    {
        try (CoordinatorAdminClient inquiry = new CoordinatorAdminClient(members, aeronDirectory()))
        {
            return inquiry.query(TimeUnit.SECONDS.toNanos(seconds));
        }
    }

    /** Waits until one member's own copy of the state meets a condition. */
    void awaitState(final String name, final Predicate<CoordinationState> condition) throws IOException
    {
        final GroupMembers.Member member = members.named(name);
        try (AeronStreams streams = AeronStreams.connect(aeronDirectory(), "test", TimeUnit.SECONDS.toNanos(5), (error) -> {});
            CoordinatorStatusPoller question =
                new CoordinatorStatusPoller(member, member.archiveEndpoint(), members.all().size(), streams,
                StatusRequest.RESPONSE_PORT))
        {
            Await.until("the state of " + name, () ->
            {
                question.doWork();

                return question.hasResponse() && condition.test(question.state());
            });
        }
    }

    /** It follows the others, as far as a leader has told. */
    boolean takesPart(final String name)
    {
        return look(2).isParticipating(members.named(name));
    }

    /** Commands that nobody understands take room in the log like any others. */
    static void fillUntil(final String what, final CoordinatorLog log, final BooleanSupplier isEnough)
    {
        final UnsafeBuffer noise = new UnsafeBuffer(new byte[NOISE_BYTES]);
        final ExpandableArrayBuffer question = new ExpandableArrayBuffer();
        new NodeRemovalEncoder().wrapAndApplyHeader(question, 0, new MessageHeaderEncoder()).nodeId(9);
        Await.until(what, () ->
        {
            int count = 0;
            while (count < 100 && log.propose(noise, 0, noise.capacity()))
            {
                count++;
            }

            log.propose(question, 0, MessageHeaderEncoder.ENCODED_LENGTH + NodeRemovalEncoder.BLOCK_LENGTH);

            return log.poll((buffer, offset, length) -> {}) >= 0 && isEnough.getAsBoolean();
        });
    }

    static void fill(final CoordinatorLog log, final int count)
    {
        final UnsafeBuffer noise = new UnsafeBuffer(new byte[NOISE_BYTES]);
        final int[] taken = new int[1];
        Await.until(count + " commands more", () ->
        {
            while (taken[0] < count && log.propose(noise, 0, noise.capacity()))
            {
                taken[0]++;
            }

            return log.poll((buffer, offset, length) -> {}) >= 0 && taken[0] == count;
        });
    }

    static CoordinatorArbiter arbiter(final int nodeId, final CoordinatorLog log)
    {
        return new CoordinatorArbiter(nodeId, log, SystemNanoClock.INSTANCE, (marketId) -> "BTC-USD", (marketId) -> List.of());
    }

    /** As both nodes say once the market is live. */
    static CoordinatorArbiter whole(final CoordinatorArbiter arbiter)
    {
        for (final long journalId : new long[]{BETA, ALPHA})
        {
            needsNone(arbiter, journalId);
            Await.until("the group knows", () -> arbiter.doWork() >= 0 && arbiter.isIdle());
        }

        return arbiter;
    }

    static void needsNone(final CoordinatorArbiter arbiter, final long journalId)
    {
        arbiter.releasePermit(MARKET, journalId, chain());
    }

    /** The node that may go on alone; 0 for none. */
    static int holder(final CoordinatorAdminClient.CoordinatorQueryResult coordinatorQueryResult)
    {
        return coordinatorQueryResult.state().permits().get("BTC-USD").nodeId();
    }

    static boolean mayGoAlone(final CoordinatorArbiter arbiter, final long journalId)
    {
        return arbiter.tryAcquirePermit(MARKET, journalId, chain());
    }

    static void take(final CoordinatorArbiter arbiter, final long journalId)
    {
        Await.until("a right", () -> arbiter.doWork() >= 0 && mayGoAlone(arbiter, journalId));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(closeables);
        CloseHelper.closeAll(running.values());
        CloseHelper.close(driver);
    }
}
