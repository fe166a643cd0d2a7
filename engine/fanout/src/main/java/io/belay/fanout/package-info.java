/**
 * The reader library, which delivers each committed frame of a market once and in order, without slowing the node down.
 * <p>
 * Start with {@link io.belay.fanout.BelayReader}, which has a complete example. Its API consists of that class,
 * {@link io.belay.fanout.FrameHandler}, {@link io.belay.fanout.CommittedFrame}, {@link io.belay.fanout.ReadPosition},
 * {@link io.belay.fanout.ReaderException}, {@link io.belay.fanout.WhenGone}, {@link io.belay.fanout.Jump},
 * {@link io.belay.fanout.MarketExtent} and {@link io.belay.fanout.Archive}. The other public types exist for Belay's own modules.
 * <h2>Implementation notes</h2>
 * <p>
 * {@link io.belay.fanout.LiveLogWriter} is the node's side. A reader takes the entries of the node's journal without gaps
 * ({@link io.belay.fanout.LocalLog}), separates them by market ({@link io.belay.fanout.CommittedFrames}), and buffers each entry
 * until it is known to be committed ({@link io.belay.fanout.FollowedMarket}). {@link io.belay.fanout.PositionResetFrames} reopens
 * this pipeline for a reader that resets its position when that position is no longer available.
 * <p>
 * <b>The node writes each entry once, into a broadcast ring that overwrites old entries,</b> and each commit into a table. The
 * node's cost therefore does not depend on the number of readers, and no reader exerts back pressure. A reader that has been
 * lapped reads the journal files until the ring contains its next entry again.
 * <p>
 * <b>There is no thread between the owner and its readers,</b> because one hand-off between threads takes as long as the rest of
 * the path. The ring therefore contains uncommitted entries, and readers wait for the commit watermark. A watermark is only a
 * position, and does not identify the history that it refers to. A reader therefore applies a watermark only after it has read
 * everything that was in the journal when it sampled that watermark.
 */
package io.belay.fanout;
