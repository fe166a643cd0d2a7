package io.belay.client;

import io.belay.wire.internal.MarketCounts;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.NanoClock;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks which node owns each market of a client. While an owner is unknown or unresponsive, this class repeatedly queries all
 * reachable nodes until one claims the market. It also queries them while an owner commits nothing, because one that is cut
 * off from the other nodes keeps its claim.
 */
final class OwnerLocator
{
    private static final long QUERY_INTERVAL_NS = 5_000_000;
    /** Added to the query interval for each market, which limits a node to 10,000 queries per second with 1,000 markets. */
    private static final long INTERVAL_PER_MARKET_NS = 100_000;
    private static final long PROBE_INTERVAL_NS = 100_000_000;
    /** Probes in between cover only a sample of an owner's markets, because it may be busy with recovering them. */
    private static final long FULL_PROBE_INTERVAL_NS = 500_000_000;
    /** An owner that responds to the samples is not asked about all its markets. */
    private static final long FULL_PROBE_AFTER_NS = 150_000_000;
    private static final long PREPARE_NS = 100_000_000;

    /** How long a search waits for all nodes before it believes one that names an unreachable owner. */
    private static final long RESPONSES_TIMEOUT_NS = 250_000_000;

    private final long timeoutNs;
    private final long deadAfterNs;
    private final Sessions sessions;
    private final Long2ObjectHashMap<Market> markets = new Long2ObjectHashMap<>();
    /** The markets that seem deleted, for as long as the application refers to them. */
    private final Map<Market.WeakKey, WeakReference<Market>> forgotten = new WeakHashMap<>();
    private final List<Market> searchedMarkets = new ArrayList<>();
    private final LongHashSet searchedIds = new LongHashSet();
    private final Predicate<Session> isOwner = this::isOwner;
    private final Predicate<Market> endIfSettled = this::endIfSettled;
    private final Consumer<Session> queryAction = this::query;
    private boolean isStarted;
    private boolean isPreparing;
    private long preparedNs;
    private long nowNs;
    private long nextQueryNs;
    private long nextProbeNs;
    private long nextFullProbeNs;
    private long lastOpenNs;
    private long lastSearchNs;

    /**
     * Creates a locator without markets.
     *
     * @param timeoutNs how long a market may have no owner before its appends throw.
     * @param deadAfterNs how long a queried node may be unresponsive before it is considered dead.
     * @param sessions  the client's sessions with nodes.
     */
    OwnerLocator(final long timeoutNs, final long deadAfterNs, final Sessions sessions)
    {
        this.timeoutNs = timeoutNs;
        this.deadAfterNs = deadAfterNs;
        this.sessions = sessions;
    }

    /** Enables discovery, once the first node has granted a session. */
    void begin(final long timeNs)
    {
        isStarted = true;
        lastOpenNs = timeNs;
        nextQueryNs = timeNs;
        nextProbeNs = timeNs;
        nextFullProbeNs = timeNs;
    }

    Market market(final long id)
    {
        return markets.get(id);
    }

    /** Like {@link #market}, but also finds a forgotten market, so that there is never a second object for it. */
    Market opened(final long id)
    {
        final Market market = markets.get(id);
        final WeakReference<Market> reference = null == market ? forgotten.get(new Market.WeakKey(id)) : null;

        return null == reference ? market : reference.get();
    }

    /** Stops tracking a market that has been deleted. */
    void forget(final Market market)
    {
        market.ownerLocation().onUnknown("the nodes have no market '" + market.name() + "': it has been deleted, or was never " +
            "created; check 'belay market list'");
        markets.remove(market.id());
        forgotten.put(market.weakKey(), new WeakReference<>(market));
    }

    /** Searches again for a forgotten market that the application uses. A node with a new disk learns of markets late. */
    void resumeIfForgotten(final Market market, final NanoClock clock)
    {
        if (!markets.containsKey(market.id()))
        {
            add(market);
            market.ownerLocation().restartTimeout(clock.nanoTime());
            startSearch(market, clock.nanoTime());
        }
    }

    int marketCount()
    {
        return markets.size();
    }

    void add(final Market market)
    {
        markets.put(market.id(), market);
    }

    void remove(final Market market)
    {
        markets.remove(market.id());
        searchedMarkets.remove(market);
        searchedIds.remove(market.id());
    }

    /** Returns the session with the market's owner, or with the home node if the owner is unknown. */
    Session ownerOf(final long marketId)
    {
        final Market market = markets.get(marketId);

        return null == market || null == market.ownerLocation().session() ?
            sessions.home() : market.ownerLocation().session();
    }

    boolean isDiscovering()
    {
        return isStarted &&
            (isPreparing || !searchedMarkets.isEmpty() || sessions.hasOtherThanHome() || !sessions.home().isOpen());
    }

    /** Returns whether no node has been reachable for the whole timeout. */
    boolean isIsolated(final long timeNs)
    {
        return isDiscovering() && timeNs - lastOpenNs >= timeoutNs;
    }

    /** Starts discovery for every market whose owner's session has ended. */
    void onSessionLost(final Session session, final long timeNs)
    {
        lastOpenNs = session.isGranted() ? timeNs : lastOpenNs;
        for (final Market market : markets.values())
        {
            market.ownerLocation().onAnySessionLost();
            if (market.ownerLocation().isAt(session))
            {
                onOwnerLost(market, timeNs);
            }
        }
    }

    /** Starts discovery for a market whose owner has given it up or disconnected. */
    void onOwnerLost(final Market market, final long timeNs)
    {
        market.ownerLocation().onOwnerLost(timeNs);
        startSearch(market, timeNs);
        nextQueryNs = timeNs;
    }

    /** Starts probing an unresponsive node, which may have died and lost its markets to another node. Rate limited. */
    void probe(final Session session, final long timeNs)
    {
        if (null == session || timeNs - nextProbeNs < 0)
        {
            return;
        }

        nextProbeNs = timeNs + PROBE_INTERVAL_NS;
        final boolean isFullProbeDue = timeNs - nextFullProbeNs >= 0 && session.isUnresponsiveFor(timeNs, FULL_PROBE_AFTER_NS);
        final int limit = isFullProbeDue || markets.size() <= MarketCounts.FEW_MAX ? Integer.MAX_VALUE : QueryPacer.SAMPLE_SIZE;
        int count = 0;
        for (final Market market : markets.values())
        {
            if (count < limit && market.ownerLocation().isAt(session))
            {
                startSearch(market, timeNs);
                count++;
            }
        }

        nextFullProbeNs = count > QueryPacer.SAMPLE_SIZE ? timeNs + FULL_PROBE_INTERVAL_NS : nextFullProbeNs;
    }

    /** Notes that a market's owner has refused an append for lack of replicas, or leaves one waiting. */
    void onStall(final Market market, final long timeNs)
    {
        market.ownerLocation().onStall(timeNs);
        if (market.ownerLocation().isInDoubt(timeNs) && searchedIds.add(market.id()))
        {
            searchedMarkets.add(market);
        }
    }

    private void startSearch(final Market market, final long timeNs)
    {
        market.ownerLocation().startSearch(timeNs);
        if (searchedIds.add(market.id()))
        {
            searchedMarkets.add(market);
        }
    }

    /** Makes the next query due immediately, because another node has become available. */
    void queryNow(final long timeNs)
    {
        nextQueryNs = timeNs;
    }

    /** Connects to the other nodes ahead of an announced hand-over, so that appends need not wait for the new session. */
    private void prepareForHandover(final long timeNs)
    {
        isPreparing = true;
        preparedNs = timeNs + PREPARE_NS;
        lastSearchNs = timeNs; // Keeps the additional sessions open for at least one more timeout.
        nextQueryNs = timeNs;
    }

    /** Runs one round of discovery, if one is due. */
    void step(final long timeNs)
    {
        if (!isDiscovering() || timeNs - nextQueryNs < 0)
        {
            return;
        }

        nowNs = timeNs;
        isPreparing &= timeNs - preparedNs < 0;
        nextQueryNs = timeNs + (isPreparing || isUrgent() ?
            Math.max(QUERY_INTERVAL_NS, Math.min(PROBE_INTERVAL_NS, searchedMarkets.size() * INTERVAL_PER_MARKET_NS)) :
            PROBE_INTERVAL_NS);
        searchedMarkets.forEach(this::dropUnresponsiveOwner);
        if (isPreparing || !sessions.home().isOpen() || needsAllNodes())
        {
            sessions.connectAll();
            searchedMarkets.forEach(this::checkForFailure);
        }

        sessions.forEachOpen(queryAction);
        lastOpenNs = sessions.isAnyOpen() ? timeNs : lastOpenNs;
        if (!searchedMarkets.isEmpty())
        {
            lastSearchNs = timeNs;
            searchedMarkets.removeIf(endIfSettled);
        }
        else if (timeNs - lastSearchNs >= timeoutNs && sessions.home().isOpen()) // Otherwise the next round reopens them.
        {
            sessions.closeUnused(isOwner); // A node that owns none of the client's markets has no outcomes pending by this time.
        }
    }

    /**
     * Drops an owner that has been unresponsive for too long, since appends sent to it would be UNKNOWN. Queries to it continue.
     */
    private void dropUnresponsiveOwner(final Market market)
    {
        final Session session = market.ownerLocation().session();
        if (null != session && session.isUnresponsiveFor(nowNs, deadAfterNs))
        {
            sessions.onUnresponsive(session);
            market.ownerLocation().onOwnerLost(nowNs - deadAfterNs);
        }
    }

    private boolean endIfSettled(final Market market)
    {
        final boolean isSettled = !market.ownerLocation().isSearching() && !market.ownerLocation().isInDoubt(nowNs);
        if (isSettled)
        {
            searchedIds.remove(market.id());
        }

        return isSettled;
    }

    private boolean isUrgent()
    {
        for (int i = searchedMarkets.size() - 1; i >= 0; i--)
        {
            final OwnerLocation location = searchedMarkets.get(i).ownerLocation();
            if (!location.hasError() && (location.isSearching() || !location.isInDoubt(nowNs)))
            {
                return true;
            }
        }

        return false;
    }

    private boolean needsAllNodes()
    {
        for (int i = searchedMarkets.size() - 1; i >= 0; i--)
        {
            if (searchedMarkets.get(i).ownerLocation().needsAllNodes(nowNs))
            {
                return true;
            }
        }

        return false;
    }

    /** Queries one node. An unresponsive owner is at first the only node queried, because it is usually just slow. */
    private void query(final Session session)
    {
        if (!session.mayQuery(nowNs, PROBE_INTERVAL_NS))
        {
            return;
        }

        final boolean isFullRound = session.pacer().isFullRoundDue();
        int dueCount = 0;
        int sentCount = 0;
        for (int i = searchedMarkets.size() - 1; i >= 0; i--)
        {
            final Market market = searchedMarkets.get(i);
            final OwnerLocation location = market.ownerLocation();
            final boolean isDue = location.needsAllNodes(nowNs) ?
                isFullRound || isJustLost(location, session) || session.pacer().isInSample(i, searchedMarkets.size()) :
                location.isAt(session);
            dueCount += isDue ? 1 : 0;
            sentCount += isDue && session.openMarket(Session.DISCOVERY_ID, market) ? 1 : 0;
        }

        session.pacer().endRound(sentCount, isFullRound && sentCount == dueCount);
        if (sentCount > 0)
        {
            session.onQueried(nowNs);
        }
    }

    /** Such a market cannot wait for its turn in the sample, because its search soon believes the responses that it has. */
    private boolean isJustLost(final OwnerLocation location, final Session session)
    {
        return null == location.session() && nowNs - location.lostNs() < RESPONSES_TIMEOUT_NS &&
            !location.hasDeniedOwnership(session.nodeName());
    }

    private boolean isOwner(final Session session)
    {
        for (final Market market : markets.values())
        {
            if (market.ownerLocation().isAt(session))
            {
                return true;
            }
        }

        return false;
    }

    /** Throws if discovery has failed for the market. */
    void requireOwner(final Market market, final long timeNs)
    {
        nowNs = timeNs;
        checkForFailure(market);
        if (null == market.ownerLocation().session())
        {
            market.ownerLocation().throwIfError();
        }
    }

    /** Records an error for the market if its owner is out of reach, or if no owner was found within the timeout. */
    private void checkForFailure(final Market market)
    {
        final OwnerLocation location = market.ownerLocation();
        final String owner = location.ownerName();
        if (null != location.session() || !location.isSearching())
        {
            return;
        }

        if (location.isUnknownToAll() && (nowNs - location.lostNs() >= timeoutNs ||
            (!location.hasLostSession() && (owner.isEmpty() || location.hasDeniedOwnership(owner)) &&
            sessions.allReachableMatch(location::hasDeniedOwnership))))
        {
            forget(market);
            return;
        }

        // An owner that was reachable before may restart, so wait for it instead of reporting it as out of reach.
        if (!owner.isEmpty() && !sessions.wasReachable(owner) && !sessions.isReachable(owner) &&
            !mayFindOtherOwner(location, nowNs))
        {
            location.setError(BelayException.Code.NOT_OWNER, unreachableOwnerMessage(market.name(), owner, sessions.isRemote()));
        }
        else if (nowNs - location.lostNs() >= timeoutNs)
        {
            final String why = sessions.whyNotGranted(owner);
            location.setError(BelayException.Code.NODE_LOST, "market '" + market.name() + "' has had no owner on this" +
                " machine" + (sessions.isRemote() ? ", or on any reachable machine," : "") + " for " +
                timeoutNs / 1_000_000 + " ms" + (!why.isEmpty() ? ": " + why : sessions.lastLoss().isEmpty() ? "" :
                ": " + sessions.lastLoss()) + "; check 'belay status'");
        }
    }

    /**
     * Returns whether a node that may own a market has yet to respond. The report of a node without a replica of the market
     * is outdated for a while after a failover, and in earlier releases for good.
     */
    boolean mayFindOtherOwner(final OwnerLocation location, final long timeNs)
    {
        return timeNs - location.lostNs() < Math.min(RESPONSES_TIMEOUT_NS, timeoutNs / 2) &&
            !sessions.allReachableMatch(location::hasDeniedOwnership);
    }

    static String unreachableOwnerMessage(final String market, final String owner, final boolean isRemote)
    {
        return "node '" + owner + "' owns market '" + market + "', but does not use this client's media driver. If it uses " +
            "another driver on this machine, specify that driver's directory; if it runs on another machine, " +
            (isRemote ? "set belay.node." + owner + ".clients=HOST:PORT on the nodes, or give this client its address" :
                "run the client on that machine with the same client id, or enable remote access for this client") +
            ". Only if 'belay cluster status' shows that the node is dead, restart it, or make another node the owner with " +
            "'belay promote'";
    }

    static String replacedMessage(final String market)
    {
        return "a later process with the same client id has appended to market '" + market + "', and has replaced this process " +
            "there; to continue in this process, close its client and connect a new one";
    }

    /**
     * Processes a node's response to a query for a market's owner.
     *
     * @return true if the market's known owner has changed.
     */
    boolean onMarketOpened(
        final Session session, final RefusalCode code, final Market market, final long epoch, final String ownerName,
        final long timeNs)
    {
        final OwnerLocation location = market.ownerLocation();
        if (RefusalCode.NONE == code)
        {
            if (location.isAt(session) && !ownerName.equals(session.nodeName()))
            {
                prepareForHandover(timeNs);
            }

            final boolean isOwnerChange = location.onOwnershipClaim(session, epoch, timeNs);
            session.pacer().onResponse(isOwnerChange);

            return isOwnerChange;
        }

        session.pacer().onResponse(false);
        location.onOwnershipDenied(session.nodeName(), RefusalCode.UNKNOWN_MARKET == code);
        if (RefusalCode.CLIENT_REPLACED == code)
        {
            location.fence(BelayException.Code.REPLACED, replacedMessage(market.name()));
        }
        else if (RefusalCode.FORBIDDEN == code && (null == location.session() || location.isAt(session)))
        {
            location.fence(BelayException.Code.REFUSED, forbiddenMessage(session.nodeName(), market.name()));
        }
        else if (RefusalCode.UNKNOWN_MARKET == code && location.isAt(session))
        {
            forget(market);
        }
        else if (RefusalCode.NOT_OWNER == code)
        {
            location.onOwnerReported(ownerName, epoch);
            if (location.isAt(session))
            {
                onOwnerLost(market, timeNs);
            }
        }

        return false;
    }

    static String forbiddenMessage(final String nodeName, final String market)
    {
        return "permission denied: at node '" + nodeName + "', this client's secret does not include market '" + market +
            "'. Add it to the secret's line in the secret file of every server, and connect again";
    }
}
