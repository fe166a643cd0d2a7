package io.belay.kv.serve;

import org.agrona.collections.Long2LongCounterMap;

/**
 * Limits the pending requests of each client in all shards that a process serves. A watch has a request in every shard of its
 * range, so the limit of one replica is not enough. Replicas take blocks of requests, and thus rarely share the lock.
 * Thread-safe.
 */
final class RequestQuotas
{
    /** The size of a block. A client needs none for this many requests in each shard. */
    static final int BLOCK_REQUESTS = 256;

    private static final int CLIENT_REQUESTS_MAX = 262_144;

    private final Long2LongCounterMap blocksBySession = new Long2LongCounterMap(0);
    private final int blocksMax;

    RequestQuotas()
    {
        this(CLIENT_REQUESTS_MAX / BLOCK_REQUESTS);
    }

    RequestQuotas(final int blocksMax)
    {
        this.blocksMax = blocksMax;
    }

    /**
     * Returns whether a session may have one more request, after taking a block if it needs one. Reads have one block more, so
     * that a client whose watches have used up its quota can still read.
     */
    boolean admit(final ClientSession session, final boolean isWatch)
    {
        return session.readsByTicket.size() < (session.blockCount + (isWatch ? 1 : 2)) * BLOCK_REQUESTS || takeBlock(session);
    }

    private synchronized boolean takeBlock(final ClientSession session)
    {
        if (blocksBySession.get(session.id()) >= blocksMax)
        {
            return false;
        }

        blocksBySession.incrementAndGet(session.id());
        session.blockCount++;

        return true;
    }

    /** Returns the blocks that a session no longer needs. It keeps some space, unless it has no requests. */
    void onReleased(final ClientSession session)
    {
        final int neededCount = (session.readsByTicket.size() + BLOCK_REQUESTS - 1) / BLOCK_REQUESTS;
        if (session.blockCount > neededCount)
        {
            returnBlocks(session, session.blockCount - neededCount);
        }
    }

    private synchronized void returnBlocks(final ClientSession session, final int count)
    {
        blocksBySession.addAndGet(session.id(), -count);
        session.blockCount -= count;
    }
}
