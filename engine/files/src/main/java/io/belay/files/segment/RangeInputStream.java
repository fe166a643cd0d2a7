package io.belay.files.segment;

import io.belay.files.store.SegmentStore;
import org.agrona.ExpandableArrayBuffer;

import java.io.IOException;
import java.io.InputStream;

/** Downloads an object one range at a time. It holds no connection or file between ranges, so it can be read slowly. */
final class RangeInputStream extends InputStream
{
    private static final int STEP_LENGTH = 16 << 10;

    private final SegmentStore store;
    private final String name;
    private final int rangeLength;
    private final ExpandableArrayBuffer range = new ExpandableArrayBuffer();
    private long downloadedLength;
    private int length;
    private int offset;

    RangeInputStream(final SegmentStore store, final String name, final int rangeLength) throws IOException
    {
        this.store = store;
        this.name = name;
        this.rangeLength = rangeLength;
        download();
    }

    @Override
    public int read() throws IOException
    {
        return hasMore() ? range.getByte(offset++) & 0xFF : -1;
    }

    @Override
    public int read(final byte[] bytes, final int at, final int countMax) throws IOException
    {
        if (countMax > 0 && !hasMore())
        {
            return -1;
        }

        final int count = Math.min(countMax, length - offset);
        System.arraycopy(range.byteArray(), offset, bytes, at, count);
        offset += count;

        return count;
    }

    private boolean hasMore() throws IOException
    {
        if (offset == rangeLength)
        {
            download();
        }

        return offset < length;
    }

    private void download() throws IOException
    {
        offset = 0;
        length = 0;
        try (InputStream in = store.open(name, downloadedLength, rangeLength))
        {
            for (int count = 0; count >= 0; count = in.read(range.byteArray(), length, range.capacity() - length))
            {
                length += count;
                range.checkLimit(length + STEP_LENGTH);
            }
        }

        downloadedLength += length;
    }
}
