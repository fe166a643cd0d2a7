package io.belay.files.cold;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import io.belay.files.store.Content;
import io.belay.journal.Sha256;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.StoredSnapshot;

/** Keeps the newest snapshot of one market in memory. */
public final class MemorySnapshots implements NodeSnapshots
{
    private StoredSnapshot newest;
    private Content file;

    void put(final SnapshotHead begun, final byte[] state)
    {
        final SnapshotHead head = begun.with(state.length, Sha256.digest(ByteBuffer.wrap(state)));
        final byte[] headBytes = SnapshotHeadCodec.encode(head).array();
        newest = StoredSnapshot.of(head, 1, headBytes.length, Sha256.digest(ByteBuffer.wrap(headBytes)));
        file = Content.of(ByteBuffer.allocate(headBytes.length + state.length).put(headBytes).put(state).array());
    }

    @Override
    public StoredSnapshot newest(final long marketId)
    {
        return newest;
    }

    @Override
    public OpenSnapshot open(final StoredSnapshot snapshot)
    {
        return new OpenSnapshot()
        {
            @Override
            public long length()
            {
                return file.length();
            }

            @Override
            public InputStream open(final long offset) throws IOException
            {
                return file.open(offset);
            }

            @Override
            public void close()
            {
            }
        };
    }
}
