/**
 * Replicates each market's log to two nodes, and acknowledges an append once it is fsynced at W replicas.
 * <p>
 * Begin reading at {@link io.belay.replication.Replication}, which wires up the agents of one node in production, the simulator
 * and tests. {@code OwnerAgent} accepts appends and counts acknowledgements. {@code JournalAgent} stores and acknowledges the
 * entries that owners send. {@code SnapshotAgent} stores and replicates application snapshots, and triggers the renewal of the
 * clock ceilings of idle markets. The adapters decode messages and dispatch them to the subpackages.
 * <p>
 * Dependencies between the subpackages are acyclic: {@code client} depends on {@code log}, {@code feed} on both, and {@code term}
 * on all three; {@code replica} and {@code snapshot} depend only on {@code log}. {@code FrameSink} and {@code MarketDefinition}
 * are shared by the subpackages, but must stay in this package because programs built against 0.1.0 refer to them here.
 * <p>
 * An append passes through {@code client}, {@code log} and, at each replica, {@code replica}. The acknowledgements are counted in
 * {@code feed}, and the outcome is sent by {@code client}. The owner treats its local journal as an ordinary replica, so both
 * replicas use the same code path and are counted in the same way.
 * <p>
 * The subpackages are deterministic state machines: their inputs are messages and the current time, and their outputs are
 * messages written to streams. The simulator can therefore run a whole cluster on one thread.
 */
@Internal
package io.belay.replication;

import io.belay.support.api.Internal;
