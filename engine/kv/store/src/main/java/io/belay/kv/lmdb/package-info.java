/**
 * Stores the tables of a replica in LMDB, and keeps them crash-safe without a synchronous fsync in each commit. Start with
 * {@link io.belay.kv.lmdb.LmdbStore}. No other package uses the LMDB API.
 */
package io.belay.kv.lmdb;
