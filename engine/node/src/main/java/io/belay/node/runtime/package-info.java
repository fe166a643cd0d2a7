/**
 * The agents, threads and streams of a running node.
 * <p>
 * Where to begin: {@link io.belay.node.runtime.NodeWiring} creates the agents, and {@code AgentThreads} runs them.
 */
@Internal
package io.belay.node.runtime;

import io.belay.support.api.Internal;
