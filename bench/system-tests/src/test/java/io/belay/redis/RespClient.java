package io.belay.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.agrona.CloseHelper;

/** A minimal Redis client, which accepts only well-formed replies. Each character of its strings stands for one byte. */
final class RespClient implements AutoCloseable
{
    /** A loaded machine does not reach it. */
    static final int TIMEOUT_MS = 60_000;

    private final InputStream in;
    private final OutputStream out;
    private final Closeable connection;

    RespClient(final InputStream in, final OutputStream out, final Closeable connection)
    {
        this.in = new BufferedInputStream(in);
        this.out = out;
        this.connection = connection;
    }

    static RespClient of(final Socket socket) throws IOException
    {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);

        return new RespClient(socket.getInputStream(), socket.getOutputStream(), socket);
    }

    /** Encodes a request as an array of bulk strings. */
    static String request(final List<String> arguments)
    {
        final StringBuilder request = new StringBuilder().append('*').append(arguments.size()).append("\r\n");
        arguments.forEach((each) -> request.append('$').append(each.length()).append("\r\n").append(each).append("\r\n"));

        return request.toString();
    }

    static String request(final String... arguments)
    {
        return request(List.of(arguments));
    }

    void write(final String bytes)
    {
        try
        {
            out.write(bytes.getBytes(ISO_8859_1));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Writes to a connection that the server may close meanwhile, and returns false if it has. */
    boolean tryWrite(final String bytes)
    {
        try
        {
            out.write(bytes.getBytes(ISO_8859_1));

            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    /** Sends commands in one write, without reading. Spaces separate the arguments of each. */
    void send(final String... commands)
    {
        final StringBuilder requests = new StringBuilder();
        for (final String command : commands)
        {
            requests.append(request(command.split(" ", -1)));
        }

        write(requests.toString());
    }

    /** Runs a command whose arguments are separated by spaces. */
    Reply run(final String command)
    {
        send(command);

        return read();
    }

    Reply call(final String... arguments)
    {
        write(request(arguments));

        return read();
    }

    /** Sends commands in one write, and returns the last reply. The earlier ones must not be errors. */
    Reply pipeline(final String... commands)
    {
        send(commands);
        for (int i = 1; i < commands.length; i++)
        {
            final Reply reply = read();
            assertTrue(!reply.isError(), reply::toString);
        }

        return read();
    }

    /** Runs a command, and compares the reply in the form of {@link Reply#toString}. */
    void expect(final String command, final String reply)
    {
        assertEquals(reply, run(command).toString(), command);
    }

    /** Runs a command, and checks the start of its error and the words in it. */
    void expectError(final String command, final String start, final String... words)
    {
        assertError(run(command), start, words);
    }

    static void assertError(final Reply reply, final String start, final String... words)
    {
        assertTrue(reply.isError() && reply.text().startsWith(start), () -> "expected -" + start + ", but got " + brief(reply));
        for (final String word : words)
        {
            assertTrue(reply.text().contains(word), () -> "expected '" + word + "' in " + brief(reply));
        }
    }

    private static String brief(final Reply reply)
    {
        final String text = reply.toString();

        return text.substring(0, Math.min(text.length(), 400));
    }

    void expectReplies(final String... replies)
    {
        for (final String reply : replies)
        {
            assertEquals(reply, read().toString());
        }
    }

    /** Checks that the server closes the connection without sending anything more. */
    void expectClose()
    {
        final Reply reply = readUnlessClosed();
        if (null != reply)
        {
            fail("expected the end of the connection, but got " + brief(reply));
        }
    }

    /** Returns the next reply, or null if the server closes or resets the connection before the reply is complete. */
    Reply readUnlessClosed()
    {
        try
        {
            return parse();
        }
        catch (final EOFException | SocketException | SSLException ex)
        {
            return null;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    Reply read()
    {
        try
        {
            return parse();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private Reply parse() throws IOException
    {
        final char type = next();
        final String line = line();
        if ("+-:,#".indexOf(type) >= 0)
        {
            return new Reply(type, line, List.of());
        }

        if ('_' == type ? line.isEmpty() : "-1".equals(line))
        {
            return new Reply(type, null, List.of());
        }

        assertTrue("$=*%~".indexOf(type) >= 0 && line.matches("0|[1-9][0-9]*"), () -> "malformed reply: " + type + line);
        final int length = Integer.parseInt(line);
        if ('$' == type || '=' == type)
        {
            final String text = new String(in.readNBytes(length), ISO_8859_1);
            assertEquals("", line(), "the end of a bulk string");

            return new Reply(type, text, List.of());
        }

        final List<Reply> items = new ArrayList<>();
        for (int i = '%' == type ? 2 * length : length; i > 0; i--)
        {
            items.add(parse());
        }

        return new Reply(type, line, items);
    }

    private String line() throws IOException
    {
        final StringBuilder line = new StringBuilder();
        for (char c = next(); '\r' != c; c = next())
        {
            assertTrue('\n' != c, () -> "a line feed without a carriage return after " + line);
            line.append(c);
        }

        assertEquals('\n', next(), line::toString);

        return line.toString();
    }

    private char next() throws IOException
    {
        final int value = in.read();
        if (value < 0)
        {
            throw new EOFException("the server has closed the connection");
        }

        return (char)value;
    }

    /** Iterates with {@code SCAN} until the cursor is 0, and returns the keys in the order of the replies. */
    List<String> scan(final String... options)
    {
        final List<String> keys = new ArrayList<>();
        String cursor = "0";
        do
        {
            final List<String> arguments = new ArrayList<>(List.of("SCAN", cursor));
            arguments.addAll(List.of(options));
            write(request(arguments));
            final Reply page = read();
            cursor = page.item(0).text();
            keys.addAll(page.item(1).texts());
        }
        while (!"0".equals(cursor));

        return keys;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(connection);
    }
}
