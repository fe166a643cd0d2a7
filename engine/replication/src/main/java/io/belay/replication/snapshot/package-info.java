/**
 * Application snapshots, which preserve a market's state after retention has deleted its frames. Begin reading at
 * {@link io.belay.replication.snapshot.SnapshotIntake} for uploads from clients, and at
 * {@link io.belay.replication.snapshot.SnapshotReplicator} for replication between nodes.
 * <p>
 * A client uploads its state as of a txid. The node adds a <em>head</em>, which summarises the market's history up to that txid,
 * and stores both in one file with a digest. Other nodes download the file in resumable chunks. A node that lacks frames which no
 * node retains rebases its log on the snapshot. The head is then appended to its journal as an entry, so that the market's state
 * remains a function of the journal alone; a reference to the file would instead have to stay valid across every restart.
 * <p>
 * Storing a snapshot does not wait for a quorum, because a market whose standby cannot catch up accepts no appends, and a
 * snapshot is the remedy. Retention does wait for snapshots: once a snapshot is durable, the entries after the newest one are
 * retained.
 * <p>
 * This package runs on its own thread, which may block on the disk. The owner agent never waits for it.
 */
@Internal
package io.belay.replication.snapshot;

import io.belay.support.api.Internal;
