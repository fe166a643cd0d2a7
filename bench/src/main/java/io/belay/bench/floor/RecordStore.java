package io.belay.bench.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The storage of one side of the {@link NioPair}. Closing it deletes the records.
 */
interface RecordStore extends AutoCloseable
{
    /**
     * Creates the storage.
     *
     * @param fileBytes length of each file.
     * @param keepsData whether each record gets new blocks; otherwise one file is overwritten repeatedly.
     */
    static RecordStore create(final Path path, final long fileBytes, final boolean keepsData)
    {
        return keepsData ? new AppendOnlyFiles(path, fileBytes) : PreparedFile.create(path, fileBytes);
    }

    /**
     * Writes one or more records after the previous ones, without making them durable.
     *
     * @param records the bytes between position and limit, no longer than one file.
     */
    void append(ByteBuffer records);

    /** Makes all written records durable with one {@code fdatasync}. */
    void sync();

    @Override
    void close() throws IOException;
}
