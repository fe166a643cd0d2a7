package io.belay.fanout;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.support.thread.CallGuard;
import io.belay.support.thread.Interrupts;
import io.belay.wake.Sleeper;
import io.belay.wire.LibraryVersions;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

/**
 * Follows markets: each frame comes once, in the order of its market, as soon as it is committed. A reader is no burden to the
 * node, which waits for none: it may be slow, stop for an hour, or be killed. What it has missed is read from the node's
 * files. When its node dies it goes on at another one of the same machine, and waits until there is one.
 * <p>
 * It reads a node of its own machine, or what a server sends that runs beside one elsewhere ({@link Context#from}).
 * <p>
 * Not thread-safe: threads may use a reader in turn, but a call that overlaps another thread's throws
 * {@link IllegalStateException}. Any thread, and a handler, may {@link #close} it. An interrupt ends the current call, leaves the
 * interrupt flag set, and does not affect later calls.
 */
public final class BelayReader implements AutoCloseable
{
    private static final int HLC_COUNTER_BITS = 16;

    private final FrameSource source;
    private final AtomicLong jumpCount;
    private final ReaderDirectory directory;
    private final BelayDriver driver;
    private final CallGuard guard = new CallGuard("BelayReader", this::release);
    private final ClosableHandler closable = new ClosableHandler(guard);
    private boolean isCloseReported;

    private BelayReader(
        final FrameSource source, final AtomicLong jumpCount, final ReaderDirectory directory, final BelayDriver driver)
    {
        this.source = source;
        this.jumpCount = jumpCount;
        this.directory = directory;
        this.driver = driver;
    }

    /**
     * Connects to a node of this machine, or to a server on another one.
     *
     * @param context of which a copy is taken.
     * @return a reader that stands where the context says.
     * @throws ReaderException when there is no such node or server, or no such market, or the thread is interrupted.
     */
    public static BelayReader connect(final Context context)
    {
        return interruptibly(() -> create(context));
    }

    /** An interrupt makes many steps fail, each with a misleading reason of its own. */
    private static <T> T interruptibly(final Supplier<T> call)
    {
        if (Interrupts.isPending())
        {
            throw ReaderException.interrupted(null);
        }

        try
        {
            return LibraryVersions.checkDuring(call);
        }
        catch (final RuntimeException ex)
        {
            throw Interrupts.isPending() ? ReaderException.interrupted(ex) : ex;
        }
    }

    private static BelayReader create(final Context context)
    {
        if (null != context.journal && WhenGone.STOP != context.whenGone)
        {
            throw new IllegalArgumentException("a reader's own journal has no gap and one history, so that reader cannot jump: " +
                "leave out journal or whenGone");
        }

        final AtomicLong jumpCount = new AtomicLong();
        final Context copy = new Context(context).jumpHandler(context.jumpHandler.andThen((jump) -> jumpCount.incrementAndGet()));
        final BelayDriver driver = null == copy.server ? null : driverOf(copy);
        ReaderDirectory directory = null;
        try
        {
            directory = null == copy.journal ? null : ReaderDirectory.open(copy.journal);

            return new BelayReader(
                null == directory ? open(copy) : directory.follow(copy, BelayReader::open), jumpCount, directory, driver);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(directory, driver);
            throw ex;
        }
    }

    /**
     * Looks where readers can begin, for who keeps their positions and wants to move them. Of the journal's sealed files it reads
     * only those in which a market passes the time.
     *
     * @param context of which driver, node and markets count: a node of this machine.
     * @param time    that is looked for, to the millisecond; null for none.
     * @return what the node keeps of each market.
     * @throws ReaderException when there is no such node, or no such market.
     */
    public static Map<String, MarketExtent> extents(final Context context, final Instant time)
    {
        if (null != context.server)
        {
            throw new IllegalArgumentException("a server does not say what its node keeps: ask on the machine of a node");
        }

        final long ms = null == time ? 0 : Math.max(0, Math.min(time.toEpochMilli(), Long.MAX_VALUE >> HLC_COUNTER_BITS));

        return interruptibly(() -> ExtentSearch.of(context, ms << HLC_COUNTER_BITS));
    }

    /** One of its own where none runs. */
    private static BelayDriver driverOf(final Context context)
    {
        try
        {
            final BelayDriver driver = BelayDriver.launchWhereNoneRuns(context.aeronDirectoryName, context.link);
            context.aeronDirectoryName = null == driver ? context.aeronDirectoryName : driver.aeronDirectoryName();

            return driver;
        }
        catch (final DriverRefusedException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE, ex.getMessage(), ex);
        }
    }

    private static FrameSource open(final Context context)
    {
        return WhenGone.STOP == context.whenGone ? openKept(context) : new JumpingFrames(context, BelayReader::openKept);
    }

    private static FrameSource openKept(final Context context)
    {
        return null == context.archive ? openNode(context) : new ArchivedFrames(context, BelayReader::openNode);
    }

    private static FrameSource openNode(final Context context)
    {
        return null == context.server ? new LocalFrames(context, null) : RemoteLink.open(context);
    }

    /**
     * Hands over the next frames that are committed. Never waits.
     *
     * @param handler of the frames.
     * @param limit   how many at the most.
     * @return how many were handed over.
     * @throws ReaderException when the reader cannot go on; nothing is left out in silence.
     */
    public int poll(final FrameHandler handler, final int limit)
    {
        return await(handler, limit, 0);
    }

    private int pollOnce(final FrameHandler handler, final int limit)
    {
        final int count = source.poll(closable.around(handler), limit);
        if (null != directory)
        {
            directory.doHousekeeping();
        }

        return count;
    }

    /**
     * Hands over frames as {@link #poll} does, and waits for the first one.
     *
     * @param handler   of the frames.
     * @param limit     how many at the most.
     * @param timeoutNs to wait at the most; the thread may come back a moment later.
     * @return how many were handed over; 0 when the time is up, the thread is interrupted, or the reader is closed meanwhile.
     */
    public int await(final FrameHandler handler, final int limit, final long timeoutNs)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            if (guard.isClosing())
            {
                return reportClose();
            }

            if (!isOutermost)
            {
                throw new IllegalStateException("a handler must not poll its own reader");
            }

            return timeoutNs > 0 ? awaitFrames(handler, limit, timeoutNs) : pollOnce(handler, limit);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /** Another thread may close the reader between a loop's {@link #isOpen} and its poll, so the first such poll returns 0. */
    private int reportClose()
    {
        if (isCloseReported || !guard.isClosedByAnotherThread())
        {
            throw new IllegalStateException("the reader is closed");
        }

        isCloseReported = true;

        return 0;
    }

    private int awaitFrames(final FrameHandler handler, final int limit, final long timeoutNs)
    {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        int count = pollOnce(handler, limit);
        long leftNs = deadlineNs - System.nanoTime();
        while (0 == count && leftNs > 0 && !Interrupts.isPending() && !guard.isClosing())
        {
            source.idle(leftNs);
            count = pollOnce(handler, limit);
            leftNs = deadlineNs - System.nanoTime();
        }

        source.reset();

        return count;
    }

    /**
     * How far the reader has come: whoever keeps this beside what the frames have changed goes on behind them.
     *
     * @return the last frame of each market that was handed over.
     */
    public Map<String, ReadPosition> positions()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return source.positions();
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Keeps beside the reader's own journal how far it has come, when it has one: the next one hands over what comes behind.
     *
     * @throws ReaderException when that cannot be written; what was kept before is still there.
     */
    public void store()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            if (null != directory)
            {
                directory.store(source.positions());
            }
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * @return name of the node that is read; empty while there is none.
     */
    public String nodeName()
    {
        return guard.isClosing() ? "" : source.nodeName();
    }

    /**
     * @return false once the reader is closed. While there is no node it waits for one.
     */
    public boolean isOpen()
    {
        return !guard.isClosing();
    }

    /**
     * @return how often the reader went on at another node or server, or at one that had begun anew.
     */
    public long reconnectCount()
    {
        return source.reconnectCount();
    }

    /**
     * @return how often a market has jumped, as {@link Context#whenGone} allows; also while the reader connected.
     */
    public long jumpCount()
    {
        return jumpCount.get();
    }

    /**
     * Closes the reader; no frame is delivered afterwards. Idempotent. Called by a handler, it takes effect when the handler
     * returns. Called by another thread, such as a shutdown hook, it ends that thread's {@link #await} and waits for it.
     *
     * @throws IllegalStateException if that thread's handler does not return within two seconds. The reader closes when it does.
     */
    @Override
    public void close()
    {
        guard.close();
    }

    private void release()
    {
        CloseHelper.quietCloseAll(source, directory, driver);
    }

    /** What a reader is made of. Each setter answers this context; a connect takes a copy. */
    public static final class Context
    {
        String aeronDirectoryName;
        String node;
        String server;
        LinkConfig link;
        String name = "";
        boolean isLiveOnly;
        /** Control entries come, too, and the last entry of each market once more. */
        boolean isWhole;
        boolean isPolled;
        /** Of an {@link AgentReader}. */
        Sleeper sleeper;
        Archive archive;
        Function<String, ReadPosition> shownPositions;
        Path journal;
        WhenGone whenGone = WhenGone.STOP;
        Consumer<Jump> jumpHandler = (jump) -> { };
        /** Markets that have jumped. */
        final Set<String> jumped = new HashSet<>();
        List<String> markets = List.of();
        Map<String, ReadPosition> positions = Map.of();

        /** All markets of the node, from the first frame that there is. */
        public Context()
        {
        }

        Context(final Context other)
        {
            aeronDirectoryName = other.aeronDirectoryName;
            node = other.node;
            server = other.server;
            link = other.link;
            name = other.name;
            isLiveOnly = other.isLiveOnly;
            isWhole = other.isWhole;
            isPolled = other.isPolled;
            archive = other.archive;
            shownPositions = other.shownPositions;
            journal = other.journal;
            whenGone = other.whenGone;
            jumpHandler = other.jumpHandler;
            jumped.addAll(other.jumped);
            markets = other.markets;
            positions = other.positions;
        }

        /**
         * @param name of the directory of the media driver which the node uses; Aeron's default when it is not set. Whoever reads
         *             a server needs none: where none runs, the reader has its own.
         * @return this.
         */
        public Context aeronDirectoryName(final String name)
        {
            aeronDirectoryName = name;
            return this;
        }

        /**
         * @param name of the node; else the reader chooses the one that owns most of the markets.
         * @return this.
         */
        public Context node(final String name)
        {
            node = name;
            return this;
        }

        /**
         * Reads from another machine, where {@code belay serve} runs beside a node.
         *
         * @param endpoint host and port of that server; of several, with commas between, the next one is asked when one is silent
         *                 or has no node. Null for a node of this machine.
         * @return this.
         */
        public Context from(final String endpoint)
        {
            server = endpoint;
            return this;
        }

        /**
         * Names the cluster's secret, where its links are sealed. The reader's own media driver seals with it, and one that runs
         * already is refused unless it does. By default as the system property {@code belay.link.secret.file} says, or the
         * variable {@code BELAY_LINK_SECRET_FILE}.
         *
         * @param config as {@code LinkConfig.of(secretFile)}; counts with {@link #from} only.
         * @return this.
         */
        public Context link(final LinkConfig config)
        {
            link = config;
            return this;
        }

        /**
         * Names the reader for {@code belay status}, and for nodes that keep old files for readers. On a node's machine one
         * reader at a time has a name, and a second one is refused; at a server the later one takes the place of the earlier.
         *
         * @param value name of this reader; empty for none.
         * @return this.
         */
        public Context name(final String value)
        {
            name = Objects.requireNonNull(value, "value");
            return this;
        }

        /**
         * @param names of the markets; else all that the node keeps.
         * @return this.
         */
        public Context markets(final String... names)
        {
            for (final String name : names)
            {
                MarketId.of(name); // That refuses what is no name.
            }

            markets = List.of(names);
            return this;
        }

        /**
         * @param behind the last frame of each market that was handled, as {@link BelayReader#positions} told; a market that is
         *               missing is read from its first frame.
         * @return this.
         */
        public Context positions(final Map<String, ReadPosition> behind)
        {
            positions = new HashMap<>(Objects.requireNonNull(behind, "behind"));
            return this;
        }

        /**
         * @return the last frame of each market that was handled.
         */
        public Map<String, ReadPosition> positions()
        {
            return Map.copyOf(positions);
        }

        /**
         * Keeps all that is read in a journal of the reader's own, as a node does: a frame is on this disk before it is handed
         * over. The next reader with this directory goes on where its journal ends, and hands over what comes behind the last
         * {@link BelayReader#store}, unless it is given {@link #positions(Map)}.
         *
         * @param directory that no node and no other reader uses, made when it is not there; null for no journal.
         * @return this.
         */
        public Context journal(final Path directory)
        {
            journal = directory;
            return this;
        }

        /**
         * Takes from a cold tier what the node's retention has deleted, then goes on at the node. A market without a position
         * begins with the first frame there. Meanwhile {@link BelayReader#poll} waits for the cold tier.
         *
         * @param coldTier as {@code ColdTier.archive("s3://bucket/prefix")} of belay-files gives it; null for none.
         * @return this.
         */
        public Context archive(final Archive coldTier)
        {
            archive = coldTier;
            return this;
        }

        /**
         * Says what the reader does when its place in a market is gone, also from the {@link #archive}. For a jump it connects
         * anew, which that {@link BelayReader#poll} waits for. {@link #jumpHandler} and {@link BelayReader#jumpCount} tell of it.
         *
         * @param value STOP by default, and the only one for a reader with a {@link #journal}.
         * @return this.
         */
        public Context whenGone(final WhenGone value)
        {
            whenGone = Objects.requireNonNull(value, "value");
            return this;
        }

        /**
         * @param handler that hears of each jump before the first frame behind it, within {@link BelayReader#connect} or a poll.
         * @return this.
         */
        public Context jumpHandler(final Consumer<Jump> handler)
        {
            jumpHandler = Objects.requireNonNull(handler, "handler");
            return this;
        }

        /**
         * @param value whether control entries are handed over too, and first of each market the entry at its position once
         *              more: see {@link CommittedFrame#entry}.
         * @return this.
         */
        public Context wholeEntries(final boolean value)
        {
            isWhole = value;
            return this;
        }

        /**
         * For a reader on its node's machine that stores frames later than it reads them. The node then keeps entries, and counts
         * the lag in frames, from what is stored.
         *
         * @param stored gives for a market's name the position of the first entry that the node must keep, and the last txid that
         *               is stored. It is called on the reader's thread, about ten times a second.
         * @return this.
         */
        public Context shownPositions(final Function<String, ReadPosition> stored)
        {
            shownPositions = stored;
            return this;
        }

        /**
         * @param value whether the reader only polls now and then. The node never wakes it, and wakes other readers as early as
         *              without it.
         * @return this.
         */
        public Context polled(final boolean value)
        {
            isPolled = value;
            return this;
        }

        /**
         * @param value whether markets without a position begin with the frames that are committed from now on.
         * @return this.
         */
        public Context liveOnly(final boolean value)
        {
            isLiveOnly = value;
            return this;
        }
    }
}
