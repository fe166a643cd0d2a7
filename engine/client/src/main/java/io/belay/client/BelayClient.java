package io.belay.client;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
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

/**
 * What a trading process embeds: appends events to the node on its machine and hears when they are on W disks.
 * <p>
 * Not thread-safe: threads may use a client and its markets in turn, but a call that overlaps another thread's throws
 * {@link IllegalStateException}. Any thread may {@link #close} it. An interrupt ends the current blocking call, leaves the
 * interrupt flag set, and does not affect later calls. Each append that was sent ends with exactly one {@link Outcome}.
 * <p>
 * The client follows the owner of each market among the nodes of its machine, also when its node is started again; with
 * {@link Context#remote} to other machines, too.
 * Meanwhile appends are answered {@link Market#TRY_LATER}, and what was in flight becomes UNKNOWN, or is sent again where
 * {@link Context#resendBufferLength} allows it. When no node has taken a market's appends for the outcome timeout, or its
 * owner is on another machine, they throw {@link BelayException} until one does. When the media driver is lost, or no node
 * is there any more, all calls do: close this client and connect a new one.
 */
public final class BelayClient implements AutoCloseable
{
    private final Appends appends;
    private final Operator operator;
    private final String nodeName;
    private final CallGuard guard;
    private final Map<Long, Market> markets = new HashMap<>();

    private BelayClient(final Appends appends, final String nodeName, final BelayDriver driver)
    {
        appends.ownDriver(driver);
        guard = appends.guard();
        this.appends = appends;
        this.nodeName = nodeName;
        operator = new Operator(appends);
    }

    /**
     * Connects to a node through shared memory. Blocks up to the connect timeout.
     *
     * @param context of the client.
     * @return the client; the caller closes it.
     * @throws BelayException with NO_DRIVER, NO_NODE, SEVERAL_NODES, REFUSED, TIMEOUT or INTERRUPTED.
     */
    public static BelayClient connect(final Context context)
    {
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
            // An interrupt makes many steps fail, each with a misleading reason of its own.
            throw Interrupts.isPending() ? BelayException.interrupted("the client is not connected", ex) : ex;
        }
    }

    private static BelayClient create(final Context context)
    {
        final Context own = context.copy();
        final long startNs = System.nanoTime();
        if (own.isRemote)
        {
            final BelayDriver driver = null != own.streams ? null : driverOf(own);
            try
            {
                return connectAnywhere(own, driver, null == context.idleStrategy, startNs);
            }
            catch (final RuntimeException ex)
            {
                CloseHelper.quietClose(driver);
                throw ex;
            }
        }

        final NodeSearch search = new NodeSearch(
            own.aeronDirectoryName, own.streams, own.node, own.connectTimeoutNs, own.errorHandler);
        DriverNodes nodes = null;
        try
        {
            nodes = DriverNodes.connect(search);
            own.idleStrategy = null == context.idleStrategy ? nodes.idleStrategy(own.idleStrategy) : own.idleStrategy;
            final ResponseSource source = new ResponseSource();
            final NodeConnection connection =
                nodes.reach(search, own.connectTimeoutNs - (System.nanoTime() - startNs), source);

            return open(own, SystemNanoClock.INSTANCE, nodes, connection, source,
                own.connectTimeoutNs - (System.nanoTime() - startNs));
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

    /** One of its own where none runs. */
    private static BelayDriver driverOf(final Context context)
    {
        try
        {
            // Without addresses the nodes are learnt from a driver that runs.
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

    /** To the node of this machine when there is one, and else to one of another machine. */
    private static BelayClient connectAnywhere(
        final Context own, final BelayDriver driver, final boolean isToWaitAsNodesDo, final long startNs)
    {
        final Appends appends;
        final ReachableNodes nodes;
        try
        {
            final DriverNodes local = DriverNodes.connect(
                new NodeSearch(own.aeronDirectoryName, own.streams, own.node, own.connectTimeoutNs, own.errorHandler));
            own.idleStrategy = isToWaitAsNodesDo ? local.idleStrategy(own.idleStrategy) : own.idleStrategy;
            nodes = new ReachableNodes(local, own.remoteNodes);
            appends = new Appends(own, SystemNanoClock.INSTANCE, nodes);
        }
        catch (final NodeNotFoundException ex)
        {
            throw notFound(ex);
        }

        try
        {
            final String nodeName = appends.openAny(own.connectTimeoutNs - (System.nanoTime() - startNs)).nodeName();
            if (nodes.remoteInWords().isEmpty())
            {
                throw new BelayException(BelayException.Code.NO_NODE, "this client shall reach other machines, but node '" +
                    nodeName + "' knows none that listens: set belay.node.NAME.clients=HOST:PORT at all nodes, or name one " +
                    "to this client");
            }

            return new BelayClient(appends, nodeName, driver);
        }
        catch (final RuntimeException ex)
        {
            appends.close();
            throw ex;
        }
    }

    /** Closes all that it was given when the node does not take the client. */
    static BelayClient open(
        final Context context,
        final NanoClock clock,
        final Nodes nodes,
        final NodeConnection connection,
        final ResponseSource source,
        final long timeoutNs)
    {
        final Appends appends = new Appends(context, clock, nodes);
        final String nodeName = connection.node().nodeName();
        try
        {
            final Session home = new Session(connection, source, appends, clock, context.idleStrategy);
            final RefusalCode code = appends.open(home, timeoutNs);
            if (RefusalCode.NONE != code)
            {
                throw new BelayException(BelayException.Code.REFUSED,
                    "node '" + nodeName + "' refuses this client: " + code + "; look at 'belay status'");
            }
        }
        catch (final RuntimeException ex)
        {
            appends.close();
            throw ex;
        }

        return new BelayClient(appends, nodeName, null);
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
     * Opens a market to append to. Blocks until its owner is found, up to the connect timeout; for one that is open it does
     * not.
     *
     * @param name of the market.
     * @return the market; the same one for the same name.
     * @throws IllegalArgumentException when no market can have that name.
     * @throws BelayException           with UNKNOWN_MARKET, NOT_OWNER, REFUSED, TIMEOUT, INTERRUPTED, or because the client is
     *                                  closed or its node is gone.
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
        final Market known = markets.get(id);
        if (null != known && !known.name().equals(name))
        {
            throw new BelayException(BelayException.Code.REFUSED, "markets '" + name + "' and '" + known.name() +
                "' have the same id " + MarketId.toHex(id) + "; rename one of them");
        }

        final Market market = null == known ? new Market(appends, name, id) : known;
        appends.blocking().openMarket(market);
        markets.put(id, market);

        return market;
    }

    /**
     * @return what an operator may ask of the node that this client was told to connect to.
     */
    public Operator operator()
    {
        return operator;
    }

    /**
     * Stores the state that this process has after a frame, so that a restart needs only this and the frames behind it.
     * It is on the disk of the market's owner, and the market knows of it, when this returns {@link
     * SnapshotResult#STORED}; the standby fetches it from there. Outcomes of appends are handed over meanwhile. Blocks.
     *
     * @param market    by name; this client's node owns it.
     * @param txid      last one whose effect is in the snapshot; its outcome was DURABLE.
     * @param file      that holds the snapshot, and is not changed meanwhile. It may be of any length.
     * @param timeoutNs to wait for the end.
     * @param progress  told how far it is.
     * @return how it ended.
     * @throws java.io.UncheckedIOException when the file cannot be read.
     * @throws BelayException               when the client is closed or its node is gone before anything was sent.
     */
    public SnapshotOutcome snapshot(
        final String market, final long txid, final Path file, final long timeoutNs, final SnapshotProgress progress)
    {
        final boolean isOutermost = guard.enter();
        try (SnapshotBytes bytes = SnapshotBytes.of(file))
        {
            return appends.store(MarketId.of(market), txid, bytes, timeoutNs, progress);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Stores a snapshot that is in memory, as {@link #snapshot(String, long, Path, long, SnapshotProgress)} does.
     *
     * @param market    by name; this client's node owns it.
     * @param txid      last one whose effect is in the snapshot; its outcome was DURABLE.
     * @param buffer    that holds the snapshot.
     * @param offset    where it begins.
     * @param length    of the snapshot in bytes.
     * @param timeoutNs to wait for the end.
     * @return how it ended.
     * @throws BelayException when the client is closed or its node is gone before anything was sent.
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
            return appends.store(
                MarketId.of(market), txid, SnapshotBytes.of(buffer, offset, length), timeoutNs, SnapshotProgress.NONE);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Takes the outcomes that have arrived and hands each to the outcome handler; then ends as UNKNOWN what has waited
     * for longer than the outcome timeout. Allocates nothing and does not block, but while an owner is looked for: then
     * it opens streams, which takes the media driver some milliseconds.
     *
     * @return how many outcomes were handed over; 0 when the client is closed.
     */
    public int poll()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return appends.poll();
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Announces a burst of appends, so that its first append also waits for the next {@link #flush} or poll. Otherwise it
     * is sent immediately if nothing is in flight, and may take an fsync of its own. Has no effect without
     * {@link Context#batchAppends}.
     */
    public void beginBatch()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            appends.beginBatch();
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Sends the appends that {@link Context#batchAppends} has collected. {@link #poll} and {@link #await} do this too.
     * {@link #close} tries once, and reports every unanswered append as UNKNOWN. Does not block or wait for outcomes.
     *
     * @return false if appends remain unsent because the node's stream is full or lost. The next poll tries again, and each
     *     append still gets its outcome.
     */
    public boolean flush()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return appends.flush();
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Takes outcomes as {@link #poll} does, and waits for the first one: so a trading loop need not burn a core. Where the node
     * sleeps as well, as on machines with capped processor time, this thread blocks until the node has answered.
     *
     * @param timeoutNs to wait at the most; the thread may come back a moment later.
     * @return how many outcomes were handed over; 0 when the time is up, the thread is interrupted or the client is closed.
     */
    public int await(final long timeoutNs)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return appends.blocking().outcomes(timeoutNs);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * @return false once the client is closed, its media driver is lost, or no node was there for the outcome timeout.
     */
    public boolean isUsable()
    {
        return !guard.isClosing() && appends.end().isOpen();
    }

    /**
     * @return whether the client is unusable because this process was paused for longer than the media driver's client timeout.
     */
    public boolean wasPaused()
    {
        return appends.sessions().wasPaused();
    }

    /**
     * @return how many appends await their outcome, those that were sent again included.
     */
    public int inFlight()
    {
        return appends.inFlight().count() + appends.outcomes().retries().count();
    }

    /**
     * @return how many appends may await their outcome: the lesser of what was asked for and what the node grants.
     */
    public int windowMax()
    {
        return appends.inFlight().limit();
    }

    /**
     * @return longest frame that the node takes, in bytes.
     */
    public int frameLengthMax()
    {
        return appends.frameLengthMax();
    }

    /**
     * @return id that each frame of this client carries.
     */
    public long clientId()
    {
        return appends.clientId();
    }

    /**
     * @return name of the node.
     */
    public String nodeName()
    {
        return nodeName;
    }

    /**
     * @return how often the client has sent an append again by itself; see {@link Context#resendBufferLength}.
     */
    public long resentCount()
    {
        return appends.resentCount();
    }

    /**
     * @return how many outcomes came after their append had ended UNKNOWN; they are not handed over.
     */
    public long lateOutcomes()
    {
        return appends.outcomes().lateCount();
    }

    /**
     * @return how many messages of the node made no sense and were passed over.
     */
    public long invalidMessages()
    {
        return appends.sessions().invalidMessages();
    }

    /**
     * Takes leave of the node. Whatever has no outcome by now becomes UNKNOWN and is handed over: await what matters
     * before. Idempotent; must not be called by an outcome handler. A process ends also when this was forgotten.
     * <p>
     * Called by another thread, such as a shutdown hook, it ends the blocking call in progress and waits for it to return, and
     * for an open claim to be committed or aborted.
     *
     * @throws IllegalStateException if that takes more than two seconds. The client then closes when the other thread is done.
     */
    @Override
    public void close()
    {
        appends.close();
    }

    /** What a client is made of. Each setter answers this context; a connect takes a copy. */
    public static final class Context
    {
        private static final long OUTCOME_TIMEOUT_NS = 2_000_000_000L;
        /** A node is started again within that time, mostly also its machine. */
        private static final long RESEND_TIMEOUT_NS = 120_000_000_000L;

        String aeronDirectoryName;
        AeronStreams streams;
        String node;
        boolean isRemote;
        final Map<String, String> remoteNodes = new TreeMap<>();
        LinkConfig link;
        long clientId;
        boolean isNewClient;
        String clientName = "client-" + ProcessHandle.current().pid();
        int window = 1024;
        int resendBufferLength;
        boolean isBatching;
        long outcomeTimeoutNs = OUTCOME_TIMEOUT_NS;
        private boolean isTimeoutChosen;
        long connectTimeoutNs = 5_000_000_000L;
        IdleStrategy idleStrategy;
        ErrorHandler errorHandler = (error) -> {};
        OutcomeHandler outcomeHandler = (outcome) -> {};
        HeldHandler heldHandler;
        LongConsumer park = LockSupport::parkNanos;

        /**
         * @param name of the directory of the media driver which the node uses; Aeron's default when it is not set.
         * @return this.
         */
        public Context aeronDirectoryName(final String name)
        {
            aeronDirectoryName = name;
            return this;
        }

        /**
         * @param existing streams of an Aeron client which the process has already; they stay open when the client
         *                 closes.
         * @return this.
         */
        public Context streams(final AeronStreams existing)
        {
            streams = existing;
            return this;
        }

        /**
         * @param name of the node; needed only when several use the media driver.
         * @return this.
         */
        public Context node(final String name)
        {
            node = name;
            return this;
        }

        /**
         * Lets the client go to nodes of other machines when a market's owner is there: so it survives the node of its own
         * machine, which tells it where they are ({@code belay.node.NAME.clients}). The media driver of this machine must live
         * on, in a process of its own. Frames that are claimed then have at most some 1,300 bytes.
         *
         * @param isAllowed whether it may; by default it may not.
         * @return this.
         */
        public Context remote(final boolean isAllowed)
        {
            isRemote = isAllowed;
            return this;
        }

        /**
         * Says where a node of another machine is, for a machine whose nodes do not tell it, or that has none; allows the client
         * to go there. May be called for several. Where no media driver runs, the client has its own.
         *
         * @param name     of the node.
         * @param endpoint host and port where it hears clients of other machines: its {@code belay.node.NAME.clients}.
         * @return this.
         */
        public Context remoteNode(final String name, final String endpoint)
        {
            if (!HostAddress.isEndpoint(endpoint))
            {
                throw new IllegalArgumentException(
                    "node '" + name + "' cannot be at '" + endpoint + "': name its host and port, as in 10.0.0.7:20125");
            }
            remoteNodes.put(Objects.requireNonNull(name, "name"), endpoint);
            return remote(true);
        }

        /**
         * Names the cluster's secret, where its links are sealed. The client's own media driver seals with it, and one that runs
         * already is refused unless it does. By default as the system property {@code belay.link.secret.file} says, or the
         * variable {@code BELAY_LINK_SECRET_FILE}.
         *
         * @param config as {@code LinkConfig.of(secretFile)}; counts for a {@link #remote} client only.
         * @return this.
         */
        public Context link(final LinkConfig config)
        {
            link = config;
            return this;
        }

        /**
         * @param id that each frame of this client carries; 0, the default, for a random one. Of several processes with
         *           one id, the last one that has opened a market and appended to it goes on there; earlier ones are
         *           refused from then on, {@link BelayException.Code#REPLACED}. With an id of its own a process can append for
         *           the first time once its market is live: only then is it known which sequences an earlier one has used.
         * @return this.
         */
        public Context clientId(final long id)
        {
            clientId = id;
            return this;
        }

        /**
         * @param name for people who look at the node.
         * @return this.
         */
        public Context clientName(final String name)
        {
            clientName = Objects.requireNonNull(name, "clientName");
            return this;
        }

        /**
         * @param count of appends that may await their outcome, a power of two; the node may grant fewer.
         * @return this.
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
         * Has the client send an append again, under the same sequence, until it is durable or refused for good: when
         * the market's owner changes, is lost or has no quorum, the caller sees a pause, of two minutes at the most
         * ({@link #outcomeTimeoutNs}). The same holds for what is sent by {@link Market#retry}. For that it keeps a copy of
         * what is in flight. By default it does not, since that copies each append once more, and since an append
         * that must wait may be one that its sender no longer wants: then outcomes tell of each attempt.
         *
         * @param length of the buffer for the copies in bytes, at least the longest frame; 0 for none.
         * @return this.
         */
        public Context resendBufferLength(final int length)
        {
            if (length < 0)
            {
                throw new IllegalArgumentException("a resend buffer of " + length + " bytes cannot be");
            }
            resendBufferLength = length;
            outcomeTimeoutNs = isTimeoutChosen ? outcomeTimeoutNs : 0 == length ? OUTCOME_TIMEOUT_NS : RESEND_TIMEOUT_NS;
            return this;
        }

        /**
         * @param timeoutNs after which an append without an outcome is UNKNOWN, whether it was sent once or again, and
         *                  a market without an owner is an error. By default that is 2 s, and 2 minutes with
         *                  {@link #resendBufferLength}: the time in which a node or a machine is started again.
         * @return this.
         */
        public Context outcomeTimeoutNs(final long timeoutNs)
        {
            outcomeTimeoutNs = requirePositive("outcomeTimeoutNs", timeoutNs);
            isTimeoutChosen = true;
            return this;
        }

        /**
         * @param timeoutNs to find the node and be admitted; and for a market's answer. The first connect of a process takes
         *                  half a second of processor time: where dozens start at once on few cores, that is more than the
         *                  default of 5 s.
         * @return this.
         */
        public Context connectTimeoutNs(final long timeoutNs)
        {
            connectTimeoutNs = requirePositive("connectTimeoutNs", timeoutNs);
            return this;
        }

        /**
         * @param strategy of the blocking calls while they wait, for this client's thread alone. By default they yield for
         *                 as long as an outcome takes, and then park for up to a millisecond.
         * @return this.
         */
        public Context idleStrategy(final IdleStrategy strategy)
        {
            idleStrategy = Objects.requireNonNull(strategy, "idleStrategy");
            return this;
        }

        /**
         * @param handler of errors of the transport, on any thread, and of what an outcome handler throws during close.
         * @return this.
         */
        public Context errorHandler(final ErrorHandler handler)
        {
            errorHandler = Objects.requireNonNull(handler, "errorHandler");
            return this;
        }

        /**
         * @param handler that is told how each append ended.
         * @return this.
         */
        public Context outcomeHandler(final OutcomeHandler handler)
        {
            outcomeHandler = Objects.requireNonNull(handler, "outcomeHandler");
            return this;
        }

        /**
         * Asks for an early word on each append. That costs the nodes some messages more, in the markets that this client uses.
         * {@link BelayClient#poll} and {@link BelayClient#await} count these words as they do outcomes.
         *
         * @param handler that is told when both machines hold an append, before it is on their disks.
         * @return this.
         */
        public Context heldHandler(final HeldHandler handler)
        {
            heldHandler = Objects.requireNonNull(handler, "heldHandler");
            return this;
        }

        /**
         * Sends appends in batches, which raises throughput. An append made while others are in flight is sent by the next
         * {@link BelayClient#poll}, {@link BelayClient#await} or {@link BelayClient#flush}, or when its batch is full. There is
         * no timer, so call one of these after each burst. An append with nothing in flight is sent immediately, as are claims
         * and retries.
         * <p>
         * A batch is not a transaction: every append has its own sequence, txid, timestamp and outcome. A node that does not
         * support batches is sent single appends. Nodes may store batches in a journal format that earlier readers cannot open,
         * so upgrade the readers on the nodes' machines first.
         *
         * @param isEnabled whether to batch; by default every append is sent immediately.
         * @return this.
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
            copy.park = park;
            copy.heldHandler = heldHandler;
            copy.remoteNodes.putAll(remoteNodes);

            return copy.outcomeHandler(outcomeHandler);
        }

        /** Two processes with one id would be taken for one client, so it must not come from the time of day. */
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
