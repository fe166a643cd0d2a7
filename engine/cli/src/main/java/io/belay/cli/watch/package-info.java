/**
 * Nodes as they are seen from outside: {@link io.belay.cli.watch.ClusterView} of all of them, and
 * {@link io.belay.cli.watch.Metrics} of those of one machine. Nothing here runs in a node.
 */
package io.belay.cli.watch;
