package io.belay.files.cold;

import java.io.IOException;
import java.io.InputStream;

import org.agrona.DirectBuffer;

/**
 * Holds the entries of a segment until it is packed: they would not fit into memory for all markets. Nothing of it is durable.
 */
public interface Spool extends AutoCloseable
{
    /** An entry from 0 to its capacity, behind its length. */
    void append(DirectBuffer entry) throws IOException;

    /** The bytes from an offset on. */
    InputStream open(long offset) throws IOException;

    /** Deletes it. */
    @Override
    void close();
}
