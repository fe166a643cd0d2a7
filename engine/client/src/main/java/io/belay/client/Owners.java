package io.belay.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.agrona.collections.Long2ObjectHashMap;

/**
 * Knows which node owns which market of a client. Where that is not known, or in doubt, it asks all nodes that can be reached
 * again and again until one says that it does.
 */
final class Owners
{
    private static final long ASK_INTERVAL_NS = 5_000_000;
    /** With a thousand markets a node is not asked more often than ten thousand times a second. */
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
     * @param timeoutNs after which a market without an owner is an error.
     * @param silenceNs after which a node that was asked is taken for dead.
     * @param sessions  with the nodes.
     */
    Owners(final long timeoutNs, final long silenceNs, final Sessions sessions)
    {
        this.timeoutNs = timeoutNs;
        this.silenceNs = silenceNs;
        this.sessions = sessions;
    }

    /** The first node has taken the client: from now on another one is looked for when it is lost. */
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

    /** The node that owns a market as far as is known, else the one that the client was told to connect to. */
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

    /** Whether no node could be asked for so long that there is none. */
    boolean isAlone(final long timeNs)
    {
        return isSeeking() && timeNs - lastOpenNs >= timeoutNs;
    }

    /** A session has ended, and with it all that the node owned. */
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

    /** The market's node does not own it any more, or is gone. */
    void lose(final Market market, final long timeNs)
    {
        market.whereabouts().lose(timeNs);
        seek(market, timeNs);
        nextAskNs = timeNs;
    }

    /** A node is silent: it may be dead, and another one own its markets by now. */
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

    /** One more node can be asked. */
    void askNow(final long timeNs)
    {
        nextAskNs = timeNs;
    }

    /** An owner is about to hand a market over: what its successor needs to know is told before appends wait for it. */
    private void prepare(final long timeNs)
    {
        isPreparing = true;
        preparedNs = timeNs + PREPARE_NS;
        lastSoughtNs = timeNs; // So long it stays connected at least.
        nextAskNs = timeNs;
    }

    /** Goes on looking. */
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
            sessions.leave(isOwner); // Whoever owns nothing of the client's owes it no outcome any more.
        }
    }

    /** Whoever is silent for that long is dead, or as good as dead: what it is sent would end UNKNOWN. It is asked on. */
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

    /** A silent node is asked alone at first: mostly it is only slow. */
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

    /** Throws when nobody on this machine can take appends to a market. */
    void requireOwner(final Market market, final long timeNs)
    {
        nowNs = timeNs;
        judge(market);
        if (null == market.whereabouts().session())
        {
            market.whereabouts().requireHope();
        }
    }

    /** Says so when nobody on this machine can take appends to a market. */
    private void judge(final Market market)
    {
        final Whereabouts place = market.whereabouts();
        final String owner = place.ownerName();
        if (null != place.session() || !place.isSought())
        {
            return;
        }

        // A market whose owner died here is waited for: it is not elsewhere.
        if (!owner.isEmpty() && !sessions.wasHere(owner) && !sessions.isHere(owner))
        {
            place.despair(BelayException.Code.NOT_OWNER, elsewhere(market.name(), owner, sessions.isRemote()));
        }
        else if (nowNs - place.lostNs() >= timeoutNs)
        {
            final String why = sessions.whyNotGranted(owner);
            place.despair(BelayException.Code.NODE_LOST, "market '" + market.name() + "' has had no owner on this" +
                " machine" + (sessions.isRemote() ? ", or on another one that answers," : "") + " for " +
                timeoutNs / 1_000_000 + " ms" + (!why.isEmpty() ? ": " + why : sessions.lastLoss().isEmpty() ? "" :
                ": " + sessions.lastLoss()) + "; look at 'belay status'");
        }
    }

    static String elsewhere(final String market, final String owner, final boolean isRemote)
    {
        return "node '" + owner + "' owns market '" + market + "', and is not at this machine's media driver. When it is dead," +
            " start it again, or make another one the owner by 'belay promote'; when it has a driver of its own here, " +
            "name that one's directory; when it runs on another machine, " +
            (isRemote ? "say where: set belay.node." + owner + ".clients=HOST:PORT at the nodes, or name it to this client" :
                "go on in a process beside it, with the same client id, or let this client reach other machines");
    }

    static String replaced(final String market)
    {
        return "a later process with the same client id has appended to market '" + market + "', and has taken the place" +
            " of this one there; if this one shall go on, close its client and connect a new one";
    }

    /**
     * A node says whether it owns a market.
     *
     * @return whether the market is owned by another node than before, as far as was known.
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
