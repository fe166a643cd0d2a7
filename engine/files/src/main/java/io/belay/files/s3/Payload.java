package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

import io.belay.files.store.Content;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * The body of a request: a range of a {@link Content}. The range is read once for its checksum and once per attempt, or twice per
 * attempt without TLS, where the SDK signs the body. A failure to read the content is recorded, because the SDK would report it
 * as a network failure.
 */
final class Payload implements AutoCloseable
{
    private static final int BUFFER_BYTES = 64 * 1024;

    private final Content content;
    private final long offset;
    private final long length;
    private InputStream source;
    private IOException failure;

    Payload(final Content content, final long offset, final long length)
    {
        this.content = content;
        this.offset = offset;
        this.length = length;
    }

    /** Returns the value of the Content-MD5 header. The server verifies it, and Object Lock requires it. */
    String md5() throws IOException
    {
        try
        {
            final MessageDigest digest = MessageDigest.getInstance("MD5");
            final byte[] buffer = new byte[(int)Math.min(BUFFER_BYTES, length + 1)];
            final InputStream in = new Range();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer))
            {
                digest.update(buffer, 0, count);
            }

            if (offset + length == content.length() && source.read() >= 0)
            {
                throw new IOException("the content to be written is longer than its " + content.length() + " bytes");
            }

            return Base64.getEncoder().encodeToString(digest.digest());
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IOException("this Java runtime does not provide MD5, which uploads to S3 need", ex);
        }
    }

    RequestBody body()
    {
        return RequestBody.fromContentProvider(Range::new, length, "application/octet-stream");
    }

    /**
     * Runs an attempt that sends this payload. If reading the content failed, that exception is thrown and the attempt is not
     * retried.
     */
    <T> T sentBy(final Retries.Attempt<T> attempt) throws IOException
    {
        try
        {
            return attempt.run();
        }
        catch (final IOException ex)
        {
            throw null == failure ? ex : failure;
        }
    }

    @Override
    public void close() throws IOException
    {
        if (null != source)
        {
            source.close();
            source = null;
        }
    }

    /** A stream over the range, which opens the content on the first read. Only the most recently created stream may be read. */
    private final class Range extends InputStream
    {
        private long leftBytes = length;
        private boolean isOpen;

        @Override
        public int read() throws IOException
        {
            final byte[] one = new byte[1];

            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(final byte[] bytes, final int from, final int wanted) throws IOException
        {
            try
            {
                Retries.throwIfInterrupted();
                if (!isOpen)
                {
                    Payload.this.close();
                    source = content.open(offset);
                    isOpen = true;
                }

                if (0 == leftBytes)
                {
                    return -1;
                }

                final int count = source.read(bytes, from, (int)Math.min(wanted, leftBytes));
                if (count < 0)
                {
                    throw new IOException("the content to be written ends before its " + content.length() + " bytes");
                }

                leftBytes -= count;

                return count;
            }
            catch (final IOException ex)
            {
                failure = Thread.currentThread().isInterrupted() ? Retries.interrupted() : ex;
                throw failure;
            }
        }
    }
}
