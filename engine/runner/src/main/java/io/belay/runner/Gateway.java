package io.belay.runner;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.log.ClientLogAppender;
import io.belay.driver.BelayDriver;
import io.belay.driver.LinkConfig;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.CallGuard;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.Connector;
import io.belay.transport.DriverNodes;
import io.belay.transport.ServiceStreams;
import io.belay.transport.TransportException;
import io.belay.transport.internal.DevLookup;
import io.belay.wake.Sleeper;
import io.belay.wire.LibraryVersions;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Submits commands to a replicated {@link StateMachine} and receives its replies, without allocating. The commands are applied
 * exactly once and in the order of submission. A failover is only a pause: the gateway finds the new primary, and sends again
 * what may have been lost. For futures and several threads, use a {@link ConcurrentGateway}.
 * <pre>{@code
 * Gateway.Context context = new Gateway.Context()
 *     .aeronDirectoryName("/dev/shm/belay")
 *     .market("ORDERS")
 *     .replyHandler((reply) -> System.out.println(reply.isOk() ? reply.text() : reply));
 * try (Gateway gateway = Gateway.connect(context))
 * {
 *     while (Gateway.TRY_LATER == gateway.offer(order, 0, order.capacity()))
 *     {
 *         gateway.await(1_000_000);
 *     }
 *
 *     while (gateway.inFlight() > 0)
 *     {
 *         gateway.await(1_000_000);
 *     }
 * }
 * }</pre>
 * <p>
 * The gateway has no thread of its own: commands are sent, and replies are delivered, during {@link #poll} and {@link #await}. It
 * ends if it gets no reply for its {@linkplain Context#timeout timeout}, loses its media driver, or is replaced. The commands in
 * flight then complete as {@link Reply.Code#UNKNOWN}, which a gateway with a {@linkplain Context#name name} can resolve.
 * <p>
 * Not thread-safe. Threads may take turns, but a call that overlaps another thread's throws an {@link IllegalStateException}. Any
 * thread may call {@link #close}.
 */
@PublicApi
public final class Gateway implements AutoCloseable
{
    /** Returned by {@link #offer} if 1,024 commands, or 4 MiB of them, have no reply yet. Poll, and try again. */
    public static final long TRY_LATER = Market.TRY_LATER;
    /** The maximum length of a query in bytes. */
    public static final int QUERY_LENGTH_MAX = 4096;

    /** The outcomes of appends, and the search for a new owner, do not wake the thread. */
    private static final long BUSY_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long IDLE_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Context config;
    private final ThreadIdler idler;
    private final CallGuard guard = new CallGuard("Gateway", this::release);
    private final ExecutorService connector = Executors.newCachedThreadPool(Daemons.factory("belay-gateway-connect"));
    private final ClientLogAppender log = new ClientLogAppender(this::target, connector);
    private final UnreachedReplicas unreached = new UnreachedReplicas(connector);
    private BelayDriver embeddedDriver;
    private Sleeper sleeper;
    private AeronStreams aeron;
    private GatewayCycle cycle;

    private Gateway(final Context config)
    {
        this.config = config;
        idler = new ThreadIdler(config.idleStrategy);
    }

    /**
     * Connects to the replicas of a market, and blocks until the primary has confirmed the gateway's session. Thread-safe.
     *
     * @param context the settings, which are copied.
     * @return the gateway, which the caller must close.
     * @throws StateMachineException with the code {@code UNREACHABLE}, {@code TIMEOUT}, {@code UNKNOWN_SEQUENCE},
     *         {@code SESSION_REFUSED}, {@code VERSION} or {@code INTERRUPTED}.
     * @throws IllegalArgumentException if the settings are incomplete or contradict each other.
     */
    public static Gateway connect(final Context context)
    {
        JdkAccess.requireBuffers();
        final Gateway gateway = new Gateway(context.copy());
        try
        {
            return LibraryVersions.checkDuring(gateway::open);
        }
        catch (final RuntimeException | Error ex)
        {
            gateway.close();
            if (Interrupts.isPending())
            {
                throw new StateMachineException(StateMachineException.Code.INTERRUPTED, "the thread was interrupted while " +
                    "connecting", ex);
            }

            throw ex;
        }
    }

    private Gateway open()
    {
        final long startNs = System.nanoTime();
        final long timeoutNs = config.connectTimeout.toNanos();
        cycle = new GatewayCycle(config, openStreams(Math.min(timeoutNs, Connector.TIMEOUT_NS)), log, config.replyHandler,
            1 + (new SecureRandom().nextLong() >>> 2), System.nanoTime());
        final AcceptedSecrets secrets = AcceptedSecrets.read(Path.of(aeron.directoryName()));
        cycle.setSecretName(null == secrets ? "" : secrets.clientName());
        pollOnce();
        while (!cycle.isOpened())
        {
            if (null != cycle.failure())
            {
                throw cycle.failure();
            }

            if (System.nanoTime() - startNs >= timeoutNs || Interrupts.isPending())
            {
                throw new StateMachineException(StateMachineException.Code.TIMEOUT, "the gateway cannot connect to market '" +
                    config.market + "' within " + config.connectTimeout.toMillis() + " ms: " + cycle.describeWait());
            }

            idler.idle(BUSY_SLEEP_NS, () -> false);
            pollOnce();
        }

        return this;
    }

    private List<GatewayCycle.Streams> openStreams(final long timeoutNs)
    {
        final List<GatewayCycle.Streams> streams = new ArrayList<>();
        try
        {
            embeddedDriver =
                config.replicas.isEmpty() ? null : BelayDriver.launchWhereNoneRuns(config.aeronDirectoryName, config.link);
            final String directory = null != embeddedDriver ? embeddedDriver.aeronDirectoryName() : DriverNodes.driverDirectory(
                DevLookup.orDevDriver(config.aeronDirectoryName, null != config.link, !config.replicas.isEmpty()));
            aeron = AeronStreams.connect(directory, "belay-gateway", timeoutNs, Loggers.debugHandler(Gateway.class));
            sleeper = Sleeper.ofCaller(Path.of(directory));
            idler.use(sleeper);
            streams.add(openStreams(""));
        }
        catch (final IOException | RuntimeException ex)
        {
            throw new StateMachineException(StateMachineException.Code.UNREACHABLE, ex.getMessage() +
                (ex instanceof TransportException ? "; specify the directory of the driver that the node uses, or the " +
                "addresses of the replicas if they run on other machines" : ""), ex);
        }

        for (final String address : config.replicas)
        {
            tryToReach(address, streams::add, System.Logger.Level.WARNING);
        }

        return streams;
    }

    /** The name of a machine that has failed may not resolve, while the other replica is the primary. */
    private void tryToReach(final String address, final Consumer<GatewayCycle.Streams> onReached, final System.Logger.Level level)
    {
        try
        {
            onReached.accept(openStreams(address));
        }
        catch (final IOException | RuntimeException ex)
        {
            unreached.add(address);
            Loggers.of(Gateway.class).log(level, "the replica at " + address + " cannot be reached, and is tried again every " +
                "second: " + ex.getMessage());
        }
    }

    private GatewayCycle.Streams openStreams(final String address) throws IOException
    {
        final int streamId = ServiceStreams.newReplyStreamId(aeron, address.isEmpty());

        return new GatewayCycle.Streams(
            ServiceStreams.connect(aeron.ofCaller(sleeper), address, DriverConnection.helloStreamId(config.market), streamId),
            streamId);
    }

    private ClientLogAppender.Target target()
    {
        final BelayClient.Context client = DriverConnection.clientContext(
            aeron, config.name.isEmpty() ? "gateway-" + ProcessHandle.current().pid() : config.name, cycle.primaryNode());
        if (!config.replicas.isEmpty() && !cycle.nodeAddresses().isEmpty())
        {
            client.remote(true).reportedNodes(cycle::nodeAddresses);
        }

        return new ClientLogAppender.Target(client, config.market);
    }

    /**
     * Submits a command without blocking or allocating. Exactly one reply follows. Poll soon afterwards: while several
     * commands are in flight, they are sent in batches by the next poll. May be called from the handler.
     *
     * @param buffer contains the command, which is copied.
     * @param offset the index of its first byte.
     * @param length its length in bytes, from 0 to {@link #commandLengthMax()}.
     * @return the command's sequence, or {@link #TRY_LATER}.
     * @throws IllegalArgumentException if the length is out of range.
     * @throws StateMachineException if the gateway has ended.
     */
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return cycle.offer(buffer, offset, length);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Submits a query to {@link StateMachine#onQuery}, without blocking or allocating. It is not written to the log, and is
     * linearizable: it reflects every command whose reply or message any gateway had received before this call. It may overtake
     * commands in flight. Exactly one result follows at the {@linkplain Context#answerHandler answer handler}, in order.
     *
     * @param buffer contains the query, which is copied.
     * @param offset the index of its first byte.
     * @param length its length in bytes, from 0 to {@link #QUERY_LENGTH_MAX}.
     * @return the query's number, from 1; or {@link #TRY_LATER} if 64 queries have no answer yet.
     * @throws IllegalArgumentException if the query is too long.
     * @throws StateMachineException if the gateway has ended.
     */
    public long query(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return cycle.query(buffer, offset, length);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Sends what is due, and passes what has arrived to the handlers. Does not block or allocate, except during a failover. The
     * end of the gateway does not throw here: see {@link #failure()}.
     *
     * @return the number of replies, answers and messages delivered.
     * @throws IllegalStateException if called from the handler.
     */
    public int poll()
    {
        return await(0);
    }

    /**
     * Polls until something has been delivered, the timeout expires, the thread is interrupted or the gateway ends.
     *
     * @param timeoutNs the maximum time to wait, in nanoseconds.
     * @return the number of replies, answers and messages delivered.
     * @throws IllegalStateException if called from the handler.
     */
    public int await(final long timeoutNs)
    {
        return await(timeoutNs, () -> false);
    }

    /** Like {@link #await(long)}, but also returns once the condition holds. Other threads must then call {@link #wake}. */
    int await(final long timeoutNs, final BooleanSupplier hasOtherWork)
    {
        if (guard.isInCall())
        {
            throw new IllegalStateException("a reply handler must not poll its gateway");
        }

        final boolean isOutermost = guard.enter();
        try
        {
            final long startNs = timeoutNs > 0 ? System.nanoTime() : 0;
            while (true)
            {
                final int count = pollOnce();
                final long leftNs = count > 0 || timeoutNs <= 0 ? 0 : timeoutNs - (System.nanoTime() - startNs);
                if (count > 0)
                {
                    idler.onWork();
                }

                if (leftNs <= 0 || null != cycle.failure() || Interrupts.isPending() || guard.isClosing() ||
                    hasOtherWork.getAsBoolean())
                {
                    if (timeoutNs > 0)
                    {
                        idler.onBusy();
                    }

                    return count;
                }

                if (0 == cycle.inFlight() || !idler.tryToYield())
                {
                    idler.idle(Math.min(leftNs, 0 == cycle.inFlight() ? IDLE_SLEEP_NS : BUSY_SLEEP_NS), hasOtherWork);
                }
            }
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    void wake()
    {
        idler.wake();
    }

    private int pollOnce()
    {
        if (null == cycle.failure() && !aeron.isDriverAlive())
        {
            endWithoutDriver(null);
        }

        final long nowNs = System.nanoTime();
        final String resolved = null == cycle.failure() ? unreached.poll(nowNs) : null;
        if (null != resolved)
        {
            tryToReach(resolved, cycle::add, System.Logger.Level.DEBUG);
        }

        try
        {
            return cycle.poll(nowNs);
        }
        catch (final TransportException ex)
        {
            if (aeron.isDriverAlive() && !aeron.hasEnded())
            {
                throw ex;
            }

            endWithoutDriver(ex);

            return cycle.poll(System.nanoTime());
        }
    }

    private void endWithoutDriver(final Throwable cause)
    {
        cycle.end(new StateMachineException(StateMachineException.Code.DRIVER_LOST,
            aeron.describeLoss("the media driver is lost") + "; close this gateway and connect again", cause));
    }

    /**
     * Returns the number of commands and queries whose results have not been delivered.
     *
     * @return at most 1,024 commands and 64 queries.
     */
    public int inFlight()
    {
        return cycle.inFlight();
    }

    /**
     * Returns the sequence that the next command will get. Directly after connecting without a
     * {@linkplain Context#firstSequence first sequence}, all lower ones have been applied, and no higher one ever will be.
     *
     * @return the sequence, from 1.
     */
    public long nextSequence()
    {
        return cycle.commands().nextSequence();
    }

    /**
     * Returns the maximum length of a command.
     *
     * @return the nodes' {@code belay.frame.length.max} minus 36 bytes.
     */
    public int commandLengthMax()
    {
        return cycle.commands().lengthMax();
    }

    /**
     * Returns why the gateway has ended. It never recovers: close it, and connect a new one.
     *
     * @return the reason, or null while the gateway is usable.
     */
    public StateMachineException failure()
    {
        return cycle.failure();
    }

    /**
     * Closes the gateway without waiting for replies. The commands in flight complete as {@link Reply.Code#UNKNOWN}. If called
     * from the handler, it takes effect when the poll returns. It waits up to 250 ms for the end of the session to be stored.
     * Idempotent.
     */
    @Override
    public void close()
    {
        idler.wake();
        guard.close();
    }

    private void closeSession()
    {
        final long startNs = System.nanoTime();
        if (aeron.isDriverAlive())
        {
            cycle.sendClose();
            while (cycle.isClosePending() && System.nanoTime() - startNs < CLOSE_TIMEOUT_NS && !Interrupts.isPending())
            {
                idler.idle(BUSY_SLEEP_NS, () -> false);
            }
        }
    }

    private void release()
    {
        try
        {
            if (null != cycle)
            {
                if (null == cycle.failure() || StateMachineException.Code.SESSION_CLOSED == cycle.failure().code() ||
                    StateMachineException.Code.TIMEOUT == cycle.failure().code())
                {
                    closeSession();
                }

                cycle.end(new StateMachineException(StateMachineException.Code.CLOSED, "the gateway is closed"));
                cycle.poll(System.nanoTime());
            }
        }
        finally
        {
            CloseHelper.quietCloseAll(log, () -> DriverConnection.stop(connector), aeron, idler, embeddedDriver);
        }
    }

    /**
     * The settings of a {@link Gateway} or a {@link ConcurrentGateway}. Only the {@link #market} is required. Each setter returns
     * this context, and throws an {@link IllegalArgumentException} if the value is not valid. Not thread-safe.
     */
    public static final class Context
    {
        String market;
        String name = "";
        long firstSequence;
        String aeronDirectoryName;
        List<String> replicas = List.of();
        LinkConfig link;
        ReplyHandler replyHandler = (reply) -> { };
        ReplyHandler answerHandler = (answer) -> { };
        MessageHandler messageHandler;
        long firstMessage;
        Duration sessionTimeout = Duration.ZERO;
        Duration timeout = Duration.ofMinutes(2);
        Duration connectTimeout = Duration.ofSeconds(30);
        IdleStrategy idleStrategy;

        /**
         * Sets the market that is the log of the state machine. Required.
         *
         * @param value the market's name. Nothing else should append to it.
         * @return this context.
         */
        public Context market(final String value)
        {
            market = Arguments.name(value, "market");
            return this;
        }

        /**
         * Names the gateway, so that it can resume after a restart; see {@link #firstSequence}. A later gateway with the same
         * name replaces this one. The name belongs to the {@linkplain Session#principal secret} that has used it first.
         *
         * @param value 1 to 64 letters, digits or {@code ._/-}. By default the gateway is anonymous.
         * @return this context.
         */
        public Context name(final String value)
        {
            name = Arguments.name(value, "name");
            return this;
        }

        /**
         * Sets the sequence of the first command, for a gateway with a {@link #name} that has restarted. Pass the first sequence
         * for which the application has not recorded a reply, and submit the same commands again from there. Those that were
         * already applied get their first replies, and are not applied again.
         *
         * @param sequence a sequence from 1 to one more than the last that was applied. By default the gateway continues after
         *                 that last one.
         * @return this context.
         */
        public Context firstSequence(final long sequence)
        {
            firstSequence = Arguments.positive(sequence, "firstSequence");
            return this;
        }

        /**
         * Sets the directory of this machine's media driver. Without this setting, a gateway with {@link #replicas} launches an
         * embedded driver if none is running.
         *
         * @param directory a path such as {@code /dev/shm/belay}. The default is Aeron's default directory.
         * @return this context.
         */
        public Context aeronDirectoryName(final String directory)
        {
            aeronDirectoryName = directory;
            return this;
        }

        /**
         * Lets the gateway reach replicas on other machines, and follow a failover there. The nodes need {@code
         * belay.node.NAME.clients}, whose values the gateway learns from the replicas. A replica on this machine is reached
         * through shared memory in any case.
         *
         * @param endpoints the {@link Replica.Context#listen} addresses of both replicas, as {@code host:port}. By default there
         *                 are none.
         * @return this context.
         */
        public Context replicas(final String... endpoints)
        {
            replicas = Stream.of(endpoints).flatMap((list) -> Stream.of(list.split(",", -1)))
                .map((endpoint) -> Arguments.endpoint(endpoint.strip())).distinct().toList();
            return this;
        }

        /**
         * Sets the secret for a cluster whose links are encrypted. It needs the role {@code append}.
         *
         * @param config the result of {@code LinkConfig.of(secretFile)}. By default the file is named by the system property
         *               {@code belay.link.secret.file}.
         * @return this context.
         */
        public Context link(final LinkConfig config)
        {
            link = config;
            return this;
        }

        /**
         * Sets the handler for the replies to {@link Gateway#offer}. A {@link ConcurrentGateway} ignores it.
         *
         * @param handler the handler. An exception from it propagates from the poll, and that reply is not delivered again. By
         *                default the replies are discarded.
         * @return this context.
         */
        public Context replyHandler(final ReplyHandler handler)
        {
            replyHandler = Objects.requireNonNull(handler, "replyHandler");
            return this;
        }

        /**
         * Sets the handler for the answers to {@link Gateway#query}. A {@link ConcurrentGateway} ignores it.
         *
         * @param handler the handler. The sequence of each reply is the number of its query. By default they are discarded.
         * @return this context.
         */
        public Context answerHandler(final ReplyHandler handler)
        {
            answerHandler = Objects.requireNonNull(handler, "answerHandler");
            return this;
        }

        /**
         * Lets the gateway receive the {@linkplain Step#send(String, byte[]) messages} of the state machine. A
         * {@link ConcurrentGateway} calls the handler on its own thread, and ends if it throws.
         *
         * @param handler the handler. An exception from it propagates from the poll, and this gateway continues with the next
         *                message. By default there is none, and the state machine cannot send to this gateway.
         * @return this context.
         */
        public Context messageHandler(final MessageHandler handler)
        {
            messageHandler = Objects.requireNonNull(handler, "messageHandler");
            return this;
        }

        /**
         * Sets the first message to receive, for a gateway with a {@link #name} that has restarted.
         *
         * @param number one more than the last {@linkplain Message#number number} that the application has recorded. By default
         *               the gateway continues after the last message that it has confirmed, so after a crash it can receive
         *               those of the last half second again.
         * @return this context.
         */
        public Context firstMessage(final long number)
        {
            firstMessage = Arguments.positive(number, "firstMessage");
            return this;
        }

        /**
         * Makes the primary close the session if it hears nothing from this gateway, for cancel-on-disconnect. The gateway sends
         * ten heartbeats a second while it is polled. The timeout starts again after each failover.
         *
         * @param value from 500 ms to 24 hours. By default a session never times out.
         * @return this context.
         */
        public Context sessionTimeout(final Duration value)
        {
            Arguments.check(value.compareTo(Duration.ofMillis(500)) >= 0 && value.compareTo(Duration.ofHours(24)) <= 0,
                "sessionTimeout is " + value + ", but must be from 500 ms to 24 hours");
            sessionTimeout = value;
            return this;
        }

        /**
         * Sets how long commands may wait without any reply. The gateway then ends, and they complete as {@link
         * Reply.Code#UNKNOWN}.
         *
         * @param value a positive duration. The default is 2 minutes, which is long enough to restart a machine.
         * @return this context.
         */
        public Context timeout(final Duration value)
        {
            timeout = Arguments.positive(value, "timeout");
            return this;
        }

        /**
         * Sets how long connecting waits for a primary. It waits at most 5 seconds for the media driver.
         *
         * @param value a positive duration. The default is 30 seconds.
         * @return this context.
         */
        public Context connectTimeout(final Duration value)
        {
            connectTimeout = Arguments.positive(value, "connectTimeout");
            return this;
        }

        /**
         * Sets how the thread waits when it has no work, for example by spinning on a core of its own.
         *
         * @param strategy the strategy, which must not be shared with other threads. By default the thread sleeps until it is
         *                 woken if the media driver does, and otherwise yields and then parks. While replies arrive within 2 ms,
         *                 it yields instead of sleeping, unless the process has a CPU quota.
         * @return this context.
         */
        public Context idleStrategy(final IdleStrategy strategy)
        {
            idleStrategy = Objects.requireNonNull(strategy, "idleStrategy");
            return this;
        }

        boolean usesSessionFeatures()
        {
            return null != messageHandler || !sessionTimeout.isZero();
        }

        Context copy()
        {
            final Context copy = new Context().market(Arguments.required(market, "market"));
            copy.name = name;
            copy.firstSequence = firstSequence;
            copy.aeronDirectoryName = aeronDirectoryName;
            copy.replicas = replicas;
            copy.link = link;
            copy.replyHandler = replyHandler;
            copy.answerHandler = answerHandler;
            copy.messageHandler = messageHandler;
            copy.firstMessage = firstMessage;
            copy.sessionTimeout = sessionTimeout;
            copy.timeout = timeout;
            copy.connectTimeout = connectTimeout;
            copy.idleStrategy = idleStrategy;
            Arguments.check(0 == firstMessage || (!name.isEmpty() && null != messageHandler),
                "firstMessage needs a name and a messageHandler");
            Arguments.check(0 == firstSequence || !name.isEmpty(), "firstSequence needs a name, by which the gateway is " +
                "recognised");

            return copy;
        }
    }
}
