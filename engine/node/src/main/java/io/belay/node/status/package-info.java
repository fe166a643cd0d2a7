/**
 * The files and counters through which a node publishes its status to other processes. {@link io.belay.node.NodeStatus} reads
 * them.
 */
@Internal
package io.belay.node.status;

import io.belay.support.api.Internal;
