/**
 * Who follows the log: each committed frame once, in order, without a burden for the node.
 * <p>
 * Where to begin: {@link io.belay.fanout.BelayReader} reads, {@link io.belay.fanout.LiveLogWriter} is the node's side. A reader
 * gets the entries of the node's journal without a hole ({@code LocalLog}), sorts them by markets ({@code CommittedFrames}), and
 * holds each until it is known to be committed ({@code FollowedMarket}). {@code JumpingFrames} opens all of that anew for a
 * reader that goes on when its place is gone.
 * <p>
 * <b>The node writes each entry once, into a ring that forgets</b>, and each commit into a table. So any number of readers costs
 * it the same, and none can hold it up: who is overtaken reads the journal's files until the ring has the next entry again.
 * <p>
 * <b>There is no thread between the owner and its readers</b>, since each hand-over of a thread takes as long as the rest of the
 * way. So the ring holds entries that are not committed yet, and readers wait for the mark. A mark is a position, without the
 * history that it is of: it is believed once the reader has read all that was in the journal when it looked at the mark.
 */
package io.belay.fanout;
