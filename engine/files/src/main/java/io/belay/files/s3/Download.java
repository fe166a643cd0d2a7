package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Streams a byte range of an object. If a response is cut off or stalls, the download resumes at the current position. */
final class Download extends InputStream
{
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-\\d+/(\\d{1,18})");
    private static final long UNBOUNDED = Long.MAX_VALUE;

    private final Requests requests;
    private final String key;
    private final Retries retries;
    private long position;
    private long end;
    /**
     * Whether a response header gave the object's length. If not, only the last chunk of a response marks the end of the object.
     */
    private boolean isEndKnown;
    private String etag;
    private ResponseInputStream<GetObjectResponse> body;
    private long bytesToSkip;
    private boolean isClosed;

    Download(final Requests requests, final String key, final long offset, final long length) throws IOException
    {
        this.requests = requests;
        this.key = key;
        position = offset;
        end = length > UNBOUNDED - offset ? UNBOUNDED : offset + length;
        retries = requests.retries(Action.READ, key);
        retries.run(() ->
        {
            connect();

            return null;
        });
    }

    /**
     * Returns the value of the Range header. It requests at least one byte, because HTTP has no empty ranges and a caller that
     * wants no bytes must still learn whether the object exists.
     */
    private String range()
    {
        return "bytes=" + position + '-' + (UNBOUNDED == end ? "" : Long.toString(Math.max(position, end - 1)));
    }

    private void connect() throws IOException
    {
        final Requests.Result<ResponseInputStream<GetObjectResponse>> result = requests.get(key, range());
        if (result.isError(S3ErrorResponse::isMissing))
        {
            throw new NoSuchFileException(requests.config().url(key));
        }

        body = result.response();
        if (null == body && null == etag)
        {
            end = position;

            return;
        }

        if (null != etag && (null == body || !etag.equals(header("etag"))))
        {
            throw failure("the object was replaced during the download");
        }

        etag = header("etag");
        locate();
    }

    private String header(final String name)
    {
        return body.response().sdkHttpResponse().firstMatchingHeader(name).orElse("");
    }

    /** Determines which bytes the response contains, because a server may send more than the requested range. */
    private void locate() throws IOException
    {
        final Matcher range = CONTENT_RANGE.matcher(header("content-range"));
        final boolean isWhole = 200 == body.response().sdkHttpResponse().statusCode() && header("content-range").isEmpty();
        if (range.matches() && Long.parseLong(range.group(1)) <= position)
        {
            bytesToSkip = position - Long.parseLong(range.group(1));
            endAt(Long.parseLong(range.group(2)));
        }
        else if (isWhole && "chunked".equalsIgnoreCase(header("transfer-encoding")))
        {
            bytesToSkip = position;
        }
        else if (isWhole && header("content-length").matches("\\d{1,18}"))
        {
            bytesToSkip = position;
            endAt(Long.parseLong(header("content-length")));
        }
        else
        {
            throw failure("the server returned a different byte range than requested, or did not state the range");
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
            throw failure("the stream is closed");
        }

        while (length > 0 && position < end)
        {
            Retries.throwIfInterrupted();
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

    /** Connects or reads once. Returns the number of requested bytes received, which may be 0. */
    private int step(final byte[] bytes, final int offset, final int length) throws IOException
    {
        if (null == body)
        {
            connect();

            return 0;
        }

        final int count = readBody(bytes, offset, (int)Math.min(length, bytesToSkip > 0 ? bytesToSkip : end - position));
        if (count <= 0 && isEndKnown)
        {
            throw new RetryableException("the response ended at byte " + position + " of " + end);
        }

        if (count <= 0)
        {
            end = position;

            return 0;
        }

        if (bytesToSkip > 0)
        {
            bytesToSkip -= count;

            return 0;
        }

        position += count;
        retries.reset();

        return count;
    }

    private int readBody(final byte[] bytes, final int offset, final int length) throws IOException
    {
        try
        {
            return body.read(bytes, offset, length);
        }
        catch (final IOException | SdkException ex)
        {
            Retries.throwIfInterrupted();
            throw RetryableException.of(ex);
        }
    }

    private IOException failure(final String reason)
    {
        close();

        return new IOException(requests.errorPrefix(Action.READ, key) + ": " + reason);
    }

    private void disconnect()
    {
        if (null != body)
        {
            Requests.discard(body);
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
