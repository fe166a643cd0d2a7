/** The command {@code belay bench}, with the benchmarks of Belay alone. */
package io.belay.bench.command;
