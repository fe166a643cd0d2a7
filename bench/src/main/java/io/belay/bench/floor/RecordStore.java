package io.belay.bench.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Where one side of a bare pair writes its records. Closing deletes them.
 */
interface RecordStore extends AutoCloseable
{
    /**
     * @param fileBytes length of each file.
     * @param keepsData whether each record gets new blocks; otherwise one file is overwritten again and again.
     */
    static RecordStore create(final Path path, final long fileBytes, final boolean keepsData)
    {
        return keepsData ? new KeptFiles(path, fileBytes) : PreparedFile.create(path, fileBytes);
    }

    /**
     * Writes a record, or several in a row, after the last one; not yet durable.
     *
     * @param records with what is to be written between position and limit, no longer than a file.
     */
    void append(ByteBuffer records);

    /** Returns when all that was written is durable: one {@code fdatasync}. */
    void sync();

    @Override
    void close() throws IOException;
}
