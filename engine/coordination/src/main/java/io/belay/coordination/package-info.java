/**
 * The logic of the coordinator cluster, a Raft group that decides which of a market's two nodes may run degraded (at W=1) when
 * the nodes cannot reach each other.
 * <p>
 * Begin reading at {@link io.belay.coordination.CoordinationState}, the replicated state machine.
 * {@link io.belay.coordination.CoordinatorArbiter} is a node's client, which proposes commands through a
 * {@link io.belay.coordination.ReplicatedLog}.
 * <p>
 * The coordinators do not decide who owns a market: the journals record the owner and fence each other by epoch. The coordinators
 * only grant the degraded-mode permit, which ends with the next epoch that is established on two replicas. A market that has both
 * replicas therefore stays available without the coordinators.
 */
@Internal
package io.belay.coordination;

import io.belay.support.api.Internal;
