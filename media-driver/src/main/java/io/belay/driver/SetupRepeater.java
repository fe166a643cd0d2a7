package io.belay.driver;

import io.aeron.protocol.SetupFlyweight;

import java.nio.ByteBuffer;

/**
 * Repeats the setup frame of a new publication until a receiver responds. Aeron does so only every 100 ms, which a receiver
 * loses if it subscribes a moment too late. That happens twice in a row in an election of the coordinators. Not thread-safe.
 */
final class SetupRepeater
{
    static final long INTERVAL_NS = 10_000_000;

    /** After this time, the receiver is probably down, and Aeron's own repetitions suffice. */
    static final long DURATION_NS = 500_000_000;

    private final ByteBuffer frame = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
    private boolean hasBegun;
    private boolean hasEnded;
    private long position;
    private long beganNs;
    private long sentNs;

    /** Records a frame that Aeron is about to send. */
    void onSetup(final SetupFlyweight setup, final long senderPosition, final long nowNs)
    {
        setup.getBytes(0, frame.array());
        position = senderPosition;
        beganNs = hasBegun ? beganNs : nowNs;
        sentNs = nowNs;
        hasBegun = true;
    }

    void onStatusMessage()
    {
        hasEnded = true;
    }

    /** Returns the frame if it is due, otherwise null. It is outdated once spies have advanced the stream. */
    ByteBuffer poll(final long senderPosition, final long nowNs)
    {
        hasEnded |= hasBegun && nowNs - beganNs >= DURATION_NS;
        if (!hasBegun || hasEnded || senderPosition != position || nowNs - sentNs < INTERVAL_NS)
        {
            return null;
        }

        sentNs = nowNs;

        return frame.clear();
    }
}
