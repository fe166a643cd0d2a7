/**
 * The owner's side of replication: opens a session with the standby, matches the two logs, catches the standby up, and counts
 * acknowledgements. Begin reading at {@code StandbyFeed}.
 * <p>
 * A session begins with the replica reporting its status. The logs are compared by their epoch chains, never by positions alone,
 * and are matched at the last entry that they have in common (rule R7). Missing entries are read from the local journal and sent
 * on the same stream as live entries, so the last resent entry is directly followed by the first live one.
 * <p>
 * If the local log is a proper prefix of the standby's log, the owner fetches the missing tail before it starts a new epoch,
 * because either disk may have lost acknowledged entries. The tail is never superseded, even though it may not have been
 * acknowledged: a corrupt last entry is indistinguishable from one that was never fsynced, and the standby may have the only
 * intact copy. The standby's entries are superseded only where the local log has different entries at the same positions.
 * <p>
 * {@code Quorum} counts the acknowledgements of both replicas. An acknowledgement is valid only for the epoch, session and
 * journal id that it names (rule R9). Two replicas with the same journal id count as one, because one journal must have been
 * copied from the other.
 */
@Internal
package io.belay.replication.feed;

import io.belay.support.api.Internal;
