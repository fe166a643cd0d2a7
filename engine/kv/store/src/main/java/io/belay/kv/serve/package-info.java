/**
 * The {@code belay kv serve} process. Start with {@link io.belay.kv.serve.StoreProcess}. Each store replica has one thread, which
 * reads the log, applies commands and responds to clients. {@link io.belay.kv.serve.StoreServer} and
 * {@link io.belay.kv.serve.StoreMaintenance} are deterministic: they read no clock and use only the streams that they are given.
 */
package io.belay.kv.serve;
