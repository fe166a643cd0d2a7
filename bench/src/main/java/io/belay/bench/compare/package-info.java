/**
 * Benchmarks that measure several systems alternately, round by round: {@code belay bench compare}, {@code floor}, {@code fanout}
 * and {@code links}. Start reading at {@link io.belay.bench.compare.Comparison}.
 */
package io.belay.bench.compare;
