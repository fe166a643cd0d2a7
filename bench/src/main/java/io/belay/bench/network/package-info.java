/** An emulated Ethernet network on one machine, for benchmarks and system tests. It needs root, iproute2 and nftables. */
package io.belay.bench.network;
