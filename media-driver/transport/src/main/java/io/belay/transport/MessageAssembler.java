package io.belay.transport;

import static io.aeron.logbuffer.FrameDescriptor.BEGIN_FRAG_FLAG;
import static io.aeron.logbuffer.FrameDescriptor.END_FRAG_FLAG;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reassembles the fragmented messages of one inbound stream. Unlike Aeron's assembler, it can {@linkplain #limit limit} its
 * memory, which otherwise depends on the number of senders and on the term lengths that they choose.
 * <p>
 * Each sender then has a small buffer, and borrows one of a few shared ones until a longer message has been delivered. While
 * none is free, the fragments stay in the sender's log buffer, so it sees back pressure. Waiting senders are served in order of
 * arrival. Allocates only to grow.
 */
final class MessageAssembler
{
    static final int OWN_BYTES_MAX = 32 << 10;
    static final int SHARED_BUFFERS_MAX = 32;
    /** How long others wait, without any buffer becoming free, for a sender that has stopped within a message. */
    static final long STALL_NS = TimeUnit.SECONDS.toNanos(2);

    /** A longer time between two checks may be a pause of the polling thread, during which no sender could make progress. */
    private static final long CHECK_INTERVAL_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int NO_MESSAGE = -1;

    private final ControlledFragmentHandler handler;
    private final Listener listener;
    private final NanoClock clock;
    private final ArrayDeque<UnsafeBuffer> free = new ArrayDeque<>(SHARED_BUFFERS_MAX);
    private final List<Assembly> borrowers = new ArrayList<>(SHARED_BUFFERS_MAX);
    private final ArrayDeque<Assembly> waiters = new ArrayDeque<>();
    private int lengthMax = Integer.MAX_VALUE;
    private int ownBytesMax = Integer.MAX_VALUE;
    private long checkedNs;
    /** For how long senders have waited since a long message was last delivered. */
    private long blockedNs;

    /** Learns of a message that is discarded. */
    @FunctionalInterface
    interface Listener
    {
        /** @param reason worded to follow the name of the sender. */
        void onDiscarded(Assembly assembly, String reason);
    }

    /** The incomplete message of one image. */
    static final class Assembly
    {
        private final UnsafeBuffer own = new UnsafeBuffer(new byte[0]);
        private UnsafeBuffer buffer = own;
        private boolean isBorrowing;
        private boolean isWaiting;
        private int length;
        private int nextTermOffset = NO_MESSAGE;
        /** Whether the message is complete, and the handler has yet to accept it. */
        private boolean isDeclined;
        private long stalledNs;
    }

    MessageAssembler(final ControlledFragmentHandler handler, final Listener listener, final NanoClock clock)
    {
        this.handler = handler;
        this.listener = listener;
        this.clock = clock;
    }

    /** Limits the memory, and the length of a fragmented message. Must be called before the first fragment. */
    void limit(final int messageLengthMax)
    {
        lengthMax = messageLengthMax;
        ownBytesMax = OWN_BYTES_MAX;
    }

    /** Handles a part of a fragmented message. The rest of a message whose beginning is missing is skipped. */
    Action onFragment(final Assembly assembly, final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        if (0 != (header.flags() & BEGIN_FRAG_FLAG))
        {
            assembly.length = 0; // A first fragment that has had to wait keeps its turn.
            assembly.isDeclined = false;
        }
        else if (header.termOffset() != assembly.nextTermOffset)
        {
            release(assembly);
            return Action.CONTINUE;
        }

        final int total = assembly.length + length;
        if (total > lengthMax)
        {
            discard(assembly, "has sent a message of more than " + lengthMax + " bytes");
            return Action.CONTINUE;
        }

        if (total > ownBytesMax && !assembly.isBorrowing && !borrow(assembly))
        {
            return Action.ABORT;
        }

        ensureCapacity(assembly.buffer, total, assembly.length);
        assembly.buffer.putBytes(assembly.length, buffer, offset, length);
        assembly.stalledNs = 0;
        if (0 == (header.flags() & END_FRAG_FLAG))
        {
            assembly.length = total;
            assembly.nextTermOffset = header.nextTermOffset();
            return Action.CONTINUE;
        }

        final Action action = handler.onFragment(assembly.buffer, 0, total, header);
        assembly.isDeclined = Action.ABORT == action;
        if (!assembly.isDeclined)
        {
            blockedNs = assembly.isBorrowing ? 0 : blockedNs;
            release(assembly);
        }

        return action;
    }

    private static void ensureCapacity(final UnsafeBuffer buffer, final int capacity, final int usedLength)
    {
        if (capacity > buffer.capacity())
        {
            final byte[] larger = new byte[BitUtil.findNextPositivePowerOfTwo(capacity)];
            buffer.getBytes(0, larger, 0, usedLength);
            buffer.wrap(larger);
        }
    }

    private boolean borrow(final Assembly assembly)
    {
        if (borrowers.size() < SHARED_BUFFERS_MAX)
        {
            lend(assembly);
            return true;
        }

        if (!assembly.isWaiting)
        {
            assembly.isWaiting = true;
            waiters.addLast(assembly);
        }

        discardStalled();

        return assembly.isBorrowing;
    }

    private void lend(final Assembly assembly)
    {
        assembly.buffer = free.isEmpty() ? new UnsafeBuffer(new byte[0]) : free.pop();
        assembly.isBorrowing = true;
        assembly.isWaiting = false;
        assembly.stalledNs = 0;
        borrowers.add(assembly);
        ensureCapacity(assembly.buffer, assembly.length, 0);
        assembly.buffer.putBytes(0, assembly.own, 0, assembly.length);
    }

    /** Frees the buffer of one sender that has kept others waiting for too long. */
    private void discardStalled()
    {
        final long nowNs = clock.nanoTime();
        final long elapsedNs = Math.max(0, Math.min(nowNs - checkedNs, CHECK_INTERVAL_NS_MAX));
        checkedNs = nowNs;
        blockedNs += elapsedNs;
        Assembly stalled = null;
        for (int i = 0; i < borrowers.size(); i++)
        {
            final Assembly borrower = borrowers.get(i);
            borrower.stalledNs += borrower.isDeclined ? 0 : elapsedNs;
            stalled = null == stalled && borrower.stalledNs >= STALL_NS ? borrower : stalled;
        }

        if (null != stalled && blockedNs >= STALL_NS)
        {
            discard(stalled, "has stopped within a long message while others needed its buffer");
        }
    }

    /** If the listener throws, the message is kept, so that it is discarded and reported again. */
    private void discard(final Assembly assembly, final String reason)
    {
        listener.onDiscarded(assembly, reason);
        release(assembly);
    }

    /** Forgets the incomplete message of an image. */
    void release(final Assembly assembly)
    {
        if (assembly.isBorrowing)
        {
            borrowers.remove(assembly);
            free.push(assembly.buffer);
            assembly.buffer = assembly.own;
            assembly.isBorrowing = false;
            if (!waiters.isEmpty())
            {
                lend(waiters.removeFirst()); // Otherwise a busy sender would borrow it again within the same poll.
            }
        }
        else if (assembly.isWaiting)
        {
            waiters.remove(assembly);
            assembly.isWaiting = false;
        }

        assembly.length = 0;
        assembly.nextTermOffset = NO_MESSAGE;
        assembly.isDeclined = false;
    }
}
