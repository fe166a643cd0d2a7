/**
 * The meaning of the commands on keys. A command is a function of a {@link io.belay.redis.keys.Keyspace}, which records what it
 * needs to read and what it writes. The package {@code store} fetches that data and commits those writes.
 */
package io.belay.redis.keys;
