/**
 * A running node's agents, threads and streams.
 * <p>
 * Where to begin: {@code NodeWiring} creates the agents, and {@code AgentThreads} runs them.
 */
package io.belay.node.runtime;
