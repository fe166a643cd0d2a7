package io.belay.files.cold;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;

import org.agrona.DirectBuffer;

/** An in-memory spool. */
public final class MemorySpool implements Spool
{
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    @Override
    public void append(final DirectBuffer entry)
    {
        final ByteBuffer both = ByteBuffer.allocate(Integer.BYTES + entry.capacity());
        entry.getBytes(0, both.putInt(Integer.reverseBytes(entry.capacity())), entry.capacity());
        bytes.writeBytes(both.array());
    }

    @Override
    public InputStream open(final long offset)
    {
        return new ByteArrayInputStream(bytes.toByteArray(), (int)offset, bytes.size() - (int)offset);
    }

    @Override
    public void close()
    {
        bytes.reset();
    }
}
