package io.belay.simulator;

import io.belay.transport.QueuedOutboundStream;

import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One source of a simulated channel. An observer is called for each message as it is sent.
 */
final class SimStream extends QueuedOutboundStream
{
    private static final int CLAIM_LENGTH_MAX = 256;

    final int nodeId;

    private final SimChannel channel;
    private final int sourceId;
    private final Consumer<byte[]> observer;
    private Predicate<byte[]> isDropped = (message) -> false;
    private boolean isBlocked;
    private boolean isConnected = true;
    private boolean isClosed;

    SimStream(final SimChannel channel, final int nodeId, final int sourceId, final Consumer<byte[]> observer)
    {
        super(CLAIM_LENGTH_MAX);
        this.channel = channel;
        this.nodeId = nodeId;
        this.sourceId = sourceId;
        this.observer = observer;
    }

    void block(final boolean value)
    {
        isBlocked = value;
    }

    /** Discards some messages as if they had never been sent. */
    void drop(final Predicate<byte[]> predicate)
    {
        isDropped = predicate;
    }

    /** Disconnects the receiver permanently. */
    void disconnect()
    {
        isConnected = false;
    }

    boolean isClosed()
    {
        return isClosed;
    }

    @Override
    protected boolean canSend(final int length)
    {
        return !isBlocked && !isClosed && isConnected;
    }

    @Override
    protected void send(final byte[] message)
    {
        if (!isDropped.test(message))
        {
            observer.accept(message);
            channel.carry(this, message);
        }
    }

    @Override
    public int messageLengthMax()
    {
        return channel.messageLengthMax();
    }

    @Override
    public boolean isConnected()
    {
        return isConnected && !isClosed;
    }

    @Override
    public int sourceId()
    {
        return sourceId;
    }

    @Override
    public void close()
    {
        isClosed = true;
    }

    @Override
    public String toString()
    {
        return channel + " from node " + nodeId;
    }
}
