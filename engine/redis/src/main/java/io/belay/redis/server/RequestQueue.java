package io.belay.redis.server;

import io.belay.redis.command.Arguments;
import io.belay.redis.resp.MalformedRequestException;
import io.belay.redis.resp.RequestParser;
import java.nio.ByteBuffer;
import java.util.LinkedList;
import java.util.Queue;

/** The requests of one connection that have not been executed. They are parsed one at a time. Not thread-safe. */
final class RequestQueue
{
    private static final int OVERHEAD_BYTES = 128;

    /** A connection parses about this much of its earlier input at a time, so that a backlog does not delay other clients. */
    private static final int TURN_BYTES = 128 << 10;

    @SuppressWarnings("JdkObsolete") // An ArrayDeque would keep its largest size for as long as the connection is open.
    private final Queue<Input> unparsed = new LinkedList<>();

    private int turnBytes;
    private RequestParser parser = new RequestParser();
    private ByteBuffer borrowed;
    private long borrowedNs;
    private Arguments next;
    private long nextArrivalNs;
    private long nextBytes;
    private long unparsedBytes;

    private record Input(ByteBuffer bytes, long arrivalNs)
    {
    }

    /** Adds input without copying it. {@link #endTurn} must be called before the buffer is used for anything else. */
    void borrow(final ByteBuffer input, final long nowNs)
    {
        borrowedNs = nowNs;
        borrowed = input;
    }

    /** Copies what is left of the borrowed input, and returns whether the turn has ended only because it was too long. */
    boolean endTurn()
    {
        if (null != borrowed && borrowed.hasRemaining())
        {
            unparsedBytes += borrowed.remaining() + OVERHEAD_BYTES;
            unparsed.add(new Input(ByteBuffer.allocate(borrowed.remaining()).put(borrowed).flip(), borrowedNs));
        }

        final boolean wasInterrupted = turnBytes >= TURN_BYTES;
        borrowed = null;
        turnBytes = 0;
        return wasInterrupted;
    }

    /** Returns the next request, or null if there is none in this turn. It has no arguments if it is too large. */
    Arguments peek(final boolean isAuthenticated) throws MalformedRequestException
    {
        while (null == next && !unparsed.isEmpty() && turnBytes < TURN_BYTES)
        {
            final ByteBuffer input = unparsed.peek().bytes();
            parse(input, unparsed.peek().arrivalNs(), isAuthenticated);
            if (!input.hasRemaining())
            {
                unparsed.remove();
                turnBytes += input.capacity();
                unparsedBytes -= input.capacity() + OVERHEAD_BYTES;
            }
        }

        if (null == next && null != borrowed && unparsed.isEmpty())
        {
            parse(borrowed, borrowedNs, isAuthenticated);
        }

        return next;
    }

    /** Returns when the last byte of the next request was received. */
    long arrivalNs()
    {
        return nextArrivalNs;
    }

    /** Returns the command of the next request, if that is too large. */
    String skippedName()
    {
        return parser.skippedName();
    }

    private void parse(final ByteBuffer input, final long arrivalNs, final boolean isAuthenticated)
        throws MalformedRequestException
    {
        nextArrivalNs = arrivalNs;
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
