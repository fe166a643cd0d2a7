/** The benchmark of the key-value store. Begin with {@link io.belay.bench.kv.KvCommand}. */
package io.belay.bench.kv;
