/** Benchmarks of the key-value store. Start reading at {@link io.belay.bench.kv.KvCommand}. */
package io.belay.bench.kv;
