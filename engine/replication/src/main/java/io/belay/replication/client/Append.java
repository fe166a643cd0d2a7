package io.belay.replication.client;

import io.belay.sbe.client.AppendDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A flyweight over one received append. It is reused for the next append, so it must be copied to be retained.
 */
public final class Append
{
    ClientSession session;
    long clientSequence;
    /** The incarnation of the sending client, or 0 if the client does not know its number. */
    long incarnation;
    /**
     * The number of refusals that the client had seen when it sent the append, or {@link ClientSession#ANY_ORDER} if it does not
     * require ordering.
     */
    long refusalsSeen;
    Attempt attempt;
    DirectBuffer buffer;
    int offset;
    int length;
    long arrivalNs;

    public void wrap(final AppendDecoder message, final DirectBuffer source, final int frameOffset, final int frameLength)
    {
        clientSequence = message.clientSequence();
        incarnation = message.incarnation();
        refusalsSeen = message.refusalsSeen();
        attempt = Attempt.of(message);
        buffer = source;
        offset = frameOffset;
        length = frameLength;
    }

    /** Returns a copy that owns its payload. */
    Append copy()
    {
        final Append copy = new Append();
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        copy.session = session;
        copy.clientSequence = clientSequence;
        copy.incarnation = incarnation;
        copy.refusalsSeen = refusalsSeen;
        copy.attempt = attempt;
        copy.buffer = new UnsafeBuffer(bytes);
        copy.length = length;
        copy.arrivalNs = arrivalNs;

        return copy;
    }
}
