/**
 * Decides which node owns a market, and starts and ends that node's terms.
 * <p>
 * Begin reading at {@link io.belay.replication.term.TermStateMachine}, the state machine of one market.
 * {@link io.belay.replication.term.MarketOwnership} is the node's view of the market's placement and of its own term. The other
 * components read that view, and {@link io.belay.replication.term.OwnerMarket} wires them together.
 * {@link io.belay.replication.term.MarketReplicas} manages the replicas to which a term writes: the local journal and the
 * standby's.
 * <p>
 * {@link io.belay.replication.term.OwnerRules} decides ownership: the owner is the node that created the newest established
 * epoch. {@link io.belay.replication.term.Promotion}, {@link io.belay.replication.term.Handover} and
 * {@link io.belay.replication.term.StandbyAssignment} are changes that an operator or another node requests. Each market runs one
 * change at a time.
 * <p>
 * A term starts in four steps. The local journal reports its log. The standby reports its log and is caught up. The owner writes
 * the EpochStart of a new epoch. Once that entry is durable on W replicas, the epoch is <em>established</em> and the owner
 * assigns txids.
 * <p>
 * Invariants:
 * <ul>
 * <li>Every change of owner, standby or W, and every restart of the owner, starts a new epoch. An epoch number contains the id of
 *     the node that created it, so two nodes never start the same epoch.</li>
 * <li>An owner assigns txids only in an established epoch.</li>
 * <li>A replica rejects an owner whose epoch is below the highest that it has accepted. Of two nodes that compete for a market,
 *     at most one can therefore reach its quorum.</li>
 * <li>Running degraded, at W=1, requires the degraded-mode permit, which at most one of the two journals holds. An operator can
 *     override this only by accepting loss or by confirming that the other disk is wiped.</li>
 * </ul>
 */
@Internal
package io.belay.replication.term;

import io.belay.support.api.Internal;
