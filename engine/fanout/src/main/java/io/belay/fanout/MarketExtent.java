package io.belay.fanout;

/**
 * Which frames of a market a node keeps, and where a time lies among them. {@link ReadPosition#before} makes a place of each.
 *
 * @param oldestTxid of the first frame that is kept; the next one when there is none.
 * @param txidAtTime of the first frame kept that was made at the time asked for, or later; the next one when there is none.
 * @param nextTxid   of the frame that is committed next.
 */
public record MarketExtent(long oldestTxid, long txidAtTime, long nextTxid)
{
}
