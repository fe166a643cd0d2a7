/**
 * Manages the processes of a run on one machine: media drivers, nodes, clients and the systems that Belay is compared with. They
 * exit when the parent process exits, even if it is killed. Begin with {@link io.belay.bench.process.LocalCluster}.
 */
package io.belay.bench.process;
