/**
 * The replicated state machine of a shard. Start with {@link io.belay.kv.state.Applier}. It is deterministic: the same frames
 * produce the same tables and results on every replica, whatever the storage engine.
 */
package io.belay.kv.state;
