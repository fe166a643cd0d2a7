package io.belay.files.peer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

import org.agrona.DirectBuffer;

/** Where one file goes, on a disk that is a buffer. */
public final class MemoryFile implements PeerDownload.Target, PeerDownload.ReceivedFile
{
    /** What has come so far. */
    public final ByteArrayOutputStream part = new ByteArrayOutputStream();
    /** Null until it is committed. */
    public byte[] shown;
    public int dropCount;
    /** Whether its disk refuses to read and to write. */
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
        shown = requestedContent.sha256().equals(Noise.digest(part.toByteArray())) ? part.toByteArray() : null;

        return null != shown;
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
        // What has come stays.
    }
}
