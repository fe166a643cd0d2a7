/**
 * Keeps markets on two nodes, so that an append is acknowledged when W disks hold it.
 * <p>
 * {@link io.belay.replication.Replication} wires the agents of one node together, for production, the simulator and tests alike;
 * it is the way in. {@code OwnerAgent} takes appends and counts acks, {@code JournalAgent} stores what owners send and
 * acknowledges, {@code SnapshotAgent} keeps what applications know, and reminds the owner of the ceilings of quiet markets.
 * Adapters decode messages and hand them to a room.
 * <p>
 * The rooms behind use each other one way: {@code log} below all, {@code client} and {@code feed} above it, {@code term}
 * above those; {@code replica} and {@code snapshot} know the log alone. {@code FrameSink} and {@code MarketDefinition}
 * stand here for all of them: programs of 0.1.0 have them by these names. An append goes through {@code client}, {@code
 * log} and, on each disk's side, {@code replica}; its ack comes back to {@code term}, and its outcome leaves through
 * {@code client}. The owner's own disk is a replica like the other: one way through the code, one count.
 * <p>
 * All rooms are pure: told messages and the time, they write to streams. So whole clusters run in one thread in the simulator.
 */
package io.belay.replication;
