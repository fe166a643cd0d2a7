package io.belay.redis.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** The bytes of a connection, with or without TLS. No method blocks. Not thread-safe. */
class Transport
{
    final SocketChannel channel;

    private boolean isWriteBlocked;

    Transport(final SocketChannel channel)
    {
        this.channel = channel;
    }

    /** Adds the available input to a buffer that is empty, and returns false if the client has ended its input. */
    boolean read(final ByteBuffer target) throws IOException
    {
        return channel.read(target) >= 0;
    }

    /** Consumes as much of a buffer as can be sent now. An empty buffer continues what earlier calls have left. */
    void write(final ByteBuffer source) throws IOException
    {
        if (source.hasRemaining())
        {
            channel.write(source);
        }

        isWriteBlocked = source.hasRemaining();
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
}
