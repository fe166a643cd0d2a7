/**
 * A Belay node as an embeddable library. This package contains the public types and the classes that build their values. The
 * implementation is in the packages {@code config}, {@code status}, {@code runtime}, {@code history} and {@code operators}.
 * <p>
 * Where to begin: {@link io.belay.node.Node} opens the node directory, the journal, the media driver and the agents, in that
 * order. {@link io.belay.node.NodeConfig} holds the validated {@link io.belay.node.Settings}.
 * {@link io.belay.node.runtime.NodeWiring} creates the agents and their threads. {@link io.belay.node.NodeStatus} lets another
 * process monitor a node without affecting it.
 * <p>
 * <b>A node process survives the loss of its media driver.</b> If the driver stops, or times out a node that was paused for too
 * long, {@code belay node} closes the node completely and launches it again in the same process. As after any restart, this
 * reopens the journal and starts a new epoch. The process exits only if the driver is missing at the first start, because
 * {@code aeron.dir} may then be wrong.
 * <p>
 * <b>A node is fail-stop.</b> An exception in an agent or a failed fsync leaves an operation partly done, so the node can no
 * longer acknowledge anything safely. All agents stop, clients receive no further responses, and the process exits with status
 * 70. The next start verifies the data on disk and recovers from it.
 * <p>
 * <b>File locks determine whether a process is alive.</b> The operating system releases a lock when its process dies, regardless
 * of clocks and across container boundaries. A node holds the lock of its journal, and a media driver holds a lock in its
 * directory. Separately, the mark file records by the monotonic clock when the agents last ran (see
 * {@link io.belay.node.status.AgentHeartbeats}).
 */
package io.belay.node;
