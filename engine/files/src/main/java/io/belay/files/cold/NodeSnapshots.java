package io.belay.files.cold;

import java.io.IOException;

import io.belay.files.store.Content;
import io.belay.journal.StoredSnapshot;

/** The snapshots of the node beside which a cold tier is written. */
public interface NodeSnapshots
{
    /** A snapshot's file, open. */
    interface Opened extends Content, AutoCloseable
    {
        @Override
        void close() throws IOException;
    }

    /** Null when there is none. */
    StoredSnapshot newest(long marketId) throws IOException;

    /** Its bytes were compared with their digest. */
    Opened open(StoredSnapshot snapshot) throws IOException;
}
