package io.belay.redis.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;

/**
 * Parses the requests of one connection from input that arrives in arbitrary pieces. A request is an array of bulk strings or an
 * inline line. Memory grows with the bytes that have arrived, never with the lengths that they announce. Not thread-safe.
 */
public final class RequestParser
{
    /** The limit for all arguments of a request together, in bytes. */
    public static final int REQUEST_BYTES_MAX = 2 << 20;

    /** The limit for the number of arguments, including the name of the command. */
    public static final int ARGUMENTS_MAX = 1 << 17;

    /** The memory that an argument needs in addition to its bytes. */
    public static final int ARGUMENT_OVERHEAD = 24;

    private static final int LINE_BYTES_MAX = 64 << 10;
    private static final int SHORT_LINE_BYTES = 32;
    private static final int FIRST_ARGUMENTS = 16;

    /** The limit of Redis. A longer argument is not skipped, but taken for a sign that the input is not RESP. */
    private static final long SKIPPED_BYTES_MAX = 512 << 20;

    private static final int UNAUTHENTICATED_ARGUMENTS_MAX = 10;
    private static final int UNAUTHENTICATED_BYTES_MAX = 16 << 10;
    private static final byte[] EMPTY = {};
    private static final byte[][] TOO_LARGE = {};

    private State state = State.REQUEST_LINE;
    private byte[] line = new byte[SHORT_LINE_BYTES];
    private int lineLength;

    /** Null between requests, and while the rest of a request that is too large is being skipped. */
    private byte[][] arguments;

    private int argumentCount;
    private int argumentIndex;
    private int argumentLength;
    private int receivedLength;
    private long requestBytes;
    private long allocatedBytes;
    private String skippedName = "";

    private enum State
    {
        REQUEST_LINE, LENGTH_LINE, ARGUMENT, CARRIAGE_RETURN, LINE_FEED
    }

    /**
     * Consumes input up to the end of the next request.
     *
     * @return the arguments, beginning with the name of the command, or null if the input has ended first. A request that exceeds
     *         a limit is returned without arguments as soon as that and its {@linkplain #skippedName name} are known, and the
     *         rest of it is skipped.
     */
    public byte[][] parse(final ByteBuffer input, final boolean isAuthenticated) throws MalformedRequestException
    {
        byte[][] request = null;
        while (null == request && input.hasRemaining())
        {
            request = switch (state)
            {
                case REQUEST_LINE -> readLine(input) ? onRequestLine(isAuthenticated) : null;
                case LENGTH_LINE -> readLine(input) ? onLengthLine(isAuthenticated) : null;
                case ARGUMENT -> readArgument(input);
                case CARRIAGE_RETURN, LINE_FEED -> readArgumentEnd(input.get());
            };
        }

        return request;
    }

    /** Returns the command of the last request that has exceeded a limit, in lower case, or "" if the name itself is too long. */
    public String skippedName()
    {
        return skippedName;
    }

    /** Returns whether a request has begun and is not complete. */
    public boolean isWithinRequest()
    {
        return State.REQUEST_LINE != state || lineLength > 0;
    }

    /** Returns the memory that the incomplete request uses, in bytes. */
    public long memoryBytes()
    {
        return allocatedBytes + line.length - SHORT_LINE_BYTES;
    }

    private boolean readLine(final ByteBuffer input) throws MalformedRequestException
    {
        while (input.hasRemaining())
        {
            final byte character = input.get();
            if (State.LENGTH_LINE == state && 0 == lineLength && '$' != character)
            {
                throw new MalformedRequestException("expected '$', got '" + (char)(character & 0xFF) + "'");
            }

            if ('\n' == character)
            {
                return true;
            }

            if (line.length == lineLength)
            {
                growLine();
            }

            line[lineLength++] = character;
        }

        return false;
    }

    private void growLine() throws MalformedRequestException
    {
        if (State.LENGTH_LINE == state || '*' == line[0])
        {
            throw invalidLength();
        }

        if (lineLength >= LINE_BYTES_MAX)
        {
            throw new MalformedRequestException("too big inline request");
        }

        line = Arrays.copyOf(line, 2 * lineLength);
    }

    private MalformedRequestException invalidLength()
    {
        return new MalformedRequestException(State.LENGTH_LINE == state ? "invalid bulk length" : "invalid multibulk length");
    }

    private long takeLength(final long min, final long max) throws MalformedRequestException
    {
        final int end = lineLength - 1;
        lineLength = 0;
        try
        {
            final long length = Integers.parse(line, 1, Math.max(1, end));
            if ('\r' != line[end] || length < min || length > max)
            {
                throw invalidLength();
            }

            return length;
        }
        catch (final NumberFormatException ex)
        {
            throw invalidLength();
        }
    }

    private byte[][] onRequestLine(final boolean isAuthenticated) throws MalformedRequestException
    {
        if (0 == lineLength || '*' != line[0])
        {
            final byte[][] words = InlineRequest.split(line, lineLength);
            line = line.length > SHORT_LINE_BYTES ? new byte[SHORT_LINE_BYTES] : line;
            lineLength = 0;
            return 0 == words.length ? null : words;
        }

        final long count = takeLength(Long.MIN_VALUE, Integer.MAX_VALUE);
        if (!isAuthenticated && count > UNAUTHENTICATED_ARGUMENTS_MAX)
        {
            throw new MalformedRequestException("unauthenticated multibulk length");
        }

        if (count <= 0)
        {
            return null; // Redis ignores empty and null arrays too.
        }

        state = State.LENGTH_LINE;
        argumentCount = (int)count;
        argumentIndex = 0;
        requestBytes = 0;
        arguments = new byte[Math.min(argumentCount, FIRST_ARGUMENTS)][];
        return null;
    }

    private byte[][] onLengthLine(final boolean isAuthenticated) throws MalformedRequestException
    {
        argumentLength = (int)takeLength(0, SKIPPED_BYTES_MAX);
        if (!isAuthenticated && argumentLength > UNAUTHENTICATED_BYTES_MAX)
        {
            throw new MalformedRequestException("unauthenticated bulk length");
        }

        state = State.ARGUMENT;
        receivedLength = 0;
        requestBytes += argumentLength;
        if (null == arguments)
        {
            return null;
        }

        if (requestBytes > REQUEST_BYTES_MAX)
        {
            return skipRequest();
        }

        if (arguments.length == argumentIndex)
        {
            arguments = Arrays.copyOf(arguments, Math.min(argumentCount, 2 * argumentIndex));
        }

        arguments[argumentIndex] = EMPTY;
        allocatedBytes += ARGUMENT_OVERHEAD;
        return null;
    }

    private byte[][] readArgument(final ByteBuffer input)
    {
        final int count = Math.min(input.remaining(), argumentLength - receivedLength);
        if (null == arguments)
        {
            input.position(input.position() + count);
        }
        else
        {
            final byte[] argument = arguments[argumentIndex];
            if (argument.length < receivedLength + count)
            {
                arguments[argumentIndex] = Arrays.copyOf(argument, Math.min(argumentLength, 2 * (receivedLength + count)));
                allocatedBytes += arguments[argumentIndex].length - argument.length;
            }

            input.get(arguments[argumentIndex], receivedLength, count);
        }

        receivedLength += count;
        state = argumentLength == receivedLength ? State.CARRIAGE_RETURN : State.ARGUMENT;
        return null;
    }

    private byte[][] readArgumentEnd(final byte character) throws MalformedRequestException
    {
        if (character != (State.CARRIAGE_RETURN == state ? '\r' : '\n'))
        {
            throw new MalformedRequestException("invalid CRLF in request");
        }

        if (State.CARRIAGE_RETURN == state)
        {
            state = State.LINE_FEED;
            return null;
        }

        state = ++argumentIndex < argumentCount ? State.LENGTH_LINE : State.REQUEST_LINE;
        if (null != arguments && argumentCount > ARGUMENTS_MAX)
        {
            return skipRequest();
        }

        return State.REQUEST_LINE == state ? takeArguments() : null;
    }

    private byte[][] skipRequest()
    {
        final byte[] name = takeArguments()[0];
        skippedName = null == name || name.length > SHORT_LINE_BYTES ? "" : new String(name, ISO_8859_1).toLowerCase(Locale.ROOT);
        return TOO_LARGE;
    }

    private byte[][] takeArguments()
    {
        final byte[][] request = arguments;
        arguments = null;
        allocatedBytes = 0;
        return request;
    }
}
