package io.belay.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The bytes of a {@link Command}, a {@link Reply}, a {@link Message} or a query. */
@PublicApi
public abstract sealed class Payload permits Command, Message, Reply
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);

    Payload()
    {
    }

    /** Returns the view that a decoder points at the bytes. */
    final UnsafeBuffer view()
    {
        return buffer;
    }

    /**
     * Returns the bytes without copying them.
     *
     * @return a buffer that contains the bytes from index 0 to its capacity. It must not be modified.
     */
    public final DirectBuffer buffer()
    {
        return buffer;
    }

    /**
     * Returns the number of bytes.
     *
     * @return the length, which may be 0.
     */
    public final int length()
    {
        return buffer.capacity();
    }

    /**
     * Copies the bytes.
     *
     * @return a new array.
     */
    public final byte[] bytes()
    {
        final byte[] bytes = new byte[length()];
        buffer.getBytes(0, bytes);

        return bytes;
    }

    /**
     * Decodes the bytes as UTF-8.
     *
     * @return a new string.
     */
    public final String text()
    {
        return new String(bytes(), UTF_8);
    }
}
