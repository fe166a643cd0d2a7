package io.belay.replication.client;

import io.belay.journal.ClientWindows;
import io.belay.sbe.client.AppendDecoder;
import io.belay.transport.OutboundStream;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.collections.MutableInteger;

/**
 * A trading process that is connected to this node.
 */
public final class ClientSession
{
    /** It has not opened the market. */
    static final long NO_LIFE = -1;

    /** Of a client that does not mind in which order its appends are taken. */
    static final long ANY_ORDER = AppendDecoder.refusalsSeenNullValue();

    /** Clients stay connected for some seconds. */
    private static final long CONNECTED_NS = 1_000_000_000L;

    final long id;
    final long clientId;
    /** Whether no other process has used the client's id before. */
    final boolean isNewClient;
    final String name;
    public final OutboundStream stream;
    final int sourceId;
    /** Whether the process is on another machine. */
    public final boolean isRemote;
    /** How many outcomes all sessions await. */
    private final MutableInteger awaited;
    final OwedOutcomes owed = new OwedOutcomes();
    private final Long2LongCounterMap inFlight = new Long2LongCounterMap(0);
    private final Long2LongCounterMap refusals = new Long2LongCounterMap(0);
    private final Long2LongHashMap lives = new Long2LongHashMap(NO_LIFE);
    private final LongHashSet left = new LongHashSet();
    private final LongHashSet usedByOthers = new LongHashSet();
    /** Whether it hears of its appends as soon as both replicas hold them. */
    boolean wantsHeld;
    /** Whether the client has asked for batches, and so reads ranges of outcomes. */
    boolean usesBatches;
    boolean isStuck;
    long stuckSinceNs;
    private int nextOwnerNodeId;
    private long nextOwnerNs;
    private boolean closed;

    ClientSession(
        final long id,
        final long clientId,
        final boolean isNewClient,
        final String name,
        final OutboundStream stream,
        final int sourceId,
        final boolean isRemote,
        final MutableInteger awaited)
    {
        this.awaited = awaited;
        this.id = id;
        this.clientId = clientId;
        this.isNewClient = isNewClient;
        this.name = name;
        this.stream = stream;
        this.sourceId = sourceId;
        this.isRemote = isRemote;
    }

    /** How many appends to a market await their outcome. One market that waits must not take the window of others. */
    long inFlight(final long marketId)
    {
        return inFlight.get(marketId);
    }

    void took(final long marketId)
    {
        addInFlight(marketId, 1);
    }

    void addInFlight(final long marketId, final int count)
    {
        inFlight.addAndGet(marketId, count);
        awaited.addAndGet(count);
    }

    void answered(final long marketId)
    {
        addInFlight(marketId, -1);
    }

    /** An append ended otherwise than DURABLE, and the client is told. */
    void refused(final long marketId)
    {
        refusals.incrementAndGet(marketId);
    }

    /** Whether a client knew of all its refusals when it sent an append, or does not mind the order. */
    boolean isInTurn(final long marketId, final long refusalsSeen)
    {
        return ANY_ORDER == refusalsSeen || refusalsSeen == refusals.get(marketId);
    }

    /** The number of the client's life in a market, 0 while it has none, or {@link #NO_LIFE}. */
    long life(final long marketId)
    {
        return lives.get(marketId);
    }

    void life(final long marketId, final long number)
    {
        lives.put(marketId, number);
    }

    /** The client connects to the node that is about to own one of its markets, unless it has just done so. */
    void connectsTo(final int nodeId, final long nowNs)
    {
        nextOwnerNodeId = nodeId;
        nextOwnerNs = nowNs;
    }

    /** Since when, if that was not so long ago that the client may have left the node again. */
    boolean isConnectingTo(final int nodeId, final long nowNs)
    {
        return nodeId == nextOwnerNodeId && nowNs - nextOwnerNs < CONNECTED_NS;
    }

    long connectingSinceNs()
    {
        return nextOwnerNs;
    }

    /** The client's process goes on with a market in a later session: what comes of it here was given up. */
    void leave(final long marketId)
    {
        left.add(marketId);
    }

    boolean hasLeft(final long marketId)
    {
        return !left.isEmpty() && left.contains(marketId);
    }

    /** An append was refused since an earlier process of the client has used its sequence: so is each further attempt. */
    void usedByAnother(final long clientSequence)
    {
        if (ClientWindows.WINDOW == usedByOthers.size())
        {
            usedByOthers.clear(); // More than a client may have in flight: of those nothing comes any more.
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
