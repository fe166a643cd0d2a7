/**
 * A node as a library. This package has the released types and the classes that build their values; {@code config},
 * {@code status} and {@code runtime} have the rest.
 * <p>
 * Where to begin: {@link io.belay.node.Node} opens directory, journal, driver and agents in this order;
 * {@link io.belay.node.NodeConfig} has each setting, {@code NodeWiring} the agents and their threads,
 * {@link io.belay.node.NodeStatus} what another process reads without touching the node.
 * <p>
 * <b>A node outlives its driver.</b> When the driver is lost, or has given up a node that was not run for too long, the
 * command closes the node whole and launches it anew in the same process: a full open of the journal and a new epoch, as
 * after any restart. Only a driver that is missing at the first start ends the process, since {@code aeron.dir} may be
 * wrong.
 * <p>
 * <b>A node does not outlive its own defects.</b> After an exception in an agent, or a sync that failed, a step was left
 * half done, on which nothing more may be promised. No agent is called again ({@code AgentThreads}), clients hear nothing
 * more, and the process ends with 70: the next start begins from what is on disk, and verifies that.
 * <p>
 * <b>Who lives is told by locks</b> that the system frees when a process dies, whatever the clocks say and through the borders of
 * containers: a node holds that of its journal, a driver one in its directory. Whether agents are run stands in the mark file
 * by the monotonic clock ({@code NodePulse}).
 */
package io.belay.node;
