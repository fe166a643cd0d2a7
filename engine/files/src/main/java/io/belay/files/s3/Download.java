package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A range of an object, which goes on where it was when an answer is cut or stalls. */
final class Download extends InputStream
{
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-\\d+/(\\d{1,18})");
    private static final long UNBOUNDED = Long.MAX_VALUE;

    private final S3Client client;
    private final String key;
    private final Retries retries;
    private long position;
    private long end;
    /** Else only the last chunk of an answer tells where the object ends. */
    private boolean isEndKnown;
    private String etag;
    private Body body;
    private long unwantedBytes;
    private boolean isClosed;

    Download(final S3Client client, final String key, final long offset, final long length) throws IOException
    {
        this.client = client;
        this.key = key;
        position = offset;
        end = length > UNBOUNDED - offset ? UNBOUNDED : offset + length;
        retries = client.retries(request());
        retries.run(this::connect);
    }

    /** No range is empty, and who wants no byte still learns whether the object is there. */
    private Request request()
    {
        return Request.range(key, position, UNBOUNDED == end ? "" : Long.toString(Math.max(position, end - 1)));
    }

    private Answer connect() throws IOException
    {
        final Answer answer = client.attempt(request(), (other) -> other.isMissing() || other.isBehindTheEnd());
        if (answer.isMissing())
        {
            throw new NoSuchFileException(client.url(key));
        }

        if (answer.isBehindTheEnd() && null == etag)
        {
            end = position;

            return answer;
        }

        body = answer.body();
        if (null != etag && (answer.isBehindTheEnd() || !etag.equals(answer.header("etag"))))
        {
            throw refusal("it was replaced meanwhile");
        }

        etag = answer.header("etag");
        locate(answer);

        return answer;
    }

    /** A server may send more than the range that it was asked for. */
    private void locate(final Answer answer) throws IOException
    {
        final Matcher range = CONTENT_RANGE.matcher(answer.header("content-range"));
        final boolean isWhole = 200 == answer.status() && answer.header("content-range").isEmpty();
        if (null != body && range.matches() && Long.parseLong(range.group(1)) <= position)
        {
            unwantedBytes = position - Long.parseLong(range.group(1));
            endAt(Long.parseLong(range.group(2)));
        }
        else if (isWhole && "chunked".equalsIgnoreCase(answer.header("transfer-encoding")))
        {
            unwantedBytes = position;
        }
        else if (isWhole && answer.header("content-length").matches("\\d{1,18}"))
        {
            unwantedBytes = position;
            endAt(Long.parseLong(answer.header("content-length")));
        }
        else
        {
            throw refusal("the server sends other bytes than were asked for, or does not say which");
        }
    }

    private void endAt(final long objectLength)
    {
        end = Math.min(end, objectLength);
        isEndKnown = true;
    }

    @Override
    public int read() throws IOException
    {
        final byte[] one = new byte[1];

        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(final byte[] bytes, final int offset, final int length) throws IOException
    {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        if (isClosed)
        {
            throw client.failure(request(), "the stream is closed");
        }

        while (length > 0 && position < end)
        {
            Retries.refuseIfInterrupted();
            try
            {
                final int count = step(bytes, offset, length);
                if (count > 0)
                {
                    return count;
                }
            }
            catch (final RetryableException ex)
            {
                disconnect();
                retries.backOff(ex);
            }
        }

        return 0 == length ? 0 : -1;
    }

    /** How many wanted bytes have come, which may be none. */
    private int step(final byte[] bytes, final int offset, final int length) throws IOException
    {
        if (null == body)
        {
            connect();

            return 0;
        }

        final long count = unwantedBytes > 0 ?
            body.skip(Math.min(unwantedBytes, 1 << 20)) : body.read(bytes, offset, (int)Math.min(length, end - position));
        if (count <= 0 && isEndKnown)
        {
            throw new RetryableException("the answer ended at byte " + position + " of " + end);
        }

        if (count <= 0)
        {
            end = position;

            return 0;
        }

        if (unwantedBytes > 0)
        {
            unwantedBytes -= count;

            return 0;
        }

        position += count;

        return (int)count;
    }

    private IOException refusal(final String why)
    {
        close();

        return client.failure(request(), why);
    }

    private void disconnect()
    {
        if (null != body)
        {
            body.close();
            body = null;
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        disconnect();
    }
}
