/**
 * The load generator: applies open-loop or closed-loop load to a system and measures its latency with minimal interference. Start
 * reading at {@link io.belay.bench.load.LoadRun}.
 */
package io.belay.bench.load;
