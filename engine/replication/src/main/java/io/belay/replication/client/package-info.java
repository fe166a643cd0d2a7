/**
 * The owner's interface to clients: sessions, the admission of appends, and their outcomes. Begin reading at
 * {@code ClientRequests}.
 * <p>
 * {@code Admission} makes appends idempotent: a retry is not written again, because the log's deduplication table records the
 * most recent sequences of each client. {@code OutcomeSender} sends outcomes in log order as entries are committed. REFUSED means
 * that this attempt was not written, UNKNOWN that the owner cannot tell whether the frame will survive, and DURABLE that the
 * frame is fsynced at W replicas.
 * <p>
 * While the standby is unavailable, appends are refused rather than queued: the outage may last hours, and a queued append gives
 * its client no information. During short pauses, for a change of owner or for the clock ceiling, appends are queued per market,
 * because all clients share one request stream. A client that reads no outcomes for five seconds is disconnected, because it
 * blocks the outcomes of other clients of the same market.
 * <p>
 * An <b>incarnation</b> is one process of a client, identified by a number that is recorded in the log. Once a later incarnation
 * has appended, earlier ones are fenced: a process that was presumed dead cannot append after its successor.
 */
@Internal
package io.belay.replication.client;

import io.belay.support.api.Internal;
