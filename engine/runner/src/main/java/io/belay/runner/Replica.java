package io.belay.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.client.Market;
import io.belay.driver.LinkConfig;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.CallGuard;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import io.belay.transport.DriverNodes;
import io.belay.transport.internal.DevLookup;
import io.belay.wire.LibraryVersions;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a {@link StateMachine} on the log of a market. Start the same program beside both of the market's nodes. Each replica
 * loads the newest snapshot, replays the log and follows it. The one beside the market's owner becomes the {@link Role#PRIMARY},
 * and the other takes over within moments of a failover. The JVM needs
 * {@code --add-opens java.base/jdk.internal.misc=ALL-UNNAMED}.
 * <pre>{@code
 * Replica.Context context = new Replica.Context().aeronDirectoryName("/dev/shm/belay").market("ORDERS");
 * try (Replica replica = Replica.start(context, new OrderBook()))
 * {
 *     replica.join();    // throws if the replica fails
 * }
 * }</pre>
 * <p>
 * Commands come from {@linkplain Gateway gateways}, which follow the primary, or from the primary itself through {@link #submit}
 * and {@link #offer}. A replica survives restarts of its node and of its media driver. It stops if the state machine throws, or
 * if it cannot continue without skipping a frame. It logs its problems to the {@link System.Logger} that is named after this
 * class.
 * <p>
 * The <em>replica's thread</em> is its own after {@link #start}, and whichever thread polls it after {@link #open}. It calls the
 * state machine and completes all futures, so their dependent actions must not block. All methods are thread-safe, except where
 * stated.
 */
@PublicApi
public final class Replica implements AutoCloseable
{
    /** Returned by {@link #offer} if too many commands have no reply yet. */
    public static final long TRY_LATER = Market.TRY_LATER;
    /** Returned by {@link #offer} if this replica is not the primary. */
    public static final long NOT_PRIMARY = -2;

    private static final long RESIGN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TASKS_PER_CYCLE = 64;

    private final Context config;
    private final ThreadIdler idler;
    private final FutureCommands futures;
    private final ReplicaHost host;
    private final CallGuard guard = new CallGuard("Replica", this::resignAndStop);
    private final Queue<Task<?>> tasks = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<StateMachineException> ended = new CompletableFuture<>();
    private final BooleanSupplier hasWork = this::hasWork;
    private final FutureCommands.Target target = this::offerToCycle;
    private RunnerCycle cycle;
    private Thread ownThread;
    private volatile boolean isCloseRequested;
    private volatile StateMachineException endReason;

    /** Work for the replica's thread, which completes the future sooner or later. */
    private record Task<T>(CompletableFuture<T> result, Consumer<CompletableFuture<T>> action)
    {
        void run()
        {
            action.accept(result);
        }
    }

    private Replica(final Context context)
    {
        config = context.copy();
        if (null == config.server)
        {
            config.aeronDirectoryName =
                DriverNodes.driverDirectory(DevLookup.orDevDriver(config.aeronDirectoryName, null != config.link, false));
        }

        idler = new ThreadIdler(config.idleStrategy);
        futures = new FutureCommands(idler::wake);
        host = new ReplicaHost(config, idler, this::onReply, this::onRole);
    }

    /**
     * Starts a replica with a thread of its own, which keeps the JVM alive until the replica stops. Blocks until
     * {@link StateMachine#onStart} has returned on that thread, but does not wait for the log to be replayed.
     *
     * @param context the settings, which are copied.
     * @param machine the application.
     * @return the running replica, which the caller must close.
     * @throws StateMachineException if the node or the market is not found, the replica is already running, or the snapshot
     *         cannot be loaded.
     * @throws IllegalArgumentException if the settings are incomplete or contradict each other.
     */
    public static Replica start(final Context context, final StateMachine machine)
    {
        JdkAccess.requireBuffers();
        Objects.requireNonNull(machine, "machine");
        final Replica replica = new Replica(context);
        final CompletableFuture<Void> started = new CompletableFuture<>();
        replica.ownThread = Daemons.create("belay-replica " + replica.config.market, () -> replica.run(machine, started));
        replica.ownThread.setDaemon(false);
        replica.ownThread.start();
        try
        {
            started.join();
        }
        catch (final CompletionException ex)
        {
            final StateMachineException failure = StateMachineException.of(ex.getCause());
            // With the caller's stack trace.
            throw new StateMachineException(failure.code(), failure.getMessage(), failure.getCause());
        }

        return replica;
    }

    /**
     * Starts a replica without a thread, as part of the application's duty cycle, which must call {@link #poll} or {@link #await}
     * every few milliseconds. Otherwise like {@link #start}.
     *
     * @param context the settings, which are copied.
     * @param machine the application.
     * @return the replica, which the caller must close.
     */
    public static Replica open(final Context context, final StateMachine machine)
    {
        JdkAccess.requireBuffers();
        final Replica replica = new Replica(context);
        replica.startMachine(Objects.requireNonNull(machine, "machine"));

        return replica;
    }

    private void startMachine(final StateMachine machine)
    {
        try
        {
            cycle = LibraryVersions.checkDuring(() -> host.start(machine));
        }
        catch (final Exception | Error ex)
        {
            throw stop(StateMachineException.of(ex));
        }
    }

    private void run(final StateMachine machine, final CompletableFuture<Void> started)
    {
        try
        {
            startMachine(machine);
            started.complete(null);
            while (!isCloseRequested)
            {
                Thread.interrupted(); // An interrupt that the application has left would keep the thread from sleeping.
                idle(doWork(), Long.MAX_VALUE);
            }

            resignAndStop();
        }
        catch (final Exception | Error ex)
        {
            final StateMachineException failure = stop(StateMachineException.of(ex));
            if (!started.completeExceptionally(failure))
            {
                System.getLogger(Replica.class.getName())
                    .log(System.Logger.Level.ERROR, "the replica of market '" + config.market + "' has stopped", failure);
            }
        }
    }

    /**
     * Runs one duty cycle of a replica from {@link #open}. Blocks only while the state machine does, while it reads journal files
     * to catch up, and while it reconnects to a media driver. Not thread-safe, but threads may take turns.
     *
     * @return the amount of work done; 0 if there was none.
     * @throws StateMachineException if the replica has failed or is closed.
     * @throws IllegalStateException if the replica has its own thread, or if this is called from one of its callbacks.
     */
    public int poll()
    {
        return await(0);
    }

    /**
     * Polls as {@link #poll} does, until there is work, the timeout expires or the thread is interrupted.
     *
     * @param timeoutNs the maximum time to wait, in nanoseconds.
     * @return the amount of work done; 0 if there was none.
     */
    public int await(final long timeoutNs)
    {
        if (null != ownThread || guard.isInCall())
        {
            throw new IllegalStateException(null != ownThread ?
                "the replica has its own thread: use Replica.open for one that you poll" : "a callback must not poll its " +
                    "replica");
        }

        final boolean isOutermost = guard.enter();
        try
        {
            if (null != endReason)
            {
                throw new StateMachineException(endReason.code(), endReason.getMessage(), endReason);
            }

            return awaitWork(timeoutNs);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    private int awaitWork(final long timeoutNs)
    {
        final long startNs = timeoutNs > 0 ? System.nanoTime() : 0;
        try
        {
            while (true)
            {
                final int work = doWork();
                final long leftNs = work > 0 || timeoutNs <= 0 ? 0 : timeoutNs - (System.nanoTime() - startNs);
                if (leftNs <= 0 || Interrupts.isPending() || guard.isClosing())
                {
                    idle(work, 0);
                    return work;
                }

                idle(0, leftNs);
            }
        }
        catch (final Exception | Error ex)
        {
            throw stop(StateMachineException.of(ex));
        }
    }

    private int doWork()
    {
        int work = futures.drain(target) + host.doWork();
        for (int i = 0; i < TASKS_PER_CYCLE && !tasks.isEmpty(); i++, work++)
        {
            tasks.remove().run();
        }

        return work;
    }

    private void idle(final int work, final long sleepNsMax)
    {
        if (cycle.isBusy(work))
        {
            idler.onWork();
            idler.onBusy();
        }
        else if (sleepNsMax > 0 && (Role.PRIMARY != cycle.role() || hasWork() || !idler.tryToYield()))
        {
            idler.idle(Math.min(sleepNsMax, cycle.sleepNs()), hasWork);
        }
    }

    private boolean hasWork()
    {
        return !tasks.isEmpty() || futures.hasWork();
    }

    /**
     * Submits a command as the primary, for input that arrives at this process. Unlike a gateway's, the command does not follow
     * a failover: it is applied before any later primary's first command, or never.
     *
     * @param command the bytes, which are copied.
     * @return the reply. The future fails with a {@link CommandException} if there is none, or with an
     *         {@link IllegalArgumentException} if the command is too long. Cancelling it does not cancel the command.
     */
    public CompletableFuture<Reply> submit(final byte[] command)
    {
        return futures.submit(command.clone());
    }

    /**
     * Submits a command as {@link #submit(byte[])} does.
     *
     * @param command the text, which is encoded as UTF-8.
     * @return the reply.
     */
    public CompletableFuture<Reply> submit(final String command)
    {
        return futures.submit(command.getBytes(UTF_8));
    }

    /**
     * Submits a command as {@link #submit(byte[])} does, without allocating. The reply goes to the
     * {@linkplain Context#replyHandler handler} during a later duty cycle. Only the replica's thread may call this.
     *
     * @param buffer contains the command, which is copied.
     * @param offset the index of its first byte.
     * @param length its length in bytes.
     * @return the command's sequence, which starts at 1 whenever the replica becomes the primary; or {@link #TRY_LATER} or
     *         {@link #NOT_PRIMARY}, in which case no reply follows.
     * @throws IllegalArgumentException if the command is too long.
     * @throws IllegalStateException if another thread calls this.
     */
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (null != ownThread && Thread.currentThread() != ownThread)
        {
            throw new IllegalStateException("only the replica's own thread may call offer: use submit from other threads");
        }

        final boolean isOutermost = guard.enter();
        try
        {
            return offerToCycle(buffer, offset, length);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    private long offerToCycle(final DirectBuffer buffer, final int offset, final int length)
    {
        return cycle.offer(buffer, offset, length);
    }

    private void onReply(final Reply reply)
    {
        try
        {
            if (!futures.complete(reply, endReason))
            {
                config.replyHandler.onReply(reply);
            }
        }
        catch (final Exception ex)
        {
            // While the replica is stopping, the remaining commands must still get their replies.
            if (null == endReason)
            {
                throw new StateMachineException(StateMachineException.Code.APPLICATION, "the reply handler has thrown " + ex, ex);
            }

            endReason.addSuppressed(ex);
        }
    }

    private void onRole(final Role role)
    {
        if (Role.STANDBY == role)
        {
            futures.failQueued(Reply.Code.NOT_PRIMARY, null);
        }
    }

    /**
     * Reads the state on the replica's thread, between two frames. The state may lag behind replies that gateways have received;
     * for a linearizable read, use {@link Gateway#query}.
     *
     * @param reader returns a copy of what it needs, and must not change the state.
     * @param <T>    the type of the result.
     * @return the result. The future fails with the reader's exception, or with a {@link StateMachineException} if the replica
     *         stops.
     */
    public <T> CompletableFuture<T> query(final Supplier<T> reader)
    {
        Objects.requireNonNull(reader, "reader");

        return addTask((result) ->
        {
            try
            {
                result.complete(reader.get());
            }
            catch (final Exception | Error ex)
            {
                result.completeExceptionally(ex);
            }
        });
    }

    /**
     * Takes a snapshot at this replica as soon as it has caught up, even if it is the primary or has diverged.
     *
     * @return the snapshot's txid, once the market's owner has stored it. The future fails with a {@link StateMachineException}.
     * @throws IllegalStateException if the replica is read-only.
     */
    public CompletableFuture<Long> snapshot()
    {
        if (config.isReadOnly)
        {
            throw new IllegalStateException("a read-only replica takes no snapshots");
        }

        return addTask(cycle::requestSnapshot);
    }

    private <T> CompletableFuture<T> addTask(final Consumer<CompletableFuture<T>> action)
    {
        final Task<T> task = new Task<>(new CompletableFuture<>(), action);
        tasks.add(task);
        idler.wake();
        if (null != endReason)
        {
            failTasks();
        }

        return task.result;
    }

    private void failTasks()
    {
        for (Task<?> task = tasks.poll(); null != task; task = tasks.poll())
        {
            task.result.completeExceptionally(endReason);
        }
    }

    /**
     * Returns the current role. A primary may have been deposed without knowing it yet, in which case its commands fail.
     *
     * @return the role.
     */
    public Role role()
    {
        return cycle.role();
    }

    /**
     * Returns what monitoring shows of this replica. Allocates.
     *
     * @return the status, which is up to 100 ms old.
     */
    public ReplicaStatus status()
    {
        return host.status();
    }

    /**
     * Blocks until the replica has stopped.
     *
     * @throws StateMachineException if it has failed, rather than being closed.
     * @throws InterruptedException if the thread is interrupted.
     */
    public void join() throws InterruptedException
    {
        try
        {
            final StateMachineException reason = ended.get();
            if (StateMachineException.Code.CLOSED != reason.code())
            {
                throw new StateMachineException(reason.code(), reason.getMessage(), reason.getCause());
            }
        }
        catch (final ExecutionException ex)
        {
            throw StateMachineException.of(ex.getCause());
        }
    }

    /**
     * Stops the replica, and waits up to 20 seconds for that unless it is called on the replica's thread. A primary first takes
     * up to a second to finish its commands and outputs and to end its term, so that the standby takes over at once. Idempotent.
     */
    @Override
    public void close()
    {
        isCloseRequested = true;
        idler.wake();
        if (null == ownThread)
        {
            guard.close();
        }
        else
        {
            ThreadIdler.awaitEnd(ownThread);
        }
    }

    private void resignAndStop()
    {
        final long startNs = System.nanoTime();
        try
        {
            while (null == endReason && Role.PRIMARY == cycle.role() && System.nanoTime() - startNs < RESIGN_TIMEOUT_NS)
            {
                cycle.resign();
                idle(host.doWork(), TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
        catch (final Exception | Error ex)
        {
            throw stop(StateMachineException.of(ex));
        }

        stop(new StateMachineException(StateMachineException.Code.CLOSED, "the replica of market '" + config.market +
            "' is closed"));
    }

    /** Stops the replica unless it has stopped before, and returns the reason for which it did. */
    private StateMachineException stop(final StateMachineException reason)
    {
        if (null == endReason)
        {
            endReason = reason;
            try
            {
                host.stop(reason);
            }
            catch (final Exception | Error ex)
            {
                System.getLogger(Replica.class.getName()).log(System.Logger.Level.ERROR,
                    "an error occurred while the replica of market '" + config.market + "' was stopping", ex);
            }

            Loggers.flush();
            futures.end(reason);
            failTasks();
            ended.complete(reason);
        }

        return endReason;
    }

    /**
     * The settings of a {@link Replica}. Only the {@link #market} is required. Each setter returns this context, and throws an
     * {@link IllegalArgumentException} if the value is not valid. Not thread-safe.
     */
    public static final class Context
    {
        String market;
        String aeronDirectoryName;
        String node;
        String address;
        String outputMarket;
        int version = 1;
        /** The format of the terms with a new version. Only the simulator changes it. */
        int format = ReplicatedState.FORMAT;
        boolean usesReadLease = true;
        long snapshotEvery = 10_000_000;
        Duration snapshotInterval = Duration.ofMinutes(10);
        boolean snapshotsAtPrimary;
        boolean ignoresSnapshots;
        Path temporaryDirectory = Path.of(System.getProperty("java.io.tmpdir"));
        Duration stateHashInterval = Duration.ofSeconds(10);
        Duration takeoverAfter = Duration.ofSeconds(2);
        String skip = System.getProperty(SkipList.PROPERTY, "");
        boolean isReadOnly;
        String name;
        String server;
        LinkConfig link;
        ReplyHandler replyHandler = (reply) -> { };
        Duration connectTimeout = Duration.ofSeconds(10);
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
         * Sets the directory of the media driver that the local node uses.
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
         * Selects the node beside which the replica runs. This is needed only if several nodes share the media driver.
         *
         * @param value the node's name. The default, null, selects the only node.
         * @return this context.
         */
        public Context node(final String value)
        {
            node = value;
            return this;
        }

        /**
         * Accepts gateways on other machines, which list this address in {@link Gateway.Context#replicas}. The replicas of
         * different markets on one media driver may share the address.
         *
         * @param endpoint the host and UDP port of this machine, such as {@code 10.0.0.7:20140}. By default, only gateways on
         *                 this machine can connect.
         * @return this context.
         */
        public Context listen(final String endpoint)
        {
            address = Arguments.endpoint(endpoint);
            return this;
        }

        /**
         * Sets the market to which {@link Step#publish} appends. It must be the same at both replicas. The nodes move it
         * together with the state machine's market.
         *
         * @param value the market's name. By default there is none.
         * @return this context.
         */
        public Context outputMarket(final String value)
        {
            outputMarket = Arguments.name(value, "outputMarket");
            return this;
        }

        /**
         * Sets the version of the application. Raise it whenever the snapshots, or the effects of any command, change. The new
         * version takes effect when such a replica first becomes the primary; see {@link Step#version}. A replica with an older
         * version stops at that position. Raising it also upgrades a log of Belay 0.3, which has no session events or messages.
         *
         * @param number a positive number. The default is 1.
         * @return this context.
         */
        public Context version(final int number)
        {
            version = (int)Arguments.positive(number, "version");
            return this;
        }

        /**
         * Sets after how many commands the standby takes a snapshot.
         *
         * @param commands a positive number. The default is 10,000,000.
         * @return this context.
         */
        public Context snapshotEvery(final long commands)
        {
            snapshotEvery = Arguments.positive(commands, "snapshotEvery");
            return this;
        }

        /**
         * Sets after how much time the standby takes a snapshot, even if there were no commands. Retention keeps the whole
         * journal after the newest snapshot.
         *
         * @param interval a positive duration. The default is 10 minutes.
         * @return this context.
         */
        public Context snapshotInterval(final Duration interval)
        {
            snapshotInterval = Arguments.positive(interval, "snapshotInterval");
            return this;
        }

        /**
         * Lets the primary take the periodic snapshots too, although it applies no commands meanwhile. Use this if the market has
         * only one node.
         *
         * @param isAllowed true to allow it. By default the primary takes only the first snapshot, and overdue ones.
         * @return this context.
         */
        public Context snapshotsAtPrimary(final boolean isAllowed)
        {
            snapshotsAtPrimary = isAllowed;
            return this;
        }

        /**
         * Makes the replica start with an empty state and replay the whole log, which retention must not have shortened.
         *
         * @param isIgnored true to ignore snapshots at the start. The default is false.
         * @return this context.
         */
        public Context ignoreSnapshots(final boolean isIgnored)
        {
            ignoresSnapshots = isIgnored;
            return this;
        }

        /**
         * Sets where a snapshot is kept while it is sent to the node, or received {@link #from} another machine.
         *
         * @param directory an existing directory with space for one snapshot. The default is {@code java.io.tmpdir}.
         * @return this context.
         */
        public Context temporaryDirectory(final Path directory)
        {
            temporaryDirectory = Objects.requireNonNull(directory, "temporaryDirectory");
            return this;
        }

        /**
         * Sets how often replicas compare their {@link StateMachine#stateHash}, while there are commands or timers. The primary's
         * setting applies.
         *
         * @param interval a positive duration. The default is 10 seconds.
         * @return this context.
         */
        public Context stateHashInterval(final Duration interval)
        {
            stateHashInterval = Arguments.positive(interval, "stateHashInterval");
            return this;
        }

        /**
         * Sets how long a standby waits if the market's owner is healthy but has no primary, because that process has died or
         * hangs. The standby then has the market handed over to its own node, without loss. The primary appends a heartbeat four
         * times in this period, and at least twice a second. The failure of a node is handled by {@code
         * belay.market.failover.after} instead.
         *
         * @param timeout the same duration at both replicas; zero to leave this to an operator. The default is 2 seconds.
         * @return this context.
         */
        public Context takeoverAfter(final Duration timeout)
        {
            takeoverAfter = timeout.isZero() ? timeout : Arguments.positive(timeout, "takeoverAfter");
            return this;
        }

        /**
         * Sets whether queries rely on the node's read lease. Turn this off where a virtual machine can be paused with all its
         * clocks stopped. Queries then wait for a write to the log.
         *
         * @param isUsed false to do without the lease. The default is true.
         * @return this context.
         */
        public Context leaseReads(final boolean isUsed)
        {
            usesReadLease = isUsed;
            return this;
        }

        /**
         * Skips commands or timers that make the state machine throw. All replicas must skip the same ones, until a later
         * snapshot exists. The sender of such a command gets {@link Reply.Code#SKIPPED}.
         *
         * @param entries a list that is separated by commas, with the txid of each command, and {@code TXID:ID} for each timer.
         *                The default is the system property {@code belay.runner.skip}.
         * @return this context.
         */
        public Context skip(final String entries)
        {
            skip = Objects.requireNonNull(entries, "skip");
            return this;
        }

        /**
         * Makes the replica read-only: it applies the log, but never becomes the primary, takes no snapshots and serves no
         * gateways. Any number of them may run. Read their state with {@link Replica#query}.
         *
         * @param value a unique name, under which the replica is monitored and the node retains frames for it; or empty for
         *              neither.
         * @return this context.
         */
        public Context readOnly(final String value)
        {
            name = value.isEmpty() ? value : Arguments.name(value, "readOnly");
            isReadOnly = true;
            return this;
        }

        /**
         * Makes a {@linkplain #readOnly read-only} replica read the snapshot and the log from other machines, on which {@code
         * belay serve} runs.
         *
         * @param endpoints the addresses of the servers as {@code host:port}, separated by commas. The default, null, reads from
         *                 a node on this machine.
         * @return this context.
         */
        public Context from(final String endpoints)
        {
            server = endpoints;
            return this;
        }

        /**
         * Sets the secret with which a replica reads {@link #from} other machines.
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
         * Sets the handler for the replies to {@link Replica#offer}. An exception from it stops the replica.
         *
         * @param handler the handler. By default the replies are discarded.
         * @return this context.
         */
        public Context replyHandler(final ReplyHandler handler)
        {
            replyHandler = Objects.requireNonNull(handler, "replyHandler");
            return this;
        }

        /**
         * Sets how long the start waits for the media driver and the node. Afterwards, the replica waits for them indefinitely.
         *
         * @param timeout a positive duration. The default is 10 seconds.
         * @return this context.
         */
        public Context connectTimeout(final Duration timeout)
        {
            connectTimeout = Arguments.positive(timeout, "connectTimeout");
            return this;
        }

        /**
         * Sets how the thread waits when it has no work, for example by spinning on a core of its own.
         *
         * @param strategy the strategy, which must not be shared with other threads. By default the thread sleeps until it is
         *                 woken if the media driver does, and otherwise yields and then parks. While commands follow each other
         *                 within 2 ms, it yields instead of sleeping, unless the process has a CPU quota.
         * @return this context.
         */
        public Context idleStrategy(final IdleStrategy strategy)
        {
            idleStrategy = Objects.requireNonNull(strategy, "idleStrategy");
            return this;
        }

        SkipList skipList()
        {
            return SkipList.parse(skip);
        }

        Context copy()
        {
            final Context copy = new Context().market(Arguments.required(market, "market"));
            copy.aeronDirectoryName = aeronDirectoryName;
            copy.node = node;
            copy.address = address;
            copy.outputMarket = outputMarket;
            copy.version = version;
            copy.usesReadLease = usesReadLease;
            copy.snapshotEvery = snapshotEvery;
            copy.snapshotInterval = snapshotInterval;
            copy.snapshotsAtPrimary = snapshotsAtPrimary;
            copy.ignoresSnapshots = ignoresSnapshots;
            copy.temporaryDirectory = temporaryDirectory;
            copy.stateHashInterval = stateHashInterval;
            copy.takeoverAfter = takeoverAfter;
            copy.skip = skip;
            copy.isReadOnly = isReadOnly;
            copy.name = name;
            copy.server = server;
            copy.link = link;
            copy.replyHandler = replyHandler;
            copy.connectTimeout = connectTimeout;
            copy.idleStrategy = idleStrategy;
            Arguments.check(!market.equals(outputMarket), "the output market must not be the state machine's own market");
            Arguments.check(null == server || isReadOnly, "only a read-only replica can read from another machine: set readOnly");
            Arguments.check(null == address || !isReadOnly, "a read-only replica serves no gateways: remove listen");
            Arguments.check(isReadOnly || Files.isDirectory(temporaryDirectory),
                "the temporary directory " + temporaryDirectory + " does not exist");
            copy.skipList();

            return copy;
        }
    }
}
