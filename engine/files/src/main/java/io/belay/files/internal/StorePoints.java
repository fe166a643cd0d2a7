package io.belay.files.internal;

import java.io.IOException;
import java.util.List;
import java.util.Map;

import io.belay.files.cold.RecoveryPoint;
import io.belay.files.store.SegmentStore;

/** Finds the consistent point of a sharded store, whose frames this module cannot decode. Not thread-safe. */
public interface StorePoints
{
    /** Returns the markets of the store. */
    List<String> markets();

    /**
     * Reads the cold tier, and returns where a rebuild would end each market that has entries there. The frames that it would
     * leave out count as pending.
     */
    Map<String, RecoveryPoint> find(SegmentStore objects) throws IOException;
}
