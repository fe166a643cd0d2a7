/**
 * Infrastructure shared by all {@code belay bench} commands: options, console output, and the collection of results. Start
 * reading at {@link io.belay.bench.run.Benchmark}.
 */
package io.belay.bench.run;
