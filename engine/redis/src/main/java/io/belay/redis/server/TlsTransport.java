package io.belay.redis.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.agrona.CloseHelper;

/** A connection with TLS. It keeps only incomplete records, so an idle connection needs no buffers. */
final class TlsTransport extends Transport
{
    /** The size of the buffer for records. The plaintext of a full one must fit into the buffer that {@link #read} receives. */
    static final int RECORDS_BYTES = 40 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** The engine assembles handshake messages of up to 32 KiB, and keeps a transcript of them. */
    private static final int HANDSHAKE_BYTES_MAX = 64 << 10;

    private final SSLEngine engine;
    private final ByteBuffer received;
    private final ByteBuffer encrypted;
    private final Consumer<Runnable> background;
    private ByteBuffer unread = NOTHING;
    private ByteBuffer unsent = NOTHING;
    private int handshakeBytes;
    private boolean isEstablished;
    private boolean isReadInterrupted;
    private volatile boolean isComputing;

    /**
     * The buffers are shared by all connections of a thread.
     *
     * @param background runs a step of a handshake on another thread, and then has the connection served again.
     */
    TlsTransport(
        final SocketChannel channel,
        final SSLContext context,
        final ByteBuffer received,
        final ByteBuffer encrypted,
        final Consumer<Runnable> background)
    {
        super(channel);
        this.received = received;
        this.encrypted = encrypted;
        this.background = background;
        engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[]{"TLSv1.3", "TLSv1.2"});
    }

    @Override
    boolean read(final ByteBuffer target) throws IOException
    {
        received.clear().put(unread.duplicate());
        boolean isOpen = receive(received);
        received.flip();
        isReadInterrupted = true;
        while (isReadInterrupted && advanceHandshake())
        {
            final SSLEngineResult result = call(false, received, target);
            if (SSLEngineResult.Status.BUFFER_OVERFLOW == result.getStatus() ||
                (SSLEngineResult.Status.BUFFER_UNDERFLOW == result.getStatus() && received.remaining() == received.capacity()))
            {
                throw new SSLException("a record is too long");
            }

            isOpen &= SSLEngineResult.Status.CLOSED != result.getStatus();
            isReadInterrupted = SSLEngineResult.Status.OK == result.getStatus();
        }

        unread = copyOfRest(received);
        return isOpen || isReadInterrupted;
    }

    private SSLEngineResult call(final boolean isWrap, final ByteBuffer source, final ByteBuffer target) throws SSLException
    {
        try
        {
            final SSLEngineResult result = isWrap ? engine.wrap(source, target) : engine.unwrap(source, target);
            isEstablished |= SSLEngineResult.HandshakeStatus.FINISHED == result.getHandshakeStatus();
            if (!isWrap)
            {
                final boolean isData = result.bytesProduced() > 0;
                handshakeBytes = isData ? 0 : Math.min(HANDSHAKE_BYTES_MAX, handshakeBytes + 2 * result.bytesConsumed());
            }

            return result;
        }
        catch (final RuntimeException ex)
        {
            throw new SSLException(ex); // The JDK reports some malformed handshakes with unchecked exceptions.
        }
    }

    /** Does what the handshake needs, and returns false if it has to wait for another thread or for the socket. */
    private boolean advanceHandshake() throws IOException
    {
        while (!isComputing)
        {
            final SSLEngineResult.HandshakeStatus status = engine.getHandshakeStatus();
            if (SSLEngineResult.HandshakeStatus.NEED_TASK == status)
            {
                isComputing = true;
                background.accept(this::compute);
            }
            else if (SSLEngineResult.HandshakeStatus.NEED_WRAP != status)
            {
                return true;
            }
            else if (unsent.hasRemaining() || !encrypt(NOTHING))
            {
                return !unsent.hasRemaining();
            }
        }

        return false;
    }

    private void compute()
    {
        for (Runnable task = engine.getDelegatedTask(); null != task && channel.isOpen(); task = engine.getDelegatedTask())
        {
            task.run();
        }

        isComputing = false;
    }

    /** Encrypts and sends one record, and returns whether there was one. */
    private boolean encrypt(final ByteBuffer source) throws IOException
    {
        final SSLEngineResult result = call(true, source, encrypted.clear());
        if (SSLEngineResult.Status.CLOSED == result.getStatus() && source.hasRemaining())
        {
            discard(source); // Before TLS 1.3, a client that ends its input ends the whole session.
        }

        send(encrypted.flip());
        unsent = copyOfRest(encrypted);
        return result.bytesProduced() > 0;
    }

    private static ByteBuffer copyOfRest(final ByteBuffer source)
    {
        return source.hasRemaining() ? ByteBuffer.allocate(source.remaining()).put(source).flip() : NOTHING;
    }

    @Override
    void write(final ByteBuffer source) throws IOException
    {
        if (unsent.hasRemaining())
        {
            send(unsent);
            unsent = unsent.hasRemaining() ? unsent : NOTHING;
        }

        boolean mayContinue = advanceHandshake();
        while (mayContinue && source.hasRemaining() && !unsent.hasRemaining())
        {
            mayContinue = encrypt(source) && advanceHandshake();
        }
    }

    @Override
    boolean isWriteBlocked()
    {
        return unsent.hasRemaining();
    }

    @Override
    boolean mayRead()
    {
        return !isComputing && !(isReadInterrupted && unsent.hasRemaining());
    }

    @Override
    boolean hasBufferedInput()
    {
        return isReadInterrupted;
    }

    @Override
    boolean isEstablished()
    {
        return isEstablished;
    }

    @Override
    long memoryBytes()
    {
        return (long)unread.capacity() + unsent.capacity() + handshakeBytes;
    }

    @Override
    void endOutput() throws IOException
    {
        if (!isComputing && !unsent.hasRemaining())
        {
            engine.closeOutbound();
            encrypt(NOTHING); // The close notification, or the alert that explains a failed handshake.
        }

        super.endOutput();
    }

    @Override
    void close()
    {
        if (isEstablished && !engine.isOutboundDone())
        {
            CloseHelper.quietClose(this::endOutput);
        }

        super.close();
    }
}
