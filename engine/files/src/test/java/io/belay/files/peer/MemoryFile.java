package io.belay.files.peer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

import org.agrona.DirectBuffer;

/** The in-memory target of one download. */
public final class MemoryFile implements PeerDownload.Target, PeerDownload.ReceivedFile
{
    /** The bytes received so far. */
    public final ByteArrayOutputStream part = new ByteArrayOutputStream();
    /** The complete content, or null until the file is committed. */
    public byte[] committed;
    public int dropCount;
    /** Whether reads and writes fail. */
    public boolean isBroken;

    private final RequestedContent requestedContent;

    public MemoryFile(final RequestedContent requestedContent)
    {
        this.requestedContent = requestedContent;
    }

    @Override
    public PeerDownload.ReceivedFile resume()
    {
        return 0 == part.size() ? null : this;
    }

    @Override
    public PeerDownload.ReceivedFile create(final long totalLength)
    {
        part.reset();

        return this;
    }

    @Override
    public long totalLength()
    {
        return requestedContent.length();
    }

    @Override
    public long length()
    {
        return part.size();
    }

    @Override
    public long rehash(final int lengthMax)
    {
        requireDisk();

        return 0;
    }

    @Override
    public void append(final DirectBuffer buffer, final int offset, final int length)
    {
        requireDisk();
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        part.writeBytes(bytes);
    }

    private void requireDisk()
    {
        if (isBroken)
        {
            throw new UncheckedIOException("the disk refuses", new IOException());
        }
    }

    @Override
    public boolean commit()
    {
        committed = requestedContent.sha256().equals(TestBytes.digest(part.toByteArray())) ? part.toByteArray() : null;

        return null != committed;
    }

    @Override
    public void drop()
    {
        dropCount++;
        part.reset();
    }

    @Override
    public void close()
    {
        // The received bytes are kept, so that the download can resume.
    }
}
