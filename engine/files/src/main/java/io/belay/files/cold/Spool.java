package io.belay.files.cold;

import java.io.IOException;
import java.io.InputStream;

import org.agrona.DirectBuffer;

/**
 * Temporary storage for the entries of a segment until it is compressed. The open segments of all markets would not fit in
 * memory. A spool is not durable.
 */
public interface Spool extends AutoCloseable
{
    /** Appends an entry, which spans the whole buffer, with a length prefix. */
    void append(DirectBuffer entry) throws IOException;

    /** Opens the spooled bytes from the given offset onward. */
    InputStream open(long offset) throws IOException;

    /** Deletes the spooled data. */
    @Override
    void close();
}
