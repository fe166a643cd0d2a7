/** An emulated Ethernet network on one machine, for benchmarks and system tests. Needs root, iproute2, ethtool and nftables. */
package io.belay.bench.network;
