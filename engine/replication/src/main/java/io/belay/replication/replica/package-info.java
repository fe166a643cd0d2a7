/**
 * The replica side of replication, which runs on the journal agent. It fences owners by epoch, matches its log with the owner's,
 * and stores and acknowledges entries. The local node's owner is treated like a remote one. Begin reading at
 * {@link io.belay.replication.replica.ReplicaCore}.
 * <p>
 * Invariants:
 * <ul>
 * <li>An entry is acknowledged only after it has been appended and fsynced. One fsync covers everything that a poll has received,
 *     for all markets and owners.</li>
 * <li>Entries are appended in position order, without gaps. A gap ends the session, and the owner resends the missing entries in
 *     a new one.</li>
 * <li>A later owner may supersede an uncommitted tail. It may supersede committed entries or an established epoch only if an
 *     operator has accepted the loss.</li>
 * </ul>
 */
@Internal
package io.belay.replication.replica;

import io.belay.support.api.Internal;
