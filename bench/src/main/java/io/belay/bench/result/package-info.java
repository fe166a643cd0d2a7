/** Benchmark results as they are stored in JSON, and the goals that are evaluated from them. */
package io.belay.bench.result;
