package io.belay.files.cold;

import java.io.IOException;

import io.belay.files.store.SegmentStore;

/** Thrown when a cold tier contains a different market with the same name. Nothing is written to that cold tier. */
public final class ForeignStoreException extends IOException
{
    private static final long serialVersionUID = 1L;

    ForeignStoreException(final SegmentStore store, final String market)
    {
        super(store + " holds a market '" + market + "' of another cluster, or of this one before it began anew on empty " +
            "disks. To go on with that market run 'belay rebuild'; else name another folder or prefix in belay.files.cold");
    }
}
