/**
 * The {@code belay cluster} command and its subcommands, which show the state of all nodes and coordinators.
 * <p>
 * Start with {@code ClusterStatusCommand}, which polls the cluster through {@link io.belay.cli.watch.ClusterPoller} and formats
 * the result with {@code ClusterText}. The other subcommands query only the coordinators.
 */
package io.belay.cli.cluster;
