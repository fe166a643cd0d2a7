package io.belay.replication.client;

import io.belay.journal.ClientWindows;
import io.belay.sbe.client.AppendDecoder;
import io.belay.sbe.client.RefusalCode;
import io.belay.support.internal.NamePatterns;
import io.belay.transport.OutboundStream;
import io.belay.wire.internal.RefusalCounts;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.collections.MutableInteger;

/**
 * The session of one client process with this node.
 */
public final class ClientSession
{
    /** The incarnation of a session that has not opened the market. */
    static final long NOT_OPENED = -1;

    /** The refusal count sent by a client that does not require its appends to be written in order. */
    static final long ANY_ORDER = AppendDecoder.refusalsSeenNullValue();

    /**
     * How long a client can be assumed to stay connected to an announced owner. Clients keep the connection for several seconds.
     */
    private static final long CONNECTED_NS = 1_000_000_000L;

    final long id;
    final long clientId;
    /** Whether this is the first process to use the client id. */
    final boolean isNewClient;
    final String name;
    public final OutboundStream stream;
    final int sourceId;
    /** Whether the client runs on another machine. */
    public final boolean isRemote;
    /** The number of appends in flight over all sessions. */
    private final MutableInteger totalInFlight;
    final UnsentOutcomes unsentOutcomes = new UnsentOutcomes();
    private final Long2LongCounterMap inFlight = new Long2LongCounterMap(0);
    final Long2LongCounterMap refusals = new Long2LongCounterMap(0);
    private final Long2LongHashMap incarnations = new Long2LongHashMap(NOT_OPENED);
    private final LongHashSet fencedMarkets = new LongHashSet();
    private final LongHashSet usedByOthers = new LongHashSet();
    /** Whether the client has requested early acknowledgements. */
    boolean wantsEarlyAcks;
    /** Whether the client has requested batches, each of which a journal may then store as one record. */
    boolean usesBatches;
    boolean acceptsRanges;
    boolean knowsClosedMarkets;
    /** The address and port of a remote client; empty for a local one. */
    String endpoint = "";
    /** The memory of the client's {@link PausedAppends} in all markets. */
    long pausedBytes;
    boolean isStuck;
    long stuckSinceNs;
    private int nextOwnerNodeId;
    private long nextOwnerNs;
    private boolean closed;
    private NamePatterns markets = NamePatterns.ALL;
    /** The ids of the markets that have matched {@link #markets}; null if there is no limit. */
    private LongHashSet permittedMarkets;

    ClientSession(
        final long id,
        final long clientId,
        final boolean isNewClient,
        final String name,
        final OutboundStream stream,
        final int sourceId,
        final boolean isRemote,
        final MutableInteger totalInFlight)
    {
        this.totalInFlight = totalInFlight;
        this.id = id;
        this.clientId = clientId;
        this.isNewClient = isNewClient;
        this.name = name;
        this.stream = stream;
        this.sourceId = sourceId;
        this.isRemote = isRemote;
    }

    void limitTo(final NamePatterns patterns)
    {
        markets = patterns;
        permittedMarkets = patterns.isLimited() ? new LongHashSet() : null;
    }

    /** Returns the markets that the client's secret includes. */
    public NamePatterns markets()
    {
        return markets;
    }

    boolean mayUse(final long marketId, final ClientMarket market)
    {
        return null == permittedMarkets || permittedMarkets.contains(marketId) ||
            (markets.matches(market.market.name()) && permittedMarkets.add(marketId));
    }

    /** Returns whether the session was opened over this stream from another machine. */
    public boolean isFromRemote(final int source)
    {
        return isRemote && sourceId == source;
    }

    /**
     * Returns the number of appends to a market that await their outcome. The window is per market, so that a stalled market
     * cannot exhaust the window of others.
     */
    long inFlight(final long marketId)
    {
        return inFlight.get(marketId);
    }

    void onAppendAccepted(final long marketId)
    {
        addInFlight(marketId, 1);
    }

    void addInFlight(final long marketId, final int count)
    {
        inFlight.addAndGet(marketId, count);
        totalInFlight.addAndGet(count);
    }

    void onAppendCompleted(final long marketId)
    {
        addInFlight(marketId, -1);
    }

    /** Counts an outcome other than DURABLE that is sent to the client. */
    void countRefusal(final long marketId)
    {
        refusals.incrementAndGet(marketId);
    }

    RefusalCode closedMarketCode()
    {
        return knowsClosedMarkets ? RefusalCode.MARKET_CLOSED : RefusalCode.BAD_REQUEST;
    }

    void forgetMarket(final long marketId)
    {
        refusals.remove(marketId);
        incarnations.remove(marketId);
        fencedMarkets.remove(marketId);
        if (null != permittedMarkets)
        {
            permittedMarkets.remove(marketId);
        }
    }

    /** Returns whether the client had seen all its refusals when it sent an append, or does not require ordering. */
    boolean isInOrder(final long marketId, final long refusalsSeen)
    {
        return ANY_ORDER == refusalsSeen || refusalsSeen == RefusalCounts.encode(refusals.get(marketId));
    }

    /** Returns the client's incarnation in a market, 0 if none has been assigned yet, or {@link #NOT_OPENED}. */
    long incarnation(final long marketId)
    {
        return incarnations.get(marketId);
    }

    void incarnation(final long marketId, final long number)
    {
        incarnations.put(marketId, number);
    }

    /** Records that the client was told to connect to the next owner of one of its markets. */
    void onNextOwnerAnnounced(final int nodeId, final long nowNs)
    {
        nextOwnerNodeId = nodeId;
        nextOwnerNs = nowNs;
    }

    /** Returns whether the client was told to connect to the node so recently that it cannot have disconnected again. */
    boolean isConnectingTo(final int nodeId, final long nowNs)
    {
        return nodeId == nextOwnerNodeId && nowNs - nextOwnerNs < CONNECTED_NS;
    }

    long connectingSinceNs()
    {
        return nextOwnerNs;
    }

    /**
     * Fences this session in a market, because its process has reopened the market in a newer session and abandoned the appends
     * that are still in transit here.
     */
    void fence(final long marketId)
    {
        fencedMarkets.add(marketId);
    }

    boolean isFenced(final long marketId)
    {
        return !fencedMarkets.isEmpty() && fencedMarkets.contains(marketId);
    }

    /**
     * Records that an earlier incarnation of the client has used a sequence, so that all retries with that sequence are refused
     * too.
     */
    void markUsedByAnother(final long clientSequence, final int window)
    {
        if (Math.max(ClientWindows.WINDOW, 2 * window) == usedByOthers.size())
        {
            usedByOthers.clear(); // The set exceeds what a client may have in flight, so those sequences will not be retried.
        }

        usedByOthers.add(clientSequence);
    }

    boolean isUsedByAnother(final long clientSequence)
    {
        return !usedByOthers.isEmpty() && usedByOthers.contains(clientSequence);
    }

    public boolean isClosed()
    {
        return closed;
    }

    void close()
    {
        if (!closed)
        {
            closed = true;
            stream.close();
        }
    }
}
