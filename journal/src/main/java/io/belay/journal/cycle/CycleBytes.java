package io.belay.journal.cycle;

import io.belay.journal.Sha256;
import io.belay.journal.disk.WriteThroughFile;
import io.belay.support.api.PublicApi;
import org.agrona.concurrent.AtomicBuffer;

/**
 * Gives a cursor access to the bytes of one cycle file. Not thread-safe.
 */
@PublicApi
public interface CycleBytes extends AutoCloseable
{
    /** Returns the length in bytes that the file had when it was opened. */
    int length();

    /** Returns the current length of the file in bytes. */
    long presentLength();

    /** Returns the buffer that holds the whole file, or the range most recently loaded by {@link #reach}. */
    AtomicBuffer buffer();

    /** Returns the file offset of the buffer's first byte. */
    int base();

    /**
     * Makes a range of the file available in the buffer, and checks it against the file's current length. May block on I/O. Bytes
     * before {@code offset} may be evicted from the buffer.
     *
     * @param offset file offset of the first byte required.
     * @param end    file offset after the last byte required.
     * @return the file offset up to which the buffer may be read; less than {@code end} if the file is shorter.
     */
    long reach(int offset, long end);

    /**
     * Sets the size of subsequent reads. Has no effect on a memory-mapped file.
     *
     * @param bytes size of a read in bytes; a multiple of {@link WriteThroughFile#BLOCK_MAX}, so that it suits any direct I/O
     *              block size.
     */
    void pieceBytes(int bytes);

    /**
     * Returns the SHA-256 digest of a prefix of the file.
     *
     * @param end file offset at which the valid bytes end. All bytes before it must have been loaded by {@link #reach}.
     * @return the digest of the bytes before {@code end}.
     */
    Sha256 sha256(int end);

    @Override
    void close();
}
