/**
 * The client of a key-value store: begin with {@link io.belay.kv.BelayStore}. It appends commands to the store's market as any
 * trading process does, and hears their answers from a {@code belay kv serve}, which it also reads from.
 */
package io.belay.kv;
