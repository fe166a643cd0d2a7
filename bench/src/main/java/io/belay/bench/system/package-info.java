/**
 * Belay as a system under test: its processes, its load generator, and the measurement of its resource usage. Start reading at
 * {@link io.belay.bench.system.BelaySystem}.
 */
package io.belay.bench.system;
