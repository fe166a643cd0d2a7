package io.belay.redis.server;

import io.belay.redis.command.Arguments;
import io.belay.redis.resp.MalformedRequestException;
import io.belay.redis.resp.RequestParser;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** The requests of one connection that have not been executed. They are parsed one at a time. Not thread-safe. */
final class RequestQueue
{
    private static final int OVERHEAD_BYTES = 96;

    private final ArrayDeque<ByteBuffer> unparsed = new ArrayDeque<>(1);
    private RequestParser parser = new RequestParser();
    private ByteBuffer borrowed;
    private Arguments next;
    private long nextBytes;
    private long unparsedBytes;

    /** Adds input without copying it. {@link #release} must be called before the buffer is used for anything else. */
    void borrow(final ByteBuffer input)
    {
        borrowed = input;
    }

    /** Copies what is left of the borrowed input. */
    void release()
    {
        if (null != borrowed && borrowed.hasRemaining())
        {
            unparsedBytes += borrowed.remaining() + OVERHEAD_BYTES;
            unparsed.add(ByteBuffer.allocate(borrowed.remaining()).put(borrowed).flip());
        }

        borrowed = null;
    }

    /** Returns the next request, or null if it has not arrived. It has no arguments if it is too large. */
    Arguments peek(final boolean isAuthenticated) throws MalformedRequestException
    {
        while (null == next && !unparsed.isEmpty())
        {
            parse(unparsed.peek(), isAuthenticated);
            if (!unparsed.peek().hasRemaining())
            {
                unparsedBytes -= unparsed.remove().capacity() + OVERHEAD_BYTES;
            }
        }

        if (null == next && null != borrowed)
        {
            parse(borrowed, isAuthenticated);
        }

        return next;
    }

    private void parse(final ByteBuffer input, final boolean isAuthenticated) throws MalformedRequestException
    {
        final byte[][] request = parser.parse(input, isAuthenticated);
        next = null == request ? null : new Arguments(request);
        nextBytes = null == next ? 0 : next.memoryBytes();
    }

    void remove()
    {
        next = null;
        nextBytes = 0;
    }

    /** Returns whether a request may be available without further input. */
    boolean hasMore()
    {
        return null != next || !unparsed.isEmpty();
    }

    /** Returns whether the client has begun a request, and the rest of it has not arrived. */
    boolean isWaitingForRest()
    {
        return !hasMore() && parser.isWithinRequest();
    }

    long unparsedBytes()
    {
        return unparsedBytes;
    }

    long memoryBytes()
    {
        return unparsedBytes + nextBytes + parser.memoryBytes();
    }

    void clear()
    {
        remove();
        parser = new RequestParser();
        borrowed = null;
        unparsed.clear();
        unparsedBytes = 0;
    }
}
