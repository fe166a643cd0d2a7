/**
 * The owner's log of a market, and the types that the other replication packages share.
 * <p>
 * Begin reading at {@link io.belay.replication.log.MarketLog}, the only class in a running node that assigns an entry its
 * position, txid, epoch and timestamp. Positions number all entries and txids number only frames; both are contiguous.
 * <p>
 * Invariants:
 * <ul>
 * <li>An entry is added to the history if and only if the WAL stream has accepted it.</li>
 * <li>The committed position never exceeds the last position written.</li>
 * <li>No frame's timestamp exceeds the committed clock ceiling (the timestamp upper bound). The next owner starts above that
 *     ceiling, so timestamps keep increasing even if its clock is behind.</li>
 * </ul>
 */
@Internal
package io.belay.replication.log;

import io.belay.support.api.Internal;
