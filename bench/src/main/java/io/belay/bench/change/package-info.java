/** Benchmarks for the effect of an owner change on appends, and for the time that a failed node takes to recover. */
package io.belay.bench.change;
