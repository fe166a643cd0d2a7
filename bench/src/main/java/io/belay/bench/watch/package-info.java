/**
 * Benchmarks for the overhead of monitoring a cluster, and for the time until a node failure is displayed. Begin with
 * {@link io.belay.bench.watch.WatchCommand}.
 */
package io.belay.bench.watch;
