package io.belay.fanout;

import io.belay.journal.ReadLease;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.transport.DriverNodes;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.YieldingIdleStrategy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/** Reads frames from a node on this machine. If that node dies, continues at another one as soon as one is available. */
final class LocalFrames implements FrameSource
{
    private static final long LIVENESS_CHECK_INTERVAL_NS = 1_000_000_000L;
    private static final long STATUS_INTERVAL_NS = 100_000_000L;
    private static final long HEARTBEAT_TIMEOUT_NS = 2_000_000_000L;
    private static final long BEHIND_PARK_NS = 200_000;
    /**
     * A shared thread has other work too, which must not wait long while this reader catches up from the files. In a server, this
     * also bounds what is buffered for a reader that has stopped.
     */
    private static final int AGENT_READ_BYTES = 256 << 10;
    private static final String AHEAD = "is ahead of its node, and waits for the node to catch up";
    /** After receiving frames, a reader pauses this long for each other reader, so that frames accumulate into larger polls. */
    private static final long PAUSE_PER_READER_NS = 500_000;

    /**
     * How long a reader spins for the commit of entries it has read. A commit rarely takes longer once one replica has fsynced.
     */
    private static final long COMMIT_SPIN_NS = 300_000;

    private final BelayReader.Context context;
    private final Sleeper shared;
    private final CommittedFrames frames;
    private final LocalNodes nodes;
    private final Set<String> selected;
    /** The markets that are newer than this reader. Another node may not know them yet. */
    private final Set<String> later = new HashSet<>();
    private final Consumer<LiveLog.Market> onAdded = this::onAdded;
    private final Consumer<LiveLog.Market> onRemoved = this::onRemoved;
    private LongPredicate isStaleMarket;
    private LongPredicate isFollowerMarket;
    private WakeIdleStrategy idle;
    private volatile Sleeper sleeper;
    private LiveLog live;
    private Path nodeDirectory;
    private int nodeId;
    private String nodeName;
    private LocalLog log;
    /** The read lease and the committed position of the last market. The lease is null if the node's version has none. */
    private ReadLease lease;
    private LongSupplier committedPosition;
    private ReaderStatusWriter row;
    private Sleeper.Route route;
    private Sleeper.Route nearCommitRoute;
    private long pauseNs;
    private boolean hasRead;
    private long readSequence;
    private long commitDueNs;
    private long statusPublishedNs;
    private boolean hasFrames;
    private boolean isStale;
    private boolean isAheadPublished;
    private long lastHeartbeat;
    private long lastHeartbeatNs;
    private long checkedNs;
    private long reconnectCount;

    /**
     * Connects to a local node.
     *
     * @param context specifies what to read.
     * @param shared  the sleeper of a thread that serves several sources; null to create one for this source.
     */
    LocalFrames(final BelayReader.Context context, final Sleeper shared)
    {
        this.context = context;
        this.shared = shared;
        frames = new CommittedFrames(context.isWholeEntries);
        selected = new HashSet<>(context.markets);
        frames.whenMarketUnknown(this::updateMarkets);
        frames.whenOvertaken(() -> log.skipDeletedFiles(frames.positions()));
        if (null != shared || null != context.sleeper)
        {
            frames.limitReads(AGENT_READ_BYTES);
        }
        nodes = new LocalNodes(
            Path.of(DriverNodes.driverDirectory(context.aeronDirectoryName)), context.node, context.markets,
            null == context.journal ? null : ReaderDirectory.journalIn(context.journal));
        try
        {
            final MarketLists lists = new MarketLists();
            open(choose(lists), lists);
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Chooses a node that has the reader's markets, other than those that it has deleted or will learn of. */
    private LiveLog choose(final MarketLists lists)
    {
        final List<String> markets = selected.isEmpty() ? List.copyOf(frames.positions().keySet()) : context.markets;

        return new LocalNodes(nodes.driverDirectory(), context.node, markets, nodes.ownJournal()).choose((node, market) ->
            later.contains(market) || context.changes.isDeleted(market) || lists.isDeleted(node.journal().getParent(), market) ||
            (null != nodeDirectory && lists.isListed(nodeDirectory, market)));
    }

    private void open(final LiveLog chosen, final MarketLists lists)
    {
        live = chosen;
        nodeId = live.nodeId();
        nodeName = live.nodeName();
        nodeDirectory = live.journal().getParent();
        lastHeartbeat = live.heartbeatCount();
        lastHeartbeatNs = System.nanoTime();
        checkedNs = lastHeartbeatNs;
        live.signalPresence();
        if (null == shared)
        {
            CloseHelper.close(sleeper); // The old sleeper may belong to a previous media driver.
            sleeper = Sleeper.ofAgent(nodes.driverDirectory());
            idle = idleStrategy(sleeper);
            nearCommitRoute = LiveLogWriter.nearCommitRoute(live.instance());
        }

        route = LiveLogWriter.route(live.instance());
        if (null == shared && !context.isPolled)
        {
            sleeper.reads(nearCommitRoute);
            sleeper.reads(route);
        }
        else if (null != shared && null == context.sleeper)
        {
            shared.reads(route);
        }

        try
        {
            log = new LocalLog(live);
        }
        catch (final IOException ex)
        {
            live.unmap();
            throw new ReaderException(ReaderException.Code.DAMAGED, ex.getMessage(), ex);
        }

        beginMarkets(lists);
        if (0 == frames.marketCount() && context.permittedMarkets.isLimited() &&
            Files.notExists(nodeDirectory.resolve(MarketListFile.FILE)))
        {
            throw new ReaderException(ReaderException.Code.REFUSED, "permission denied: this client's secret is limited to " +
                "the markets " + context.permittedMarkets + ", and node '" + nodeName + "' has none of them");
        }

        frames.follow(log);
        CloseHelper.close(row);
        row = ReaderStatusWriter.create(
            nodes.driverDirectory(), context.name, context.owner, live.nodeId(), frames.marketCount(),
            selected.isEmpty() ? NamedReaders.encodeSelection(context.permittedMarkets, context.excludedMarkets) : LiveLog.EMPTY);
        row.reconnects(reconnectCount);
        row.needsControlEntries(context.isWholeEntries);
        isAheadPublished = false;
        publishStatus(lastHeartbeatNs);
        row.publish();
    }

    private void beginMarkets(final MarketLists lists)
    {
        final Map<String, ReadPosition> known = frames.positions();
        final Set<String> absent = new HashSet<>(selected.isEmpty() ? context.positions.keySet() : selected);
        absent.addAll(known.keySet());
        isStaleMarket = log.markets()::isStale;
        isFollowerMarket = log.markets()::isFollower;
        lease = null;
        committedPosition = () -> 0;
        log.markets().poll((market) ->
        {
            absent.remove(market.name());
            if (isWanted(market.name()))
            {
                final boolean isNew = !known.containsKey(market.name()) && isNewerThanReader(market.name(), lists);
                begin(market.id(), market.name(), isNew ? addLater(market.name()) : known.get(market.name()));
                requestWakeUps(market.row());
                useLeaseOf(market);
            }
        }, onRemoved);
        absent.stream().filter((market) -> isWanted(market) && lists.isDeleted(nodeDirectory, market)).forEach(this::drop);
        requireMarket();
    }

    private boolean isNewerThanReader(final String market, final MarketLists lists)
    {
        return selected.isEmpty() && (null != row || (!context.positions.containsKey(market) && (context.isContinued ||
            (context.isLiveOnly && !context.positions.isEmpty() && lists.isListed(nodeDirectory, market)))));
    }

    private boolean isWanted(final String market)
    {
        return !context.changes.isDeleted(market) && (selected.isEmpty() ?
            context.permittedMarkets.matches(market) && !context.excludedMarkets.contains(market) : selected.contains(market));
    }

    private void useLeaseOf(final LiveLog.Market market)
    {
        lease = live.readLease(market.index());
        committedPosition = () -> log.committedPosition(market.id());
    }

    /** A node adds a market's row before its first entry, so this finds every market whose entry has been read. */
    private void updateMarkets()
    {
        log.markets().poll(onAdded, onRemoved);
    }

    private void onAdded(final LiveLog.Market market)
    {
        if (!isWanted(market.name()))
        {
            return;
        }

        if (!frames.follows(market.id()))
        {
            addLater(market.name());
        }

        log.includeNew(market.id());
        useLeaseOf(market);
        if (null != context.sleeper)
        {
            context.sleeper.reads(route); // A route for each market would outlast the market.
        }
    }

    private void onRemoved(final LiveLog.Market market)
    {
        drop(market.name());
    }

    private ReadPosition addLater(final String market)
    {
        final ReadPosition start = Objects.requireNonNullElse(context.positions.get(market), MarketChanges.START);
        frames.add(market, start);
        later.add(market);
        context.changes.onAdded(market, start);

        return start;
    }

    private void drop(final String market)
    {
        if (isWanted(market))
        {
            final long marketId = MarketId.of(market);
            frames.remove(marketId);
            log.exclude(marketId);
            later.remove(market);
            context.changes.onDeleted(market);
        }
    }

    private boolean isExhausted()
    {
        return 0 == frames.marketCount() && !selected.isEmpty();
    }

    private void requireMarket()
    {
        if (isExhausted())
        {
            throw MarketChanges.nothingLeft(context.markets);
        }
    }

    private void requestWakeUps(final int marketRow)
    {
        if (null == context.sleeper)
        {
            return;
        }

        if (live.requestWakeUps(marketRow))
        {
            final Sleeper.Route own = LiveLogWriter.route(live.instance(), live.marketId(marketRow));
            // On behalf of the node, which does not register a route for each of thousands of markets.
            context.sleeper.writes(own);
            context.sleeper.reads(own);
        }
        else
        {
            context.sleeper.reads(LiveLogWriter.route(live.instance()));
        }
    }

    private void publishStatus(final long nowNs)
    {
        statusPublishedNs = nowNs;
        isStale = checkedNs != lastHeartbeatNs && lastHeartbeat == live.heartbeatCount(); // The journal's thread has stalled.
        isStale |= frames.anyMarket(isStaleMarket);
        final boolean isResized = row.resize(frames.marketCount());
        frames.publishStatus(row, nowNs, context.shownPositions);
        if (isResized)
        {
            row.publish();
        }

        pauseNs = null == shared &&
            !context.isPolled ? PAUSE_PER_READER_NS * (sleeper.readerCount(route, nearCommitRoute) - 1) : 0;
    }

    /** Returns an idle strategy that blocks if the node's threads block, and otherwise polls frequently. */
    static WakeIdleStrategy idleStrategy(final Sleeper sleeper)
    {
        return new WakeIdleStrategy(sleeper, Backoffs.spinBriefly(), true);
    }

    private void begin(final long marketId, final String market, final ReadPosition known)
    {
        ReadPosition from = null == known ? context.positions.get(market) : known;
        final boolean isLive = null == from && context.isLiveOnly;
        if (null == from)
        {
            final long txid = log.committedTxid(marketId); // Read before the position, or the txid could be of a later frame.
            from = isLive ? new ReadPosition(0, log.committedPosition(marketId), txid) : ReadPosition.BEGINNING;
        }

        if (null == known)
        {
            frames.add(market, from);
        }

        final long committed = log.committedPosition(marketId);
        final boolean isOwnerShorter = 0 < committed && committed < from.position();
        // A deposed owner is shorter too. Only the epoch and the timestamp can tell its log from one that has diverged.
        if (isOwnerShorter && (0 == from.epoch() || 0 == from.hlc()))
        {
            throw ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, market, "ends at position " +
                committed + " here, although position " + from.position() + " was read: an operator has accepted the loss of " +
                "the entries in between, or the position is from another cluster. Undo what was read, and start over");
        }

        if (0 == from.position() && (isLive || 0 != from.txid() || !context.isWholeEntries))
        {
            // A node that has just started may not know the committed txid; starting in the last file is then sufficient.
            log.includeAfter(marketId, isLive && 0 == from.txid() ? Long.MAX_VALUE : from.txid());
        }
        else
        {
            log.include(marketId, isOwnerShorter ? committed : Math.max(1, from.position()));
        }
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        try
        {
            if (null == log && !reconnectIfDue())
            {
                return 0;
            }

            updateMarkets();
            requireMarket();
            final int count = frames.poll(handler, limit);
            hasRead |= count > 0;
            row.count(count);
            runPeriodicTasks(count > 0);

            return count;
        }
        catch (final ReaderException ex)
        {
            final ReaderException reported = ReaderException.Code.RETIRED == ex.code() ?
                SnapshotHints.addTo(ex, nodeDirectory, frames.positions()) : ex;
            if (ReaderException.Code.INTERRUPTED != ex.code())
            {
                row.error(reported.getMessage());
            }

            throw reported;
        }
    }

    @Override
    public void idle(final long leftNs)
    {
        if (hasRead && pauseNs > 0)
        {
            // Waking several readers for every frame would take CPU time away from the node.
            LockSupport.parkNanos(Math.min(leftNs, pauseNs));
        }
        else if (0 == pauseNs && System.nanoTime() - commitDueNs < 0)
        {
            YieldingIdleStrategy.INSTANCE.idle();
        }
        else
        {
            // An entry that is not yet readable from a file soon will be, and no wake-up signal announces that.
            idle.idle(isBehind() ? Math.min(leftNs, BEHIND_PARK_NS) : leftNs);
        }

        hasRead = false;
    }

    @Override
    public boolean isBehind()
    {
        return null != log && log.isBehind();
    }

    /** Returns whether the node is a follower of one of the markets. */
    boolean isAtFollower()
    {
        return null != log && frames.anyMarket(isFollowerMarket);
    }

    /** Returns the maximum time in nanoseconds that a caller with its own sleeper may sleep. */
    long maxSleepNs()
    {
        return isBehind() ? BEHIND_PARK_NS : Long.MAX_VALUE;
    }

    @Override
    public boolean isAtHead()
    {
        return null != log && !log.isBehind() && !frames.hasMore() && frames.isConfirmed();
    }

    @Override
    public boolean isStale()
    {
        return null == log || isStale;
    }

    @Override
    public long lagFrames()
    {
        return null == log ? BelayReader.UNKNOWN_LAG : frames.lagFrames();
    }

    boolean isUnconfirmed()
    {
        return null != log && !frames.isConfirmed();
    }

    boolean isAtOwner()
    {
        return null != log && frames.isOwned();
    }

    long leasedPosition()
    {
        if (isExhausted())
        {
            return NodeFollower.NO_LEASE;
        }

        frames.requireOneMarket();
        final long position = null == log || null == lease ?
            ReadLease.NONE : lease.leasedPosition(committedPosition, SystemNanoClock.INSTANCE, SystemEpochClock.INSTANCE);

        return ReadLease.NONE == position ? NodeFollower.NO_LEASE : position;
    }

    boolean hasConsumedOwnerCommits()
    {
        if (isExhausted())
        {
            return false;
        }

        frames.requireOneMarket();

        return null != log && frames.hasConsumed(committedPosition.getAsLong());
    }

    boolean hasConsumed(final long position)
    {
        return !isExhausted() && frames.hasConsumed(position);
    }

    @Override
    public void reset()
    {
        idle.reset();
    }

    @Override
    public void wake()
    {
        sleeper.wake();
    }

    /** Runs the periodic tasks: publishes the reader's status, and checks whether an idle node has died or restarted. */
    private void runPeriodicTasks(final boolean isBusy)
    {
        final long nowNs = System.nanoTime();
        if (isBusy || log.nextSequence() != readSequence)
        {
            readSequence = log.nextSequence();
            commitDueNs = frames.isWaiting() ? nowNs + COMMIT_SPIN_NS : nowNs;
        }

        if (nowNs - statusPublishedNs >= STATUS_INTERVAL_NS || (isBusy && !hasFrames))
        {
            hasFrames |= isBusy; // Publish the first frames at once, or nothing is retained for a reader that is killed now.
            publishStatus(nowNs);
            if (isAheadPublished != frames.isAhead())
            {
                isAheadPublished = !isAheadPublished;
                row.error(isAheadPublished ? AHEAD : "");
            }
        }

        if (nowNs - checkedNs < LIVENESS_CHECK_INTERVAL_NS)
        {
            return;
        }

        checkedNs = nowNs;
        live.signalPresence();
        final long heartbeat = live.heartbeatCount();
        if (isBusy || heartbeat != lastHeartbeat)
        {
            lastHeartbeat = heartbeat;
            lastHeartbeatNs = nowNs;
        }

        if (!isBusy && (log.isRepaired() || nowNs - lastHeartbeatNs > HEARTBEAT_TIMEOUT_NS || !nodes.isCurrent(live)))
        {
            final boolean isRepaired = log.isRepaired();
            log.close();
            log = null;
            if (isRepaired)
            {
                reconnect(nowNs); // The node has not stopped, so the application must not see the reader without one.
            }
        }
    }

    private boolean reconnectIfDue()
    {
        final long nowNs = System.nanoTime();

        return nowNs - checkedNs >= LIVENESS_CHECK_INTERVAL_NS / 10 && reconnect(nowNs);
    }

    /** Tries to connect to another node, or to the same node after a restart. Returns false if none is available yet. */
    private boolean reconnect(final long nowNs)
    {
        checkedNs = nowNs;
        try
        {
            final MarketLists lists = new MarketLists();
            final LiveLog next = choose(lists);
            reconnectCount++;
            open(next, lists);

            return true;
        }
        catch (final ReaderException ex)
        {
            if (ReaderException.Code.NO_NODE == ex.code())
            {
                return false;
            }

            CloseHelper.close(log); // The next poll searches for a node again.
            log = null;
            throw ex;
        }
    }

    @Override
    public Map<String, ReadPosition> positions()
    {
        return frames.positions();
    }

    int nodeId()
    {
        return nodeId;
    }

    @Override
    public String nodeName()
    {
        return null == log ? "" : nodeName;
    }

    @Override
    public long reconnectCount()
    {
        return reconnectCount;
    }

    @Override
    public void close()
    {
        if (null != log && null != row)
        {
            publishStatus(System.nanoTime()); // Publish the final positions.
        }

        CloseHelper.closeAll(log, row, sleeper);
        log = null;
    }
}
