/** Files and counters through which other processes see a node. {@link io.belay.node.NodeStatus} reads them. */
package io.belay.node.status;
