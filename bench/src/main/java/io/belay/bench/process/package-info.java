/**
 * Processes of a run on one machine: a driver, nodes, clients, peers. They end with it, whatever it dies of. Begin with
 * {@link io.belay.bench.process.LocalCluster}.
 */
package io.belay.bench.process;
