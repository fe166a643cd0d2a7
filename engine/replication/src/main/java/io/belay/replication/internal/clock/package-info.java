/** Keeps a wrong wall clock from the timestamps, and the shards of a store together if it has reached them all the same. */
package io.belay.replication.internal.clock;
