package io.belay.files.pull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

import io.belay.files.store.Content;

/**
 * A published file as the content of an upload. If the file has changed, its last bytes are withheld so that the upload fails.
 */
record PublishedFileContent(LocalFileStore fileStore, Announcement file, FileChannel channel) implements Content
{
    @Override
    public long length()
    {
        return file.length();
    }

    @Override
    public InputStream open(final long offset)
    {
        return new InputStream()
        {
            private long position = offset;

            @Override
            public int read() throws IOException
            {
                final byte[] one = new byte[1];

                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(final byte[] bytes, final int from, final int length) throws IOException
            {
                if (0 == length || position >= file.length())
                {
                    return 0 == length ? 0 : -1;
                }

                final int wanted = (int)Math.min(length, file.length() - position);
                final int count = channel.read(ByteBuffer.wrap(bytes, from, wanted), position);
                position += Math.max(0, count);
                if (count < 0 || (position == file.length() && !fileStore.has(file)))
                {
                    throw new IOException("'" + file.name() + "' changed during its upload");
                }

                return count;
            }
        };
    }
}
