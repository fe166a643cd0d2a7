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
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.NamePatterns;
import io.belay.support.thread.CallGuard;
import io.belay.support.thread.Interrupts;
import io.belay.transport.internal.DevLookup;
import io.belay.wake.Sleeper;
import io.belay.wire.LibraryVersions;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

/**
 * Reads the committed frames of one or more markets. Each frame is delivered once, in its market's txid order, as soon as it is
 * committed, that is, fsynced on W replicas (2, or 1 while the market runs degraded). There is no order between markets.
 * <p>
 * A reader exerts no back pressure on the node: it may be slow, pause for an hour or be killed. Frames that it has missed are
 * read from the node's journal files, as long as retention keeps them. By default a reader uses the shared memory and files of a
 * node on its own machine. With {@link Context#from} it reads from a server on another machine. The JVM needs
 * {@code --add-opens java.base/jdk.internal.misc=ALL-UNNAMED}.
 * <pre>{@code
 * BelayReader.Context context = new BelayReader.Context()
 *     .aeronDirectoryName("/dev/shm/belay")
 *     .markets("BTC-USD")
 *     .positions(savedPositions);    // an empty map on the first run
 * try (BelayReader reader = BelayReader.connect(context))
 * {
 *     FrameHandler handler = (frame) -> System.out.println(
 *         frame.txid() + " " + frame.payload().getStringWithoutLengthUtf8(0, frame.length()));
 *     while (reader.isOpen())
 *     {
 *         if (reader.await(handler, 100, TimeUnit.SECONDS.toNanos(1)) > 0)
 *         {
 *             save(reader.positions());    // atomically with the state that the frames have changed
 *         }
 *     }
 * }
 * }</pre>
 * <h2>Resuming after a restart</h2>
 * <p>
 * Nodes do not resume a reader automatically. To apply each frame exactly once, save {@link #positions()} in the same atomic
 * write as the application's state, and pass them to {@link Context#positions(Map)} after a restart. Positions are valid on every
 * node. {@code examples/ApplyingReader.java} in the Belay package is a complete program that does this.
 * <h2>Failover</h2>
 * <p>
 * A reader can follow either the owner or the standby of a market. If its node dies, the reader continues at another node on the
 * same machine, or at the next {@linkplain Context#from server}, without skipping or repeating a frame. Until one is available,
 * polls return 0. To survive the loss of the local node when the other node is on another machine, list the servers of both
 * machines in {@link Context#from}.
 * <p>
 * A reader never skips frames silently. If retention has deleted the next frame, or if frames that were delivered are no longer
 * in the market's log because an operator accepted their loss, it throws a {@link ReaderException}. See {@link Context#name},
 * {@link Context#archive} and {@link Context#whenGone} for ways to prevent or handle this.
 * <h2>Threads and interrupts</h2>
 * <p>
 * Not thread-safe. Threads may take turns, but a call that overlaps a call from another thread throws an
 * {@link IllegalStateException} that names both threads. Handlers run on the thread that polls. Any thread, and also a handler,
 * may call {@link #close}. An interrupt ends the current blocking call and leaves the interrupt flag set; the reader remains
 * usable.
 * <p>
 * The media driver disconnects a reader of a remote server if its process is paused for more than 10 seconds
 * ({@code aeron.client.liveness.timeout}). Polls then throw; close the reader and connect again. A reader of a local node is not
 * affected by pauses.
 */
@PublicApi
public final class BelayReader implements AutoCloseable
{
    /** Returned by {@link #lagFrames} if the lag is not known. */
    public static final long UNKNOWN_LAG = -1;

    private static final int HLC_COUNTER_BITS = 16;

    final MarketChanges changes;
    private final FrameSource source;
    private final AtomicLong jumpCount;
    private final ReaderDirectory directory;
    private final BelayDriver driver;
    private final CallGuard guard = new CallGuard("BelayReader", this::release);
    /** Keeps a close by another thread from unmapping the log under the getters, which do not enter the guard. */
    private final Object getterLock = new Object();
    private final ClosableHandler closable = new ClosableHandler(guard);
    private boolean isCloseReported;
    private volatile boolean isWakeUpRequested;
    /** False before the first poll, during a poll, and after one that has thrown. */
    private boolean isPollComplete;

    private BelayReader(
        final FrameSource source,
        final AtomicLong jumpCount,
        final ReaderDirectory directory,
        final BelayDriver driver,
        final MarketChanges changes)
    {
        this.changes = changes;
        this.source = source;
        this.jumpCount = jumpCount;
        this.directory = directory;
        this.driver = driver;
    }

    /**
     * Connects to a node on this machine, or to a server on another machine. A local node must already be running. For servers,
     * the call blocks for up to 5 seconds per address. Thread-safe.
     *
     * @param context the settings. They are copied, so later changes do not affect the reader.
     * @return a reader at the context's positions, which the caller must close.
     * @throws ReaderException if there is no such node, server or market, a position is not available, the reader's name or
     *         journal is in use, or the thread is interrupted.
     * @throws IllegalArgumentException if the context combines {@link Context#journal} with a {@link Context#whenGone} other than
     *         {@code STOP}.
     */
    public static BelayReader connect(final Context context)
    {
        return interruptibly(() -> create(context));
    }

    /** Runs a call, and reports a pending interrupt instead of the misleading error that the interrupt may have caused. */
    private static <T> T interruptibly(final Supplier<T> call)
    {
        JdkAccess.requireBuffers();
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

    /** Returns a copy that leads to {@code belay dev} if the context names no other cluster. */
    private static Context resolve(final Context context)
    {
        final Context copy = new Context(context);
        copy.changes = new MarketChanges();
        copy.aeronDirectoryName =
            DevLookup.orDevDriver(copy.aeronDirectoryName, null != copy.link, null != copy.server || null != copy.archive);

        return copy;
    }

    private static BelayReader create(final Context context)
    {
        if (null != context.journal && WhenGone.STOP != context.whenGone)
        {
            throw new IllegalArgumentException("a reader with its own journal cannot reset its position, because a journal " +
                "must have no gaps and a single history: remove the journal or whenGone setting");
        }

        final AtomicLong jumpCount = new AtomicLong();
        final Context copy = resolve(context).jumpHandler(context.jumpHandler.andThen((jump) -> jumpCount.incrementAndGet()));
        final BelayDriver driver = null == copy.server ? null : launchDriverIfNeeded(copy);
        ReaderDirectory directory = null;
        try
        {
            directory = null == copy.journal ? null : ReaderDirectory.open(copy.journal);

            return new BelayReader(
                null == directory ? open(copy) : directory.follow(copy, BelayReader::open), jumpCount, directory, driver,
                copy.changes);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(directory, driver);
            throw ex;
        }
    }

    /**
     * Returns the range of txids that a local node retains for each market, and the txid at a given time. Use this to choose a
     * start position. Blocks while it reads the journal, but scans a sealed file only if a market reaches the given time in that
     * file. Thread-safe.
     * <pre>{@code
     * // Read the last hour again.
     * MarketExtent extent = BelayReader.extents(context, Instant.now().minusSeconds(3600)).get("BTC-USD");
     * context.positions(Map.of("BTC-USD", ReadPosition.before(extent.txidAtTime())));
     * }</pre>
     *
     * @param context selects the media driver, the node and the markets. Its other settings are ignored.
     * @param time    the time to look up, with millisecond precision; null if only the range is needed.
     * @return the extent of each market, by name.
     * @throws ReaderException if there is no such node or market, the journal cannot be read, or the thread is interrupted.
     * @throws IllegalArgumentException if the context names a server with {@link Context#from}.
     */
    public static Map<String, MarketExtent> extents(final Context context, final Instant time)
    {
        if (null != context.server)
        {
            throw new IllegalArgumentException("extents are not available from a server: make this call on a node's machine");
        }

        final long ms = null == time ? 0 : Math.max(0, Math.min(time.toEpochMilli(), Long.MAX_VALUE >> HLC_COUNTER_BITS));

        return interruptibly(() -> ExtentSearch.of(resolve(context), ms << HLC_COUNTER_BITS));
    }

    /**
     * Opens the newest snapshot of a market. Blocks while it verifies the content. Thread-safe.
     * <p>
     * With {@link Context#from}, the snapshot is first downloaded to a {@linkplain Context#temporaryDirectory temporary file}.
     * The servers are tried in order, and one that sends nothing for 5 seconds is skipped.
     *
     * @param context selects the media driver, and the node or the servers. The settings for reading frames are ignored.
     * @param market  the market's name.
     * @return the snapshot, which the caller must close; null if the market has none.
     * @throws ReaderException if there is no such node, server or market, the server is too old to send snapshots, the snapshot
     *         is corrupt or cannot be stored, or the thread is interrupted.
     * @throws IllegalArgumentException if the market's name is invalid.
     */
    public static MarketSnapshot newestSnapshot(final Context context, final String market)
    {
        final Context copy = resolve(context).markets(market);

        return interruptibly(() -> null == copy.server ? MarketSnapshot.atLocalNode(copy, market) : download(copy, market));
    }

    private static MarketSnapshot download(final Context context, final String market)
    {
        final BelayDriver driver = launchDriverIfNeeded(context);
        try
        {
            return RemoteLink.newestSnapshot(context, market);
        }
        finally
        {
            CloseHelper.quietClose(driver);
        }
    }

    /** Launches an embedded media driver if none is running. Returns null if an existing driver is used. */
    private static BelayDriver launchDriverIfNeeded(final Context context)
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
        return WhenGone.STOP == context.whenGone ? openWithArchive(context) :
            new PositionResetFrames(context, BelayReader::openWithArchive);
    }

    private static FrameSource openWithArchive(final Context context)
    {
        return null == context.archive ? openNode(context) : new ArchivedFrames(context, BelayReader::openNode);
    }

    private static FrameSource openNode(final Context context)
    {
        return null == context.server ? new LocalFrames(context, null) : RemoteLink.open(context);
    }

    /**
     * Delivers the committed frames that are available, without waiting for new ones. The call may still block on I/O: it reads
     * journal files if the reader is behind, reads the {@linkplain Context#archive archive}, fsyncs the reader's own
     * {@linkplain Context#journal journal}, and reconnects after a {@linkplain Context#whenGone position reset}.
     *
     * @param handler receives each frame on the calling thread. An exception from it propagates, and the frame is redelivered.
     * @param limit   the maximum number of frames to deliver.
     * @return the number of frames delivered; 0 if there are none, or no node is currently available.
     * @throws ReaderException if the reader cannot continue without skipping a frame, or a remote reader has lost its media
     *         driver.
     * @throws IllegalStateException if called from a handler, or if the reader is closed. If another thread closed the reader,
     *         the first call afterwards returns 0 instead, so that a loop on {@link #isOpen} ends normally.
     */
    public int poll(final FrameHandler handler, final int limit)
    {
        return await(handler, limit, 0);
    }

    private int pollOnce(final FrameHandler handler, final int limit)
    {
        isPollComplete = false;
        final int count = source.poll(closable.around(handler), limit);
        isPollComplete = true;
        if (null != directory)
        {
            directory.doHousekeeping();
        }

        return count;
    }

    /**
     * Delivers frames as {@link #poll} does, but blocks until there is at least one or the timeout expires.
     *
     * @param handler   receives each frame on the calling thread. An exception from it propagates, and the frame is redelivered.
     * @param limit     the maximum number of frames to deliver.
     * @param timeoutNs the maximum time to wait, in nanoseconds; the call may return slightly later. With 0 it polls once.
     * @return the number of frames delivered; 0 if there were none before the timeout expired, the thread was interrupted, or
     *         another thread closed the reader.
     * @throws ReaderException for the same reasons as {@link #poll}.
     * @throws IllegalStateException for the same reasons as {@link #poll}.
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
        while (0 == count && leftNs > 0 && !Interrupts.isPending() && !guard.isClosing() && !isWakeUpRequested)
        {
            source.idle(leftNs);
            count = pollOnce(handler, limit);
            leftNs = deadlineNs - System.nanoTime();
        }

        isWakeUpRequested = false;
        source.reset();

        return count;
    }

    /**
     * Makes the current call of {@link #await} return, or else the next one. That can take 20 ms if the reader has an archive, a
     * journal of its own or a {@link Context#whenGone} setting. Never blocks, and may be called by any thread.
     */
    public void wakeUp()
    {
        isWakeUpRequested = true;
        source.wake();
    }

    /**
     * Returns the reader's position in each market. Save the positions atomically with the state that the frames have changed,
     * and pass them to {@link Context#positions(Map)} to resume. Inside a handler, the current frame is not yet included.
     * Allocates.
     *
     * @return a new map from each market's name to its last delivered frame, or to its start position if none was delivered.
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
     * Saves the current {@link #positions()} in the directory of the reader's own {@linkplain Context#journal journal}. The next
     * reader that uses the directory resumes after these positions. Blocks while the file is written, and does nothing if the
     * reader has no journal.
     *
     * @throws ReaderException if the file cannot be written. The previously saved positions are then intact.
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
     * Returns the name of the node that is currently being read.
     *
     * @return the node's name; {@code "archive"} while the archive is read; empty if no node is available or the reader is
     *         closed.
     */
    public String nodeName()
    {
        synchronized (getterLock)
        {
            return guard.isClosing() ? "" : source.nodeName();
        }
    }

    /**
     * Returns whether the last poll has delivered every frame that the node knew to be committed. Allocates nothing.
     * <p>
     * A remote reader asks its server for the end of the log ten times a second, while it is polled. It is caught up if it has
     * reached an end that it asked for less than two seconds ago, and has delivered every frame that it has received.
     *
     * @return false while frames remain, while the lag is {@linkplain #lagFrames unknown}, and after a poll that has thrown.
     */
    public boolean isCaughtUp()
    {
        synchronized (getterLock)
        {
            return !guard.isClosing() && isPollComplete && source.isAtHead();
        }
    }

    /**
     * Returns whether the local node does not currently receive one of this reader's markets, for example because it has no
     * replica of it, has lost contact with the owner, or has died. Another node may then have newer frames, even if this reader
     * {@linkplain #isCaughtUp is caught up}. Polls update the result ten times a second. Allocates nothing.
     *
     * @return false for a remote or closed reader, at a drop copy, and at a running node of version 0.3.0 or earlier.
     */
    public boolean isLocalNodeStale()
    {
        synchronized (getterLock)
        {
            return !guard.isClosing() && source.isStale();
        }
    }

    /**
     * Returns how many frames the node knows to be committed that this reader has not delivered yet, in all of its markets.
     * Allocates nothing.
     * <p>
     * For a remote reader the result is a lower bound. The server's reports arrive in order with the frames, so the reader does
     * not know about the frames that were committed after the last report that it has reached.
     *
     * @return the number of frames, or {@link #UNKNOWN_LAG}: while there is no node or server, while the archive is read, until
     *         the node has confirmed the start position, if the server is of version 0.2.0 or earlier, or if the reader is
     *         closed.
     */
    public long lagFrames()
    {
        synchronized (getterLock)
        {
            return guard.isClosing() ? UNKNOWN_LAG : source.lagFrames();
        }
    }

    /**
     * Returns whether the reader is open. A reader stays open while it waits for a node. Thread-safe.
     *
     * @return false once {@link #close} has been called.
     */
    public boolean isOpen()
    {
        return !guard.isClosing();
    }

    /**
     * Returns how often the reader has continued at another node or server, or at one that had restarted.
     *
     * @return the number of reconnects.
     */
    public long reconnectCount()
    {
        return source.reconnectCount();
    }

    /**
     * Returns how often the position in a market has been reset according to {@link Context#whenGone}. Thread-safe.
     *
     * @return the number of resets, including those during {@link #connect}.
     */
    public long jumpCount()
    {
        return jumpCount.get();
    }

    /**
     * Closes the reader; no frame is delivered afterwards. Idempotent. Does not save positions. If called from a handler, it
     * takes effect when the handler returns. If called from another thread, such as a shutdown hook, it ends an {@link #await} in
     * progress and waits for that call to return.
     *
     * @throws IllegalStateException if a handler on another thread does not return within two seconds. The reader closes when it
     *         does.
     */
    @Override
    public void close()
    {
        guard.close();
    }

    private void release()
    {
        synchronized (getterLock)
        {
            CloseHelper.quietClose(source);
        }

        CloseHelper.quietCloseAll(directory, driver);
        ReaderStatusWriter.flushWarnings();
    }

    /**
     * The settings of a {@link BelayReader}. Every setting is optional, and each setter returns this context for chaining.
     * {@link BelayReader#connect} copies the settings, so a context can be reused. Not thread-safe.
     */
    public static final class Context
    {
        String aeronDirectoryName;
        String node;
        String server;
        LinkConfig link;
        String name = "";
        boolean isLiveOnly;
        /** Whether control entries are delivered too, and the entry at each market's start position is delivered again. */
        boolean isWholeEntries;
        /** For a server's reader: the name of its client's secret, or empty; and the markets which that secret includes. */
        String owner = "";
        NamePatterns permittedMarkets = NamePatterns.ALL;
        /** For a server's reader of all markets: those that it reads at other servers. */
        Set<String> excludedMarkets = Set.of();
        /** Whether the reader has connected before, so that a market without a position must be a new one. */
        boolean isContinued;
        MarketChanges changes = new MarketChanges();
        boolean isPolled;
        /** The calling thread's sleeper if the reader is an {@link AgentReader}; otherwise null. */
        Sleeper sleeper;
        Archive archive;
        Function<String, ReadPosition> shownPositions;
        Path journal;
        Path temporaryDirectory;
        WhenGone whenGone = WhenGone.STOP;
        Consumer<Jump> jumpHandler = (jump) -> { };
        /** The markets whose position has been reset. */
        final Set<String> jumped = new HashSet<>();
        List<String> markets = List.of();
        Map<String, ReadPosition> positions = Map.of();

        /** Creates the default settings, which read all markets of a local node from the oldest retained frame. */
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
            isWholeEntries = other.isWholeEntries;
            owner = other.owner;
            permittedMarkets = other.permittedMarkets;
            excludedMarkets = other.excludedMarkets;
            isContinued = other.isContinued;
            changes = other.changes;
            isPolled = other.isPolled;
            archive = other.archive;
            shownPositions = other.shownPositions;
            journal = other.journal;
            temporaryDirectory = other.temporaryDirectory;
            whenGone = other.whenGone;
            jumpHandler = other.jumpHandler;
            jumped.addAll(other.jumped);
            markets = other.markets;
            positions = other.positions;
        }

        /**
         * Sets the directory of the Aeron media driver that the local nodes use. A reader of a {@linkplain #from server} does not
         * need a running driver: if there is none, it launches an embedded one.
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
         * Restricts the reader to one local node. The reader then waits for that node to restart instead of switching to another.
         * The name may also be that of a reader that keeps a {@linkplain #journal journal}. Ignored with {@link #from}.
         *
         * @param name the node's name. The default, null, selects the node that owns most of the markets to be read.
         * @return this context.
         */
        public Context node(final String name)
        {
            node = name;
            return this;
        }

        /**
         * Reads over UDP from a machine on which {@code belay serve} runs next to a node. If several servers are listed, the
         * reader moves to the next one when the current server is unresponsive or has lost its node. A market that the
         * server's node does not receive is read from another server.
         *
         * @param endpoint the servers' addresses as {@code host:port}, separated by commas, such as
         *                 {@code 10.0.0.7:40500,10.0.0.8:40500}. The default, null, reads from a node on this machine.
         * @return this context.
         */
        public Context from(final String endpoint)
        {
            server = endpoint;
            return this;
        }

        /**
         * Sets the shared secret for a cluster whose links are encrypted. An embedded media driver encrypts with this secret, and
         * a driver that is already running is rejected unless it does so too. By default the secret file is named by the system
         * property {@code belay.link.secret.file} or the environment variable {@code BELAY_LINK_SECRET_FILE}.
         *
         * @param config the result of {@code LinkConfig.of(secretFile)}. It applies only together with {@link #from}.
         * @return this context.
         */
        public Context link(final LinkConfig config)
        {
            link = config;
            return this;
        }

        /**
         * Sets where {@link BelayReader#newestSnapshot} stores a snapshot from a {@linkplain #from server} until it is closed.
         *
         * @param directory an existing directory with space for the snapshot. The default, null, is {@code java.io.tmpdir}.
         * @return this context.
         */
        public Context temporaryDirectory(final Path directory)
        {
            temporaryDirectory = directory;
            return this;
        }

        /**
         * Names the reader. {@code belay status} shows the name, and a node keeps the journal files that a named reader has not
         * read yet, up to {@code belay.readers.keep.bytes} beyond its retention, even while that reader is not running.
         * <p>
         * Names must be unique. On a node's machine, a second reader with the same name is refused. At a server, the later reader
         * replaces the earlier one, which fails with {@link ReaderException.Code#REPLACED}.
         *
         * @param value the reader's name. The default is empty, for an anonymous reader.
         * @return this context.
         */
        public Context name(final String value)
        {
            name = Objects.requireNonNull(value, "value");
            return this;
        }

        /**
         * Selects the markets to read, replacing any earlier selection.
         * <p>
         * A reader of all markets also reads those that are created later, from txid 1. Every reader drops a deleted market,
         * including the frames that it has not read yet; only a {@linkplain #name named} reader prevents such a deletion. Once
         * all markets selected here are deleted, the reader fails with {@link ReaderException.Code#UNKNOWN_MARKET}.
         *
         * @param names the markets' names. By default, or with no names, all markets of the node are read.
         * @return this context.
         * @throws IllegalArgumentException if a name is not a valid market name.
         */
        public Context markets(final String... names)
        {
            for (final String name : names)
            {
                MarketId.of(name); // Validates the name.
            }

            markets = List.of(names);
            return this;
        }

        /**
         * Sets where reading resumes. The first frame delivered in each market is the one after its position. A market without a
         * position starts at its oldest retained frame, unless {@link #liveOnly} is set. This does not select the markets to
         * read.
         *
         * @param lastHandled the last handled frame of each market, by name, from {@link BelayReader#positions} or
         *               {@link ReadPosition#before}. The map is copied. The default is empty.
         * @return this context.
         */
        public Context positions(final Map<String, ReadPosition> lastHandled)
        {
            positions = new HashMap<>(Objects.requireNonNull(lastHandled, "positions"));
            return this;
        }

        /**
         * Returns the positions that were set with {@link #positions(Map)}.
         *
         * @return an immutable copy of the positions, by market name.
         */
        public Map<String, ReadPosition> positions()
        {
            return Map.copyOf(positions);
        }

        /**
         * Makes the reader keep a drop copy: a journal of its own in the same format as a node's, which {@code belay verify} and
         * {@code belay replay} can read. Each frame is fsynced to this journal before it is delivered. Nothing is ever deleted
         * from the journal.
         * <p>
         * The next reader that uses the directory continues the journal where it ends. It delivers the frames after the positions
         * that {@link BelayReader#store} last saved, unless it is given {@link #positions(Map)}.
         *
         * @param directory a directory that no node or other reader uses; it is created if necessary. The default, null, keeps no
         *                  journal.
         * @return this context.
         */
        public Context journal(final Path directory)
        {
            journal = directory;
            return this;
        }

        /**
         * Reads the frames that the node's retention has deleted from a cold tier, and then continues at the node. A market
         * without a position starts at the first frame in the cold tier. {@link BelayReader#poll} blocks while it reads from
         * there.
         *
         * @param coldTier an archive such as {@code ColdTier.archive("s3://bucket/prefix")} from the {@code belay-files} library.
         *                 The default is null, for none.
         * @return this context.
         */
        public Context archive(final Archive coldTier)
        {
            archive = coldTier;
            return this;
        }

        /**
         * Sets what the reader does if its position in a market is no longer available, from the node or the {@link #archive}.
         * This is comparable to Kafka's {@code auto.offset.reset}. To reset a position the reader reconnects, which blocks that
         * {@link BelayReader#poll}. {@link #jumpHandler} and {@link BelayReader#jumpCount} report each reset.
         *
         * @param value the policy. The default is {@link WhenGone#STOP}, which is also the only one allowed with a
         *              {@link #journal}.
         * @return this context.
         */
        public Context whenGone(final WhenGone value)
        {
            whenGone = Objects.requireNonNull(value, "value");
            return this;
        }

        /**
         * Sets the handler that is notified of each {@linkplain #whenGone position reset}, before the first frame after the reset
         * is delivered. It runs on the calling thread, during {@link BelayReader#connect} or a poll. If it throws, the exception
         * propagates, and the next poll reports the reset again.
         *
         * @param handler the handler. The default does nothing.
         * @return this context.
         */
        public Context jumpHandler(final Consumer<Jump> handler)
        {
            jumpHandler = Objects.requireNonNull(handler, "handler");
            return this;
        }

        /**
         * Delivers the complete log, for tools that copy it. Control entries are then delivered in addition to frames, and each
         * market starts by redelivering the entry at its start position. Use {@link CommittedFrame#entry} to decode the entries.
         *
         * @param value true to deliver all entries. The default is false, for frames only.
         * @return this context.
         */
        public Context wholeEntries(final boolean value)
        {
            isWholeEntries = value;
            return this;
        }

        /**
         * Reports the application's stored positions to the node instead of the delivered ones. This is for a reader on its
         * node's machine that stores frames some time after reading them. The node then bases retention, and the lag in frames,
         * on what is stored.
         *
         * @param stored maps a market's name to the position of the first entry that the node must keep, and the last stored
         *               txid. It is called on the reader's thread about ten times a second. The default, null, reports the
         *               delivered positions.
         * @return this context.
         */
        public Context shownPositions(final Function<String, ReadPosition> stored)
        {
            shownPositions = stored;
            return this;
        }

        /**
         * Declares that the reader polls only occasionally. The node then never wakes it, and it does not delay the wake-ups of
         * other readers.
         *
         * @param value true if the reader needs no wake-ups. The default is false.
         * @return this context.
         */
        public Context polled(final boolean value)
        {
            isPolled = value;
            return this;
        }

        /**
         * Makes markets without a {@linkplain #positions(Map) position} start at the end of the log. This does not apply
         * to those that are added while the reader runs. Nor does it apply to those of {@code belay market create} if a reader
         * of all markets resumes from positions, because they were created after the positions were saved.
         *
         * @param value true to deliver only the frames that are committed after connecting. The default is false, which starts at
         *              the oldest retained frame.
         * @return this context.
         */
        public Context liveOnly(final boolean value)
        {
            isLiveOnly = value;
            return this;
        }
    }
}
