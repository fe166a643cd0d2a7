/**
 * A shard as a state machine: begin with {@link io.belay.kv.state.Applier}. Pure: the same frames give the same tables and the
 * same answers at every copy, whatever holds the tables.
 */
package io.belay.kv.state;
