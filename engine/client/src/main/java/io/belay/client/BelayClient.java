package io.belay.client;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.CallGuard;
import io.belay.support.thread.Interrupts;
import io.belay.transport.AeronStreams;
import io.belay.transport.DriverNodes;
import io.belay.transport.HostAddress;
import io.belay.transport.NodeConnection;
import io.belay.transport.NodeNotFoundException;
import io.belay.transport.NodeSearch;
import io.belay.transport.Nodes;
import io.belay.transport.ReachableNodes;
import io.belay.transport.internal.DevLookup;
import io.belay.wake.Backoffs;
import io.belay.wire.LibraryVersions;
import io.belay.wire.MarketId;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * A connection to Belay, through which an application appends to markets and learns when each append is durable.
 * <p>
 * A <em>market</em> is a replicated write-ahead log. One node, the <em>owner</em>, accepts its appends, stores each as a
 * <em>frame</em> with a consecutive <em>txid</em>, and replicates it to a <em>standby</em> node. The client talks to the nodes of
 * its own machine through the shared memory of an Aeron media driver, and optionally to
 * {@linkplain Context#remote nodes on other machines} over UDP. The JVM needs
 * {@code --add-opens java.base/jdk.internal.misc=ALL-UNNAMED}.
 * <pre>{@code
 * BelayClient.Context context = new BelayClient.Context().aeronDirectoryName("/dev/shm/belay");
 * try (BelayClient client = BelayClient.connect(context))
 * {
 *     Market orders = client.market("BTC-USD");
 *     UnsafeBuffer order = new UnsafeBuffer("buy 100 at 42".getBytes(StandardCharsets.UTF_8));
 *     Outcome outcome = orders.appendAndAwait(order, 0, order.capacity());
 *     System.out.println(outcome.isDurable() ? "stored as txid " + outcome.txid() : "failed: " + outcome);
 * }
 * }</pre>
 * <p>
 * The client has no thread of its own for appends. Outcomes are delivered, timeouts are detected and a new owner is found only
 * during {@link #poll}, {@link #await} and the blocking calls. An application that uses {@link Market#append} must therefore keep
 * polling.
 * <h2>Outcomes and durability</h2>
 * <p>
 * Every append that the client accepts gets a <em>client sequence</em>, and completes with exactly one {@link Outcome}:
 * <ul>
 * <li>{@link OutcomeKind#DURABLE DURABLE}: the frame is fsynced on W replicas. W is 2 while the market has both its owner and its
 *     standby. <b>W is 1 while the market runs degraded, as it does after a failover</b> until a standby has caught up. The frame
 *     then survives a restart of its node, but not the loss of that node's disk. {@link Outcome#w()} reports W for each
 *     append.</li>
 * <li>{@link OutcomeKind#REFUSED REFUSED}: this attempt was not appended. {@link Outcome#code()} gives the reason.</li>
 * <li>{@link OutcomeKind#UNKNOWN UNKNOWN}: the frame may or may not have been appended. Resolve this with {@link Market#retry},
 *     which is idempotent. Appending the same bytes as a new append could store them twice.</li>
 * </ul>
 * <h2>Surviving a failover</h2>
 * <p>
 * The client finds a market's new owner automatically after a failover, a hand-over or a restart of the node. While it knows no
 * owner, {@link Market#append} returns {@link Market#TRY_LATER}. For the application to see only a pause:
 * <ol>
 * <li><b>Enable failover on the nodes</b> with {@code belay.market.failover.after}. Otherwise the market is unavailable until its
 *     owner restarts or an operator {@linkplain Operator#promote promotes} the standby.</li>
 * <li><b>Make the standby reachable.</b> If it is on another machine, set {@link Context#remote}, configure
 *     {@code belay.node.NAME.clients} on all nodes, and run the media driver as a separate process ({@code belay driver}) so that
 *     it outlives the local node.</li>
 * <li><b>Set {@link Context#resendBufferLength}.</b> The client then resends the appends in flight to the new owner, in order,
 *     and each is stored once. Without a resend buffer they complete as UNKNOWN or REFUSED, and the application must
 *     {@linkplain Market#retry retry} them. {@link Market#appendAndAwait} resends without a buffer, but the outcome timeout must
 *     be long enough for the failover.</li>
 * <li><b>Poll and try again</b> whenever a call returns {@code TRY_LATER}.</li>
 * </ol>
 * <pre>{@code
 * BelayClient.Context context = new BelayClient.Context()
 *     .aeronDirectoryName("/dev/shm/belay")
 *     .clientId(4711)                 // unique to this application, and the same after a restart
 *     .remote(true)                   // follow the owner to another machine
 *     .resendBufferLength(1 << 20)    // resend the appends in flight to a new owner
 *     .outcomeHandler((outcome) ->
 *     {
 *         if (!outcome.isDurable())   // refused permanently, or no owner for two minutes
 *         {
 *             throw new IllegalStateException(outcome.toString());
 *         }
 *
 *         System.out.println(outcome.clientSequence() + " is durable at W=" + outcome.w());
 *     });
 *
 * try (BelayClient client = BelayClient.connect(context))
 * {
 *     Market market = client.market("BTC-USD");
 *     for (DirectBuffer order : orders)
 *     {
 *         while (Market.TRY_LATER == market.append(order, 0, order.capacity()))
 *         {
 *             client.await(1_000_000);    // back pressure, or a failover in progress
 *         }
 *
 *         client.poll();
 *     }
 *
 *     while (client.inFlight() > 0)       // close() does not wait for outcomes
 *     {
 *         client.await(1_000_000);
 *     }
 * }
 * }</pre>
 * <h2>Recovering from errors and restarts</h2>
 * <p>
 * If a market has had no reachable owner for the {@linkplain Context#outcomeTimeoutNs outcome timeout}, or its owner is on a
 * machine that the client may not reach, appends to it throw a {@link BelayException}. What to do next depends on
 * {@link #isUsable()}:
 * <ul>
 * <li>If the client is usable, only that market is affected. Keep polling: appends succeed again once an owner is found. Only
 *     the code {@link BelayException.Code#REPLACED REPLACED} is permanent for this client.</li>
 * <li>If the client is not usable, the media driver is lost or no node is reachable. {@link #poll} completes the appends in
 *     flight, and appends and other requests throw. Close the client and connect a new one. The driver also disconnects a process
 *     that is paused for more than 10 seconds ({@code aeron.client.liveness.timeout}), for example in a debugger.</li>
 * </ul>
 * <p>
 * The resend buffer does not outlive its client. To store each event exactly once across a reconnect or a crash of the
 * application, use a fixed {@link Context#clientId}, and record each event with its client sequence <em>before</em> appending it.
 * Sequences are predictable: the first append with a new id gets 1, and each accepted append gets the next number. After
 * connecting again, open the markets and {@linkplain Market#retry retry}, in order, every event that is not known to be durable.
 * Only then append anything new. {@code examples/TradingProcess.java} in the Belay package is a complete program that does this.
 * <h2>Threads and interrupts</h2>
 * <p>
 * A client, its {@link Market}s and its {@link Operator} are not thread-safe. Threads may take turns, but a call that overlaps a
 * call from another thread throws an {@link IllegalStateException} that names both threads. Simple getters do not check for this.
 * Handlers run on the thread that polls. Any thread may call {@link #close}.
 * <p>
 * An interrupt ends the current blocking call and leaves the interrupt flag set. {@link #await} returns, an append or snapshot
 * that was already sent completes as UNKNOWN, and other calls throw a {@link BelayException} with the code
 * {@link BelayException.Code#INTERRUPTED INTERRUPTED}. The client remains usable, and can block again once the flag is cleared.
 */
@PublicApi
public final class BelayClient implements AutoCloseable
{
    private final ClientCore clientCore;
    private final Operator operator;
    private final String nodeName;
    private final CallGuard guard;

    private BelayClient(final ClientCore clientCore, final String nodeName, final BelayDriver driver)
    {
        clientCore.ownDriver(driver);
        guard = clientCore.guard();
        this.clientCore = clientCore;
        this.nodeName = nodeName;
        operator = new Operator(clientCore);
    }

    /**
     * Connects to a node and opens a session with it. Blocks for up to the {@linkplain Context#connectTimeoutNs connect timeout}.
     * The node need not own any market, because the client finds the owner of each market separately. Thread-safe.
     *
     * @param context the settings. They are copied, so later changes do not affect the client.
     * @return the connected client, which the caller must close.
     * @throws BelayException with the code {@code NO_DRIVER}, {@code NO_NODE}, {@code SEVERAL_NODES}, {@code REFUSED},
     *         {@code TIMEOUT} or {@code INTERRUPTED}; or with {@code NODE_LOST} or {@code DRIVER_LOST} if the node or the media
     *         driver dies during the call.
     */
    public static BelayClient connect(final Context context)
    {
        JdkAccess.requireBuffers();
        if (Interrupts.isPending())
        {
            throw BelayException.interrupted("the client is not connected", null);
        }

        try
        {
            return LibraryVersions.checkDuring(() -> create(context));
        }
        catch (final RuntimeException ex)
        {
            // An interrupt can make any step fail with a misleading error, so report the interrupt instead.
            throw Interrupts.isPending() ? BelayException.interrupted("the client is not connected", ex) : ex;
        }
    }

    private static BelayClient create(final Context context)
    {
        final Context settings = context.copy();
        settings.aeronDirectoryName = DevLookup.orDevDriver(
            settings.aeronDirectoryName, null != settings.link, null != settings.streams || !settings.remoteNodes.isEmpty());

        // The nodes of 'belay dev' share a driver. As with remote nodes, the client begins at any one that responds.
        if (settings.isRemote || (null == settings.node && DevLookup.isDevDriver(settings.aeronDirectoryName)))
        {
            return launchAndConnect(settings, SystemNanoClock.INSTANCE,
                () -> null != settings.streams || !settings.isRemote ? null : launchDriverIfNeeded(settings),
                null == context.idleStrategy);
        }

        final NodeSearch search = new NodeSearch(
            settings.aeronDirectoryName, settings.streams, settings.node, settings.connectTimeoutNs, settings.errorHandler);
        DriverNodes nodes = null;
        try
        {
            nodes = DriverNodes.connect(search);
            settings.idleStrategy = null == context.idleStrategy ? nodes.idleStrategy(settings.idleStrategy) :
                settings.idleStrategy;
            final ResponseStreamMonitor source = new ResponseStreamMonitor();
            final long startNs = System.nanoTime() - nodes.driverWaitNs();
            final NodeConnection connection =
                nodes.connectToNode(search, settings.connectTimeoutNs - (System.nanoTime() - startNs), source);

            return open(settings, SystemNanoClock.INSTANCE, nodes, connection, source,
                settings.connectTimeoutNs - (System.nanoTime() - startNs));
        }
        catch (final NodeNotFoundException ex)
        {
            CloseHelper.quietClose(nodes);
            throw notFound(ex);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietClose(nodes);
            throw ex;
        }
    }

    /**
     * Connects a client that may use other machines. The connect timeout starts once the launcher has returned.
     *
     * @param launcher returns the embedded media driver that it has launched, or null.
     */
    static BelayClient launchAndConnect(
        final Context settings, final NanoClock clock, final Supplier<BelayDriver> launcher, final boolean usesNodeIdleStrategy)
    {
        final BelayDriver driver = launcher.get();
        try
        {
            return connectAnywhere(settings, clock, driver, usesNodeIdleStrategy);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietClose(driver);
            throw ex;
        }
    }

    /** Launches an embedded media driver if none is running. Returns null if an existing driver is used. */
    private static BelayDriver launchDriverIfNeeded(final Context context)
    {
        try
        {
            // Without configured addresses, the nodes can be discovered only through the machine's running driver.
            final BelayDriver driver = BelayDriver.launchWhereNoneRuns(context.remoteNodes.isEmpty() ?
                DriverNodes.driverDirectory(context.aeronDirectoryName) : context.aeronDirectoryName, context.link);
            context.aeronDirectoryName = null == driver ? context.aeronDirectoryName : driver.aeronDirectoryName();

            return driver;
        }
        catch (final DriverRefusedException ex)
        {
            throw new BelayException(BelayException.Code.NO_DRIVER, ex.getMessage(), ex);
        }
    }

    /** Connects to a local node if there is one, and otherwise to a node on another machine. */
    private static BelayClient connectAnywhere(
        final Context settings, final NanoClock clock, final BelayDriver driver, final boolean usesNodeIdleStrategy)
    {
        final long timeoutNs;
        final ClientCore clientCore;
        final ReachableNodes nodes;
        try
        {
            final DriverNodes local = DriverNodes.connect(
                new NodeSearch(settings.aeronDirectoryName, settings.streams, settings.node, settings.connectTimeoutNs,
                settings.errorHandler));
            settings.idleStrategy = usesNodeIdleStrategy ? local.idleStrategy(settings.idleStrategy) : settings.idleStrategy;
            timeoutNs = settings.connectTimeoutNs - local.driverWaitNs();
            nodes = new ReachableNodes(local, settings.remoteNodes, settings.reportedNodes, settings.errorHandler);
            clientCore = new ClientCore(settings, clock, nodes);
        }
        catch (final NodeNotFoundException ex)
        {
            throw notFound(ex);
        }

        try
        {
            final String nodeName = clientCore.openAny(timeoutNs).nodeName();
            if (nodes.describeRemoteNodes().isEmpty() && !DevLookup.isDevDriver(settings.aeronDirectoryName))
            {
                throw new BelayException(BelayException.Code.NO_NODE, "remote access is enabled for this client, but node '" +
                    nodeName + "' knows no remote node's client address: set belay.node.NAME.clients=HOST:PORT on all nodes, " +
                    "or give the client a remote node's address");
            }

            return new BelayClient(clientCore, nodeName, driver);
        }
        catch (final RuntimeException ex)
        {
            clientCore.close();
            throw ex;
        }
    }

    /** Opens a session over an existing connection. Closes {@code nodes} and {@code connection} if that fails. */
    static BelayClient open(
        final Context context,
        final NanoClock clock,
        final Nodes nodes,
        final NodeConnection connection,
        final ResponseStreamMonitor source,
        final long timeoutNs)
    {
        final ClientCore clientCore = new ClientCore(context, clock, nodes);
        final String nodeName = connection.node().nodeName();
        try
        {
            final Session home = new Session(connection, source, clientCore, clock, context.idleStrategy);
            final RefusalCode code = clientCore.open(home, timeoutNs);
            if (RefusalCode.NONE != code)
            {
                throw new BelayException(BelayException.Code.REFUSED,
                    "node '" + nodeName + "' refuses this client: " + code + "; check 'belay status'");
            }
        }
        catch (final RuntimeException ex)
        {
            clientCore.close();
            throw ex;
        }

        return new BelayClient(clientCore, nodeName, null);
    }

    private static BelayException notFound(final NodeNotFoundException cause)
    {
        return new BelayException(
            switch (cause.reason())
            {
                case NO_DRIVER -> BelayException.Code.NO_DRIVER;
                case NO_NODE -> BelayException.Code.NO_NODE;
                case SEVERAL_NODES -> BelayException.Code.SEVERAL_NODES;
                case NOT_LISTENING -> BelayException.Code.TIMEOUT;
            },
            cause.getMessage(),
            cause);
    }

    /**
     * Opens a market for appending. Blocks until the market's owner is found, for up to the
     * {@linkplain Context#connectTimeoutNs connect timeout}, and delivers outcomes meanwhile. Returns immediately if the market
     * is already open and its owner is connected. The market must be in {@code belay.markets}, or have been created.
     *
     * @param name the market's name: 1 to 64 letters, digits or {@code ._/-}, starting with a letter or digit.
     * @return the market. Repeated calls with the same name return the same object, which stays valid across changes of owner.
     * @throws IllegalArgumentException if the name is not valid.
     * @throws IllegalStateException if called from a handler.
     * @throws BelayException with the code {@code UNKNOWN_MARKET}, {@code NOT_OWNER}, {@code NODE_LOST}, {@code REFUSED},
     *         {@code REPLACED}, {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is no longer
     *         {@linkplain #isUsable usable}. During a failover the call can fail with {@code NOT_OWNER}, {@code NODE_LOST} or
     *         {@code TIMEOUT}; it can be repeated while the client is usable.
     */
    public Market market(final String name)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return openMarket(name);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    private Market openMarket(final String name)
    {
        final long id = MarketId.of(name);
        final Market known = clientCore.ownerLocator().opened(id);
        if (null != known && !known.name().equals(name))
        {
            throw new BelayException(BelayException.Code.REFUSED, "markets '" + name + "' and '" + known.name() +
                "' have the same id " + MarketId.toHex(id) + "; rename one of them");
        }

        final Market market = null == known ? new Market(clientCore, name, id) : known;
        clientCore.blocking().openMarket(market);

        return market;
    }

    /**
     * Returns the interface for operator commands, such as promotion and hand-over.
     *
     * @return an object that sends commands to the node named by {@link #nodeName()}.
     */
    public Operator operator()
    {
        return operator;
    }

    /**
     * Stores a snapshot of the application's state as of a txid, so that a restart needs only the snapshot and the frames after
     * it. Retention keeps every frame after a market's newest snapshot. Belay does not interpret the content.
     * <p>
     * Blocks until the upload completes or the timeout expires, and delivers the outcomes of appends meanwhile. When the result
     * is {@link SnapshotResult#STORED}, the snapshot is fsynced on the market's owner and recorded in the market. The standby
     * then fetches it asynchronously.
     * <p>
     * The snapshot is sent to the market's owner if the market is {@linkplain #market open} in this client, and otherwise to the
     * node named by {@link #nodeName()}. The upload does not follow a change of owner: after {@link SnapshotResult#UNKNOWN} or
     * {@link SnapshotResult#NOT_OWNER}, store the snapshot again. A timeout, an interrupt or the loss of the node during the
     * upload results in {@code UNKNOWN}.
     * <pre>{@code
     * // The file contains the state after applying every frame up to and including lastDurableTxid.
     * SnapshotOutcome stored = client.snapshot(
     *     "BTC-USD", lastDurableTxid, Path.of("book.bin"), TimeUnit.MINUTES.toNanos(1), SnapshotProgress.NONE);
     * if (!stored.isStored())
     * {
     *     System.err.println("snapshot failed: " + stored.result() + " " + stored.text());
     * }
     * }</pre>
     * <p>
     * To recover, write the newest snapshot to a file with {@code belay restore}, load it, and start a {@code BelayReader} at
     * {@code ReadPosition.before(txid + 1)}.
     *
     * @param market    the market's name.
     * @param txid      the last frame whose effect the snapshot includes. Its outcome must have been DURABLE.
     * @param file      a regular file of any length that contains the snapshot. It must not change during the call.
     * @param timeoutNs the maximum time for the whole upload, in nanoseconds.
     * @param progress  receives the upload's progress on the calling thread; {@link SnapshotProgress#NONE} to ignore it.
     * @return the result of the upload.
     * @throws java.io.UncheckedIOException if the file cannot be read.
     * @throws IllegalArgumentException if the market's name is not valid.
     * @throws IllegalStateException if called from a handler or from {@code progress}.
     * @throws BelayException if the client is closed, the node is lost or the thread is interrupted before anything was sent.
     */
    public SnapshotOutcome snapshot(
        final String market, final long txid, final Path file, final long timeoutNs, final SnapshotProgress progress)
    {
        final boolean isOutermost = guard.enter();
        try (SnapshotBytes bytes = SnapshotBytes.of(file))
        {
            return clientCore.storeSnapshot(MarketId.of(market), txid, bytes, timeoutNs, progress);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Stores a snapshot from memory. Blocks, and otherwise behaves as
     * {@link #snapshot(String, long, Path, long, SnapshotProgress)} does.
     *
     * @param market    the market's name.
     * @param txid      the last frame whose effect the snapshot includes. Its outcome must have been DURABLE.
     * @param buffer    contains the snapshot. It must not change until the call returns, so handlers that run during the call
     *                  must not write to it. The client does not retain it.
     * @param offset    the index of the snapshot's first byte in the buffer.
     * @param length    the snapshot's length in bytes.
     * @param timeoutNs the maximum time for the whole upload, in nanoseconds.
     * @return the result of the upload.
     * @throws IndexOutOfBoundsException if the range is outside the buffer.
     * @throws IllegalArgumentException if the market's name is not valid.
     * @throws IllegalStateException if called from a handler.
     * @throws BelayException if the client is closed, the node is lost or the thread is interrupted before anything was sent.
     */
    public SnapshotOutcome snapshot(
        final String market,
        final long txid,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final long timeoutNs)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.storeSnapshot(
                MarketId.of(market), txid, SnapshotBytes.of(buffer, offset, length), timeoutNs, SnapshotProgress.NONE);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Runs one duty cycle of the client. Sends batched appends, passes the outcomes that have arrived to the
     * {@linkplain Context#outcomeHandler outcome handler}, completes the appends that have exceeded the outcome timeout, looks
     * for the owner of any market that has lost it, and resends appends if necessary.
     * <p>
     * Does not block or allocate, except during owner discovery, when opening streams takes the media driver a few milliseconds.
     * An exception from a handler propagates to the caller. The loss of a node or of the media driver does not throw here: check
     * {@link #isUsable()}.
     *
     * @return the number of outcomes and early acknowledgements delivered; 0 if the client is closed.
     * @throws IllegalStateException if called from a handler.
     */
    public int poll()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.poll();
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Announces a burst of appends, so that even the first of them waits for the next {@link #flush} or poll. Otherwise the first
     * append is sent immediately if nothing is in flight, and may need an fsync of its own. Does not block, and has no effect
     * without {@link Context#batchAppends}.
     * <pre>{@code
     * client.beginBatch();
     * for (DirectBuffer order : orders)
     * {
     *     while (Market.TRY_LATER == market.append(order, 0, order.capacity()))
     *     {
     *         client.await(1_000_000);
     *     }
     * }
     * client.flush();
     * }</pre>
     */
    public void beginBatch()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            clientCore.beginBatch();
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Sends the appends that {@link Context#batchAppends} has collected, and has no effect without that option. {@link #poll} and
     * {@link #await} also flush. {@link #close} tries once, and reports every unanswered append as UNKNOWN. Does not block or
     * wait for outcomes.
     *
     * @return false if appends remain unsent because the stream to the node is back pressured or lost. The next poll tries again,
     *         and each append still gets its outcome.
     */
    public boolean flush()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.flush();
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Polls until at least one outcome or early acknowledgement has been delivered, or the timeout expires. Between polls the
     * thread waits with the {@linkplain Context#idleStrategy idle strategy}, so a loop around this method need not occupy a CPU.
     * If the node uses a blocking idle strategy, as on machines with few CPUs, the thread by default sleeps until the node wakes
     * it.
     *
     * @param timeoutNs the maximum time to wait, in nanoseconds; the call may return slightly later. With 0 it polls once.
     * @return the number of outcomes and early acknowledgements delivered; 0 if there were none before the timeout expired, the
     *         thread was interrupted, or the client became unusable or was closed.
     * @throws IllegalStateException if called from a handler.
     */
    public int await(final long timeoutNs)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.blocking().awaitOutcomes(timeoutNs);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Returns whether the client can still be used. An unusable client never recovers: close it and connect a new one. Failures
     * are detected while polling. A usable client may still have markets without an owner.
     *
     * @return false if the client is closed, its media driver is lost, or no node has been reachable for the outcome timeout.
     */
    public boolean isUsable()
    {
        return !guard.isClosing() && clientCore.end().isOpen();
    }

    /**
     * Returns whether the client is unusable because this process was paused for longer than the media driver's client timeout
     * ({@code aeron.client.liveness.timeout}).
     *
     * @return true if the media driver disconnected the client after a pause.
     */
    public boolean wasPaused()
    {
        return clientCore.sessions().wasPaused();
    }

    /**
     * Returns the number of appends whose outcome has not been delivered yet.
     *
     * @return the number of appends in flight, including retries.
     */
    public int inFlight()
    {
        return clientCore.inFlight().count() + clientCore.outcomeDispatcher().explicitRetries().count();
    }

    /**
     * Returns the maximum number of appends in flight, across all markets of this client.
     *
     * @return the smaller of {@link Context#window} and the window that the nodes grant.
     */
    public int windowMax()
    {
        return clientCore.inFlight().limit();
    }

    /**
     * Returns the maximum length of an append, which {@code belay.frame.length.max} sets on the nodes.
     *
     * @return the length in bytes, at most 1 MiB.
     */
    public int frameLengthMax()
    {
        return clientCore.frameLengthMax();
    }

    /**
     * Returns the id that is stored with each frame of this client and used to deduplicate its retries.
     *
     * @return the {@linkplain Context#clientId configured id}, or the random id chosen when connecting.
     */
    public long clientId()
    {
        return clientCore.clientId();
    }

    /**
     * Returns the name of the node to which the client first connected. The name does not change on a failover; for the current
     * owner of a market, see {@link Market#ownerName()}.
     *
     * @return the node's name.
     */
    public String nodeName()
    {
        return nodeName;
    }

    /**
     * Returns how often the client has automatically resent an append from its
     * {@linkplain Context#resendBufferLength resend buffer}.
     *
     * @return the number of resends since connecting.
     */
    public long resentCount()
    {
        return clientCore.resentCount();
    }

    /**
     * Returns how many outcomes arrived after their append had already completed, typically as UNKNOWN after a timeout. Such
     * outcomes are not passed to the handler.
     *
     * @return the number of late outcomes since connecting.
     */
    public long lateOutcomes()
    {
        return clientCore.outcomeDispatcher().lateCount();
    }

    /**
     * Returns how many messages from nodes were skipped because they were malformed or unexpected.
     *
     * @return the number of invalid messages since connecting.
     */
    public long invalidMessages()
    {
        return clientCore.sessions().invalidMessages();
    }

    /**
     * Closes the sessions with all nodes and releases the client's resources. Does not wait for outcomes: the appends still in
     * flight are passed to the outcome handler as if they had timed out, normally as UNKNOWN. To avoid that, poll until
     * {@link #inFlight()} is 0 first. Idempotent. An unclosed client does not keep the JVM from exiting.
     * <p>
     * Any thread may call this method, for example a shutdown hook. It then ends the blocking call in progress, and waits for
     * that call to return and for an open claim to be committed or aborted.
     *
     * @throws IllegalStateException if called from a handler, in which case the client stays open; or if another thread keeps
     *         using the client for more than two seconds, in which case the client closes when that thread is done.
     */
    @Override
    public void close()
    {
        clientCore.close();
    }

    /**
     * The settings of a {@link BelayClient}. Every setting is optional, and each setter returns this context for chaining.
     * {@link BelayClient#connect} copies the settings, so a context can be reused to reconnect. Not thread-safe.
     */
    public static final class Context
    {
        private static final long OUTCOME_TIMEOUT_NS = 2_000_000_000L;
        /** Long enough to restart a node, and usually its machine. */
        private static final long RESEND_TIMEOUT_NS = 120_000_000_000L;

        String aeronDirectoryName;
        AeronStreams streams;
        String node;
        boolean isRemote;
        final Map<String, String> remoteNodes = new TreeMap<>();
        Supplier<Map<String, String>> reportedNodes = Map::of;
        LinkConfig link;
        long clientId;
        boolean isNewClient;
        boolean endsAfterLoss;
        String clientName = "client-" + ProcessHandle.current().pid();
        int window = 1024;
        int resendBufferLength;
        boolean isBatching;
        long outcomeTimeoutNs = OUTCOME_TIMEOUT_NS;
        private boolean isTimeoutExplicit;
        long connectTimeoutNs = 5_000_000_000L;
        IdleStrategy idleStrategy;
        ErrorHandler errorHandler = Loggers.debugHandler(BelayClient.class);
        OutcomeHandler outcomeHandler = (outcome) -> {};
        HeldHandler heldHandler;
        LongConsumer park = LockSupport::parkNanos;

        /**
         * Sets the directory of the Aeron media driver that the local nodes use.
         *
         * @param name the directory's path, such as {@code /dev/shm/belay}. The default is Aeron's default directory.
         * @return this context.
         */
        public Context aeronDirectoryName(final String name)
        {
            aeronDirectoryName = name;
            return this;
        }

        /**
         * Makes the client share an Aeron connection that the process already has. By default the client opens its own.
         *
         * @param existing the connection. The caller still owns it: closing the client leaves it open.
         * @return this context.
         */
        public Context streams(final AeronStreams existing)
        {
            streams = existing;
            return this;
        }

        /**
         * Selects the node to connect to first, which also receives {@link Operator} commands. This is needed only if several
         * nodes share the media driver. Appends always go to their market's owner, whichever node that is.
         *
         * @param name the node's name. The default, null, selects the only node that uses the media driver.
         * @return this context.
         */
        public Context node(final String name)
        {
            node = name;
            return this;
        }

        /**
         * Allows the client to follow a market's owner to another machine, over UDP, so that it survives the failure of its local
         * node. The client learns the addresses of the other nodes ({@code belay.node.NAME.clients}) from the local node, or from
         * {@link #remoteNode}. {@link BelayClient#connect} fails with the code {@code NO_NODE} if no address is known.
         * <p>
         * The local media driver must outlive the local node, so run it as a separate process. With this option,
         * {@link Market#claim} is limited to about 1,300 bytes; {@link Market#append} keeps its usual limit.
         *
         * @param isAllowed true to allow connections to other machines. The default is false.
         * @return this context.
         */
        public Context remote(final boolean isAllowed)
        {
            isRemote = isAllowed;
            return this;
        }

        /**
         * Adds the address of a node on another machine, and enables {@link #remote}. Use this on a machine that has no node, or
         * whose nodes do not know the address. Call it once for each node that may become an owner. If no media driver is
         * running, the client launches an embedded one.
         *
         * @param name     the node's name.
         * @param endpoint the node's {@code belay.node.NAME.clients} address as {@code host:port}, such as
         *                 {@code 10.0.0.7:20125}.
         * @return this context.
         * @throws IllegalArgumentException if the endpoint is not of the form {@code host:port}.
         */
        public Context remoteNode(final String name, final String endpoint)
        {
            if (!HostAddress.isEndpoint(endpoint))
            {
                throw new IllegalArgumentException(
                    "node '" + name + "' has an invalid address '" + endpoint + "': specify host and port, as in 10.0.0.7:20125");
            }
            remoteNodes.put(Objects.requireNonNull(name, "name"), endpoint);
            return remote(true);
        }

        /**
         * Lets a {@link #remote} client reach nodes that are added or moved while it runs. The client calls the supplier on the
         * thread that uses it, when it connects or searches for an owner, so the supplier must not block.
         *
         * @param endpoints returns the current {@code host:port} of each node by name. They replace those of
         *                  {@link #remoteNode}. An entry of another form is skipped, and reported once to the
         *                  {@link #errorHandler}. The client forgets an unreachable node that it knows only from earlier
         *                  results, unless the result is empty. By default there are none.
         * @return this context.
         */
        public Context reportedNodes(final Supplier<Map<String, String>> endpoints)
        {
            reportedNodes = Objects.requireNonNull(endpoints, "endpoints");
            return this;
        }

        /**
         * Sets the shared secret for a cluster whose links are encrypted. An embedded media driver encrypts with this secret, and
         * a driver that is already running is rejected unless it does so too. By default the secret file is named by the system
         * property {@code belay.link.secret.file} or the environment variable {@code BELAY_LINK_SECRET_FILE}.
         *
         * @param config the result of {@code LinkConfig.of(secretFile)}. It applies only to a {@link #remote} client.
         * @return this context.
         */
        public Context link(final LinkConfig config)
        {
            link = config;
            return this;
        }

        /**
         * Sets the client id, which is stored with each frame. Markets deduplicate retries by client id and client sequence, so
         * an application needs a fixed id to {@linkplain Market#retry retry} appends after it has restarted or reconnected. Each
         * concurrently running client needs its own id.
         * <p>
         * The id also fences earlier processes. Once a later client with the same id has opened a market and appended to it, the
         * earlier clients are refused in that market with {@link BelayException.Code#REPLACED}.
         * <p>
         * With a fixed id, the first append to a market returns {@link Market#TRY_LATER} until the market has a live owner,
         * because only the owner knows which sequences were used before. New sequences continue after the highest of those.
         *
         * @param id the client id. The default, 0, chooses a random id on each connect.
         * @return this context.
         */
        public Context clientId(final long id)
        {
            clientId = id;
            isNewClient = false;
            return this;
        }

        /**
         * Sets a {@linkplain #clientId client id} that no client has ever used, such as one that was just chosen at random. A
         * market accepts it even where it refuses other unknown ids with {@link RefusalCode#CLIENT_FORGOTTEN}. Pass an id to this
         * method for one connection only, and to {@link #clientId} afterwards, or a late retry could be stored twice.
         *
         * @param id the client id.
         * @return this context.
         */
        public Context newClientId(final long id)
        {
            clientId = id;
            isNewClient = true;
            return this;
        }

        /**
         * Sets a name by which operators can recognise this client at the node. The name need not be unique.
         *
         * @param name the name. The default is {@code client-} followed by the process id.
         * @return this context.
         */
        public Context clientName(final String name)
        {
            clientName = Objects.requireNonNull(name, "clientName");
            return this;
        }

        /**
         * Sets the maximum number of appends in flight, across all markets. The node may grant a smaller window
         * ({@code belay.client.window}); see {@link BelayClient#windowMax()}. The window starts at the oldest append without an
         * outcome, and {@link Market#append} returns {@link Market#TRY_LATER} while it is full.
         *
         * @param count the number of appends, a power of two. The default is 1,024.
         * @return this context.
         * @throws IllegalArgumentException if the count is not a power of two.
         */
        public Context window(final int count)
        {
            if (!BitUtil.isPowerOfTwo(count))
            {
                throw new IllegalArgumentException("window " + count + " is not a power of two");
            }
            window = count;
            return this;
        }

        /**
         * Enables automatic resending, which turns a change of owner into a pause. The client keeps a copy of each append in
         * flight. If the market's owner changes, dies or lacks a quorum, the client resends those appends in order and under
         * their original sequences, so that each is stored once. It continues until an append is durable, is refused permanently,
         * or exceeds the {@linkplain #outcomeTimeoutNs outcome timeout}, whose default this option raises to two minutes. The
         * handler sees only the final outcome. Appends sent with {@link Market#retry} are resent in the same way.
         * <p>
         * Resending is off by default, because it costs one more copy of each append, and because a delayed append may no longer
         * be wanted. Without it, the handler sees the outcome of the single attempt, and a later append can be stored although an
         * earlier one was refused.
         *
         * @param length the buffer's size in bytes, allocated on the heap; 0, the default, disables resending. Allow for the
         *               total length of the appends in flight. While the buffer is full, appends return {@link Market#TRY_LATER},
         *               and a frame that is longer than the whole buffer is rejected with an exception.
         * @return this context.
         * @throws IllegalArgumentException if the length is negative.
         */
        public Context resendBufferLength(final int length)
        {
            if (length < 0)
            {
                throw new IllegalArgumentException("resend buffer length " + length + " is negative");
            }
            resendBufferLength = length;
            outcomeTimeoutNs = isTimeoutExplicit ? outcomeTimeoutNs : 0 == length ? OUTCOME_TIMEOUT_NS : RESEND_TIMEOUT_NS;
            return this;
        }

        /**
         * Sets how long an append may remain without an outcome, including any automatic resends, before it completes as UNKNOWN.
         * It completes as REFUSED instead if every attempt is known to have been refused. The same timeout limits how long a
         * market may have no reachable owner before its appends throw a {@link BelayException}.
         *
         * @param timeoutNs the timeout in nanoseconds. The default is 2 seconds, or 2 minutes with a
         *                  {@linkplain #resendBufferLength resend buffer}, which is long enough to restart a node or a machine.
         * @return this context.
         * @throws IllegalArgumentException if the timeout is not positive.
         */
        public Context outcomeTimeoutNs(final long timeoutNs)
        {
            outcomeTimeoutNs = requirePositive("outcomeTimeoutNs", timeoutNs);
            isTimeoutExplicit = true;
            return this;
        }

        /**
         * Sets how long {@link BelayClient#connect} and {@link BelayClient#market} wait for the media driver and the nodes. The
         * time to start the Aeron client, or an embedded media driver, is not counted. The first connect in a process takes about
         * half a second of CPU time, so raise the timeout if dozens of processes start together on few CPUs.
         *
         * @param timeoutNs the timeout in nanoseconds. The default is 5 seconds.
         * @return this context.
         * @throws IllegalArgumentException if the timeout is not positive.
         */
        public Context connectTimeoutNs(final long timeoutNs)
        {
            connectTimeoutNs = requirePositive("connectTimeoutNs", timeoutNs);
            return this;
        }

        /**
         * Sets how blocking calls wait between polls. By default the thread yields for about as long as an outcome normally
         * takes, and then parks for up to a millisecond at a time. If the node uses a blocking idle strategy, the default is to
         * sleep until the node wakes the thread.
         *
         * @param strategy the idle strategy, which must not be shared with other threads.
         * @return this context.
         */
        public Context idleStrategy(final IdleStrategy strategy)
        {
            idleStrategy = Objects.requireNonNull(strategy, "idleStrategy");
            return this;
        }

        /**
         * Sets the handler for errors that cannot be thrown to a caller: transport errors, and exceptions that the outcome
         * handler throws during {@link BelayClient#close}. By default such errors are logged at DEBUG.
         *
         * @param handler the error handler. It may be called on any thread.
         * @return this context.
         */
        public Context errorHandler(final ErrorHandler handler)
        {
            errorHandler = Objects.requireNonNull(handler, "errorHandler");
            return this;
        }

        /**
         * Sets the handler that receives the outcome of each append, claim and retry. By default outcomes are discarded, so every
         * application that does not rely on {@link Market#appendAndAwait} alone needs a handler.
         *
         * @param handler the outcome handler, which runs on the polling thread.
         * @return this context.
         */
        public Context outcomeHandler(final OutcomeHandler handler)
        {
            outcomeHandler = Objects.requireNonNull(handler, "outcomeHandler");
            return this;
        }

        /**
         * Requests an early acknowledgement for each append: notice that both nodes have received it, before they have fsynced
         * it. This is not a durability guarantee; see {@link HeldHandler}. It is off by default, because it costs additional
         * messages between the nodes for the markets that this client uses. {@link BelayClient#poll} and
         * {@link BelayClient#await} count early acknowledgements in their result, as they do outcomes.
         *
         * @param handler receives the early acknowledgements on the polling thread.
         * @return this context.
         */
        public Context heldHandler(final HeldHandler handler)
        {
            heldHandler = Objects.requireNonNull(handler, "heldHandler");
            return this;
        }

        /**
         * Ends the client when a market's owner lacks an append that was acknowledged to this client, as after a restore from a
         * backup. Nothing is then appended after the gap, and calls throw {@link BelayException} with {@code NODE_LOST}. This is
         * for applications that can append the lost frames again over a new connection. The client also ends if the market has
         * forgotten its id, because the owner then cannot tell, or lacks an append of an earlier process that this client has
         * continued after. By default, the client continues with the new owner.
         *
         * @param ends whether to end the client.
         * @return this context.
         */
        public Context endAfterLoss(final boolean ends)
        {
            endsAfterLoss = ends;
            return this;
        }

        /**
         * Sends appends in batches, which raises throughput. An append made while others are in flight is sent by the next
         * {@link BelayClient#poll}, {@link BelayClient#await} or {@link BelayClient#flush}, or when its batch is full. There is
         * no timer, so call one of these after each burst. An append counts as in flight until its outcome has been polled, so an
         * application that rarely polls must flush. An append with nothing in flight is sent immediately, unless
         * {@link BelayClient#beginBatch} was called. Claims and retries are never batched.
         * <p>
         * A batch is not a transaction: every append has its own sequence, txid, timestamp and outcome. A node that does not
         * support batches is sent single appends. Nodes may store batches in a journal format that earlier versions cannot open,
         * so upgrade the readers on the nodes' machines first, and take this into account if you may need to downgrade.
         *
         * @param isEnabled true to batch. By default every append is sent immediately.
         * @return this context.
         */
        public Context batchAppends(final boolean isEnabled)
        {
            isBatching = isEnabled;

            return this;
        }

        Context copy()
        {
            final Context copy = new Context()
                .aeronDirectoryName(aeronDirectoryName)
                .streams(streams)
                .node(node)
                .remote(isRemote)
                .link(link)
                .clientId(0 == clientId ? randomId() : clientId)
                .clientName(clientName)
                .window(window)
                .resendBufferLength(resendBufferLength)
                .batchAppends(isBatching)
                .outcomeTimeoutNs(outcomeTimeoutNs)
                .connectTimeoutNs(connectTimeoutNs)
                .idleStrategy(null == idleStrategy ? Backoffs.yieldLong() : idleStrategy)
                .errorHandler(errorHandler);

            copy.isNewClient = isNewClient || 0 == clientId;
            copy.endsAfterLoss = endsAfterLoss;
            copy.park = park;
            copy.heldHandler = heldHandler;
            copy.remoteNodes.putAll(remoteNodes);
            copy.reportedNodes = reportedNodes;

            return copy.outcomeHandler(outcomeHandler);
        }

        /**
         * Returns a random id. It must not be derived from the time, since two processes with the same id count as one client.
         */
        private static long randomId()
        {
            return 1 + (new SecureRandom().nextLong() >>> 2);
        }

        private static long requirePositive(final String name, final long value)
        {
            if (value <= 0)
            {
                throw new IllegalArgumentException(name + " " + value + " is not positive");
            }
            return value;
        }
    }
}
