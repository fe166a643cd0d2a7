/** The tables of a copy in LMDB, and what makes that safe without a sync for each commit. Nothing else knows LMDB. */
package io.belay.kv.lmdb;
