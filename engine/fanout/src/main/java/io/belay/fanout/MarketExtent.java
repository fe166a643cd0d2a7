package io.belay.fanout;

import io.belay.support.api.PublicApi;

/**
 * The range of a market's frames that a node retains, and the frame at a given time; see {@link BelayReader#extents}.
 * {@link ReadPosition#before} turns each of these txids into a start position. Immutable.
 *
 * @param oldestTxid the oldest retained frame; {@code nextTxid} if there is none.
 * @param txidAtTime the first retained frame whose timestamp is at or after the requested time; {@code nextTxid} if there is
 *                   none.
 * @param nextTxid   the txid of the next frame to be committed.
 */
@PublicApi
public record MarketExtent(long oldestTxid, long txidAtTime, long nextTxid)
{
}
