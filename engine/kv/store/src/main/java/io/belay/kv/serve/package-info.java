/**
 * The process {@code belay kv serve}: begin with {@link io.belay.kv.serve.StoreProcess}. Each store has one thread, which
 * follows the log, applies and answers. {@link io.belay.kv.serve.StoreServer} and {@link io.belay.kv.serve.Upkeep} are pure.
 */
package io.belay.kv.serve;
