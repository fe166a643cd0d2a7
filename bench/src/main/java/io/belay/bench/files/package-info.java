/** Benchmarks of file distribution, the cold tier, and rebuilding from the cold tier. */
package io.belay.bench.files;
