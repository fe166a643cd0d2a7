package io.belay.files.cold;

import java.io.IOException;

import io.belay.files.store.SegmentStore;

/** Thrown when a cold tier contains a different market with the same name. Nothing is written to that cold tier. */
public final class ForeignStoreException extends IOException
{
    private static final long serialVersionUID = 1L;

    ForeignStoreException(final SegmentStore store, final String market)
    {
        super(store + " contains a market '" + market + "' from another cluster, or from this cluster before it was restarted " +
            "on empty disks. To continue that market, run 'belay rebuild'; otherwise set belay.files.cold to another directory " +
            "or prefix");
    }
}
