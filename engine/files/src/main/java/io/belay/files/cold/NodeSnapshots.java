package io.belay.files.cold;

import java.io.IOException;

import io.belay.files.store.Content;
import io.belay.journal.StoredSnapshot;

/** Read access to the snapshots of the node that is being backed up. */
public interface NodeSnapshots
{
    /** An open snapshot file. */
    interface OpenSnapshot extends Content, AutoCloseable
    {
        @Override
        void close() throws IOException;
    }

    /** Returns the market's newest snapshot, or null if it has none. */
    StoredSnapshot newest(long marketId) throws IOException;

    /** Verifies a snapshot against its digest, and opens its file. */
    OpenSnapshot open(StoredSnapshot snapshot) throws IOException;
}
