package io.belay.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.agrona.collections.Long2ObjectHashMap;

/**
 * Tracks which node owns each market of a client. While an owner is unknown or unresponsive, this class repeatedly queries all
 * reachable nodes until one claims the market.
 */
final class Owners
{
    private static final long ASK_INTERVAL_NS = 5_000_000;
    /** Added to the query interval for each market, which limits a node to 10,000 queries per second with 1,000 markets. */
    private static final long QUESTION_NS = 100_000;
    private static final long DOUBT_INTERVAL_NS = 100_000_000;
    private static final long PREPARE_NS = 100_000_000;

    private final long timeoutNs;
    private final long silenceNs;
    private final Sessions sessions;
    private final Long2ObjectHashMap<Market> markets = new Long2ObjectHashMap<>();
    private final List<Market> sought = new ArrayList<>();
    private final Predicate<Session> isOwner = this::isOwner;
    private final Consumer<Session> asking = this::ask;
    private boolean isSettled;
    private boolean isPreparing;
    private long preparedNs;
    private long nowNs;
    private long nextAskNs;
    private long nextDoubtNs;
    private long lastOpenNs;
    private long lastSoughtNs;

    /**
     * Creates a locator without markets.
     *
     * @param timeoutNs how long a market may have no owner before its appends throw.
     * @param silenceNs how long a queried node may be unresponsive before it is considered dead.
     * @param sessions  the client's sessions with nodes.
     */
    Owners(final long timeoutNs, final long silenceNs, final Sessions sessions)
    {
        this.timeoutNs = timeoutNs;
        this.silenceNs = silenceNs;
        this.sessions = sessions;
    }

    /** Enables discovery, once the first node has granted a session. */
    void begin(final long timeNs)
    {
        isSettled = true;
        lastOpenNs = timeNs;
        nextAskNs = timeNs;
        nextDoubtNs = timeNs;
    }

    Market market(final long id)
    {
        return markets.get(id);
    }

    void add(final Market market)
    {
        markets.put(market.id(), market);
    }

    void remove(final Market market)
    {
        markets.remove(market.id());
        sought.remove(market);
    }

    /** Returns the session with the market's owner, or with the home node if the owner is unknown. */
    Session ownerOf(final long marketId)
    {
        final Market market = markets.get(marketId);

        return null == market || null == market.whereabouts().session() ?
            sessions.home() : market.whereabouts().session();
    }

    boolean isSeeking()
    {
        return isSettled && (isPreparing || !sought.isEmpty() || sessions.isAnyBesideHome() || !sessions.home().isOpen());
    }

    /** Returns whether no node has been reachable for the whole timeout. */
    boolean isAlone(final long timeNs)
    {
        return isSeeking() && timeNs - lastOpenNs >= timeoutNs;
    }

    /** Starts discovery for every market whose owner's session has ended. */
    void loseAll(final Session session, final long timeNs)
    {
        lastOpenNs = session.isGranted() ? timeNs : lastOpenNs;
        for (final Market market : markets.values())
        {
            if (market.whereabouts().isAt(session))
            {
                lose(market, timeNs);
            }
        }
    }

    /** Starts discovery for a market whose owner has given it up or disconnected. */
    void lose(final Market market, final long timeNs)
    {
        market.whereabouts().lose(timeNs);
        seek(market, timeNs);
        nextAskNs = timeNs;
    }

    /** Starts probing an unresponsive node, which may have died and lost its markets to another node. Rate limited. */
    void doubt(final Session session, final long timeNs)
    {
        if (null == session || timeNs - nextDoubtNs < 0)
        {
            return;
        }

        nextDoubtNs = timeNs + DOUBT_INTERVAL_NS;
        for (final Market market : markets.values())
        {
            if (market.whereabouts().isAt(session))
            {
                seek(market, timeNs);
            }
        }
    }

    private void seek(final Market market, final long timeNs)
    {
        market.whereabouts().seek(timeNs);
        if (!sought.contains(market))
        {
            sought.add(market);
        }
    }

    /** Makes the next query due immediately, because another node has become available. */
    void askNow(final long timeNs)
    {
        nextAskNs = timeNs;
    }

    /** Connects to the other nodes ahead of an announced hand-over, so that appends need not wait for the new session. */
    private void prepare(final long timeNs)
    {
        isPreparing = true;
        preparedNs = timeNs + PREPARE_NS;
        lastSoughtNs = timeNs; // Keeps the additional sessions open for at least one more timeout.
        nextAskNs = timeNs;
    }

    /** Runs one round of discovery, if one is due. */
    void step(final long timeNs)
    {
        if (!isSeeking() || timeNs - nextAskNs < 0)
        {
            return;
        }

        nowNs = timeNs;
        isPreparing &= timeNs - preparedNs < 0;
        nextAskNs = timeNs + (isPreparing || isUrgent() ?
            Math.max(ASK_INTERVAL_NS, Math.min(DOUBT_INTERVAL_NS, sought.size() * QUESTION_NS)) : DOUBT_INTERVAL_NS);
        sought.forEach(this::loseWhenSilent);
        if (isPreparing || !sessions.home().isOpen() || isAnyLost())
        {
            sessions.reachAll();
            sought.forEach(this::judge);
        }

        sessions.forEachOpen(asking);
        lastOpenNs = sessions.isAnyOpen() ? timeNs : lastOpenNs;
        if (!sought.isEmpty())
        {
            lastSoughtNs = timeNs;
            sought.removeIf((market) -> !market.whereabouts().isSought());
        }
        else if (timeNs - lastSoughtNs >= timeoutNs)
        {
            sessions.leave(isOwner); // A node that owns none of the client's markets has no outcomes pending by this time.
        }
    }

    /**
     * Drops an owner that has been unresponsive for too long, since appends sent to it would be UNKNOWN. Queries to it continue.
     */
    private void loseWhenSilent(final Market market)
    {
        final Session session = market.whereabouts().session();
        if (null != session && session.isSilentFor(nowNs, silenceNs))
        {
            sessions.silent(session);
            market.whereabouts().lose(nowNs - silenceNs);
        }
    }

    private boolean isUrgent()
    {
        for (int i = sought.size() - 1; i >= 0; i--)
        {
            if (!sought.get(i).whereabouts().isHopeless())
            {
                return true;
            }
        }

        return false;
    }

    private boolean isAnyLost()
    {
        for (int i = sought.size() - 1; i >= 0; i--)
        {
            if (sought.get(i).whereabouts().isLost(nowNs))
            {
                return true;
            }
        }

        return false;
    }

    /** Queries one node. An unresponsive owner is at first the only node queried, because it is usually just slow. */
    private void ask(final Session session)
    {
        if (!session.mayBeAsked(nowNs, DOUBT_INTERVAL_NS))
        {
            return;
        }

        boolean isAsked = false;
        for (int i = sought.size() - 1; i >= 0; i--)
        {
            final Market market = sought.get(i);
            if (market.whereabouts().isAt(session) || market.whereabouts().isLost(nowNs))
            {
                isAsked |= session.openMarket(Session.LOOKING, market);
            }
        }

        if (isAsked)
        {
            session.asked(nowNs);
        }
    }

    private boolean isOwner(final Session session)
    {
        for (final Market market : markets.values())
        {
            if (market.whereabouts().isAt(session))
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
        judge(market);
        if (null == market.whereabouts().session())
        {
            market.whereabouts().requireHope();
        }
    }

    /** Records an error for the market if its owner is out of reach, or if no owner was found within the timeout. */
    private void judge(final Market market)
    {
        final Whereabouts place = market.whereabouts();
        final String owner = place.ownerName();
        if (null != place.session() || !place.isSought())
        {
            return;
        }

        // An owner that was reachable before may restart, so wait for it instead of reporting it as out of reach.
        if (!owner.isEmpty() && !sessions.wasHere(owner) && !sessions.isHere(owner))
        {
            place.despair(BelayException.Code.NOT_OWNER, elsewhere(market.name(), owner, sessions.isRemote()));
        }
        else if (nowNs - place.lostNs() >= timeoutNs)
        {
            final String why = sessions.whyNotGranted(owner);
            place.despair(BelayException.Code.NODE_LOST, "market '" + market.name() + "' has had no owner on this" +
                " machine" + (sessions.isRemote() ? ", or on any reachable machine," : "") + " for " +
                timeoutNs / 1_000_000 + " ms" + (!why.isEmpty() ? ": " + why : sessions.lastLoss().isEmpty() ? "" :
                ": " + sessions.lastLoss()) + "; check 'belay status'");
        }
    }

    static String elsewhere(final String market, final String owner, final boolean isRemote)
    {
        return "node '" + owner + "' owns market '" + market + "', but does not use this client's media driver. If the node is " +
            "dead, restart it, or make another node the owner with 'belay promote'; if it uses another driver on this machine, " +
            "specify that driver's directory; if it runs on another machine, " +
            (isRemote ? "set belay.node." + owner + ".clients=HOST:PORT on the nodes, or give this client its address" :
                "run the client on that machine with the same client id, or enable remote access for this client");
    }

    static String replaced(final String market)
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
        final Whereabouts place = market.whereabouts();
        if (RefusalCode.NONE == code)
        {
            if (place.isAt(session) && !ownerName.equals(session.nodeName()))
            {
                prepare(timeNs);
            }

            return place.claimedBy(session, epoch);
        }

        if (RefusalCode.CLIENT_REPLACED == code)
        {
            place.end(BelayException.Code.REPLACED, replaced(market.name()));
        }
        else if (RefusalCode.NOT_OWNER == code)
        {
            place.told(ownerName, epoch);
            if (place.isAt(session))
            {
                lose(market, timeNs);
            }
        }

        return false;
    }
}
