/**
 * Monitoring of nodes from other processes. None of this code runs inside a node.
 * <p>
 * Start with {@link io.belay.cli.watch.ClusterView}, which combines the reports of all nodes, and
 * {@link io.belay.cli.watch.Metrics}, which exports the metrics of one machine's nodes to Prometheus.
 */
package io.belay.cli.watch;
