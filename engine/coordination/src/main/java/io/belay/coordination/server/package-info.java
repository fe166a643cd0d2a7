/**
 * The coordinator processes, which run on Aeron Cluster, and their clients.
 * <p>
 * Begin reading at {@link io.belay.coordination.server.Coordinator}, which runs one coordinator, and
 * {@link io.belay.coordination.server.CoordinatorLog}, the client. The state machine is in the parent package, which does not use
 * Aeron.
 * <p>
 * A coordinator fsyncs a log entry before the entry counts towards a majority. Even so, Aeron Cluster can respond to a command
 * and then lose it if two leaders fail in succession, because a leader can mistake the length of a follower's log from an earlier
 * term for replication of its own entries. There are two defences. A restarting coordinator truncates its diverged log before it
 * rejoins ({@link io.belay.coordination.server.CoordinatorRejoin}). That does not cover a coordinator that was only paused, so
 * coordinators also report their applied position ({@link io.belay.coordination.server.AppliedPositionReporter}), and a node uses
 * a permit only after a majority has applied the grant.
 */
@Internal
package io.belay.coordination.server;

import io.belay.support.api.Internal;
