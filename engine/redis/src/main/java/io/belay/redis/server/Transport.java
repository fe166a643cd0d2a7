package io.belay.redis.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.agrona.CloseHelper;

/**
 * The bytes of a connection, with or without TLS. Once the client has left, output is discarded, and what it has sent before can
 * still be read. No method blocks. Not thread-safe.
 */
class Transport
{
    final SocketChannel channel;

    private boolean isWriteBlocked;
    private boolean isBroken;

    Transport(final SocketChannel channel)
    {
        this.channel = channel;
    }

    /** Adds the available input to a buffer that is empty, and returns false if the client has ended its input. */
    boolean read(final ByteBuffer target) throws IOException
    {
        return receive(target);
    }

    /** Consumes as much of a buffer as can be sent now. An empty buffer continues what earlier calls have left. */
    void write(final ByteBuffer source) throws IOException
    {
        if (source.hasRemaining())
        {
            send(source);
        }

        isWriteBlocked = source.hasRemaining();
    }

    /** Reads from the socket, and returns false if no more input will come. */
    final boolean receive(final ByteBuffer target)
    {
        try
        {
            return channel.read(target) >= 0;
        }
        catch (final IOException ex)
        {
            isBroken = true;
            return false;
        }
    }

    /** Writes to the socket what it takes. */
    final void send(final ByteBuffer source)
    {
        try
        {
            if (isBroken)
            {
                discard(source);
            }
            else
            {
                channel.write(source);
            }
        }
        catch (final IOException ex)
        {
            discard(source);
        }
    }

    /** Consumes output that can no longer reach the client. */
    final void discard(final ByteBuffer source)
    {
        isBroken = true;
        source.position(source.limit());
    }

    /** Returns whether the client is known to get no more replies, usually because it has reset the connection. */
    final boolean isBroken()
    {
        return isBroken;
    }

    /** Returns whether the last write has found the socket full. */
    boolean isWriteBlocked()
    {
        return isWriteBlocked;
    }

    /** Returns whether the transport takes input, which it does not while a TLS handshake computes or waits to write. */
    boolean mayRead()
    {
        return true;
    }

    /** Returns whether there is input to read although the socket may have none. */
    boolean hasBufferedInput()
    {
        return false;
    }

    boolean isEstablished()
    {
        return true;
    }

    long memoryBytes()
    {
        return 0;
    }

    /** Tells the client that no more replies follow. */
    void endOutput() throws IOException
    {
        channel.shutdownOutput();
    }

    void close()
    {
        CloseHelper.quietClose(channel);
    }
}
