/**
 * The coordinators as processes on Aeron Cluster, and their client.
 * <p>
 * Where to begin: {@link io.belay.coordination.server.Coordinator} runs one of them, and
 * {@link io.belay.coordination.server.CoordinatorLog} is the client. What they decide is in the parent package, which does not
 * use Aeron.
 * <p>
 * Each member forces what it stores to its disk before it counts. Still Aeron Cluster may answer a command and lose it, when
 * two leaders die one after the other: it takes the length of an old log for a copy of the new one. So a member cuts its own
 * before it comes back ({@code Comeback}). One that was merely paused does not: so members tell how far they have carried out the
 * log ({@code AppliedReport}), and a node uses a right only when most of them have it.
 */
package io.belay.coordination.server;
