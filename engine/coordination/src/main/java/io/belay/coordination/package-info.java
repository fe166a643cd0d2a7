/**
 * A group that decides which of a market's two nodes may go on alone, when each has lost the other.
 * <p>
 * Where to begin: {@link io.belay.coordination.CoordinationState} is what its members agree on;
 * {@link io.belay.coordination.CoordinatorArbiter} asks them for a node, by way of a {@link io.belay.coordination.ReplicatedLog}.
 * <p>
 * The group is not asked who owns a market: the journals say that, and fence each other. It gives one right, which an epoch
 * with two disks ends. So a market goes on without the group as long as it has both.
 */
package io.belay.coordination;
