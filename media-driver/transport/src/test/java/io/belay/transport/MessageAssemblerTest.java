package io.belay.transport;

import static io.aeron.logbuffer.FrameDescriptor.BEGIN_FRAG_FLAG;
import static io.aeron.logbuffer.FrameDescriptor.END_FRAG_FLAG;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class MessageAssemblerTest
{
    private static final int PART = MessageAssembler.OWN_BYTES_MAX / 2;
    private static final int PARTS_MAX = 16;

    private final List<MessageAssembler.Assembly> discarded = new ArrayList<>();
    private final MessageAssembler assembler =
        new MessageAssembler(this::onMessage, (assembly, reason) -> discarded.add(assembly), this::nowNs);
    private final UnsafeBuffer part = new UnsafeBuffer(new byte[PART]);
    private final DataHeaderFlyweight frame = new DataHeaderFlyweight(new UnsafeBuffer(new byte[HEADER_LENGTH]));
    private final Header header = new Header(0, 0);
    private final MessageAssembler.Assembly other = new MessageAssembler.Assembly();
    private boolean isDeclining;
    private int messageCount;
    private long nowNs;

    MessageAssemblerTest()
    {
        assembler.limit(PARTS_MAX * PART);
        header.buffer(frame);
    }

    private long nowNs()
    {
        return nowNs;
    }

    private Action onMessage(final DirectBuffer buffer, final int offset, final int length, final Header ignored)
    {
        for (int i = 0; i < length / PART; i++)
        {
            assertEquals(i + 1, buffer.getInt(offset + i * PART));
        }

        messageCount += isDeclining ? 0 : 1;

        return isDeclining ? Action.ABORT : Action.CONTINUE;
    }

    /** Sends the parts of a message from one index to before another. Returns false if one of them must wait. */
    private boolean send(final MessageAssembler.Assembly sender, final int from, final int to, final boolean isComplete)
    {
        for (int i = from; i < to; i++)
        {
            frame.termOffset(i * (HEADER_LENGTH + PART)).frameLength(HEADER_LENGTH + PART)
                .flags((short)((0 == i ? BEGIN_FRAG_FLAG : 0) | (isComplete && to - 1 == i ? END_FRAG_FLAG : 0)));
            part.putInt(0, i + 1);
            if (Action.ABORT == assembler.onFragment(sender, part, 0, PART, header))
            {
                return false;
            }
        }

        return true;
    }

    private List<MessageAssembler.Assembly> borrowAll(final boolean isComplete)
    {
        final List<MessageAssembler.Assembly> senders =
            Stream.generate(MessageAssembler.Assembly::new).limit(MessageAssembler.SHARED_BUFFERS_MAX).toList();
        senders.forEach((sender) -> send(sender, 0, 3, isComplete));
        assertFalse(send(other, 0, 4, true));

        return senders;
    }

    /** Repeats the part that waits for a shared buffer, and returns whether the message was delivered within a time. */
    private boolean retryFor(final long durationNs)
    {
        final long endNs = nowNs + durationNs;
        while (!send(other, 2, 4, true) && nowNs < endNs)
        {
            nowNs += TimeUnit.MILLISECONDS.toNanos(10);
        }

        return messageCount > 0;
    }

    @Test
    void shouldDiscardAnEndlessMessageOnceAndDeliverTheLongestOfAnotherSender()
    {
        final MessageAssembler.Assembly endless = new MessageAssembler.Assembly();
        assertTrue(send(other, 0, 5, false));
        assertTrue(send(endless, 0, 1_000, true));
        assertEquals(0, messageCount);
        assertTrue(send(other, 5, PARTS_MAX, true));

        assertEquals(List.of(endless), discarded);
        assertEquals(1, messageCount);
    }

    @Test
    void shouldSkipAMessageThatLacksAPart()
    {
        send(other, 1, 4, true);
        send(other, 0, 3, false);
        send(other, 4, 6, true);

        assertEquals(0, messageCount);
    }

    @Test
    void shouldAllocateNothingForTheLongMessagesOfManySenders()
    {
        final com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
        final List<MessageAssembler.Assembly> senders = Stream.generate(MessageAssembler.Assembly::new).limit(200).toList();
        senders.forEach((sender) -> send(sender, 0, 2, true));
        send(other, 0, PARTS_MAX, true);
        final long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < senders.size(); i++)
        {
            assertTrue(send(senders.get(i), 0, PARTS_MAX, true));
        }

        final long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < PART, bytes + " bytes");
    }

    @Test
    void shouldDelayOnlyLongMessagesUntilASenderHasFinishedOrIsGone()
    {
        final List<MessageAssembler.Assembly> senders = borrowAll(false);
        assertTrue(send(new MessageAssembler.Assembly(), 0, 2, true));
        assembler.release(senders.get(0));
        assertTrue(send(other, 2, 3, false));
        assertFalse(send(senders.get(0), 0, 3, true));
        assertTrue(send(other, 3, 4, true));
        assertTrue(send(senders.get(0), 2, 3, true));

        assertEquals(3, messageCount);
        assertEquals(List.of(), discarded);
    }

    @Test
    void shouldTakeTheBufferOfAStoppedSenderButNotAfterAPauseOfTheServer()
    {
        final List<MessageAssembler.Assembly> senders = borrowAll(false);
        nowNs += 10 * MessageAssembler.STALL_NS;
        assertFalse(retryFor(MessageAssembler.STALL_NS / 2));
        send(senders.get(0), 3, 4, false);

        assertTrue(retryFor(MessageAssembler.STALL_NS / 2));
        assertEquals(List.of(senders.get(1)), discarded);
    }

    @Test
    void shouldKeepMessagesThatTheHandlerHasDeclined()
    {
        isDeclining = true;
        final List<MessageAssembler.Assembly> senders = borrowAll(true);
        isDeclining = false;
        assertFalse(retryFor(2 * MessageAssembler.STALL_NS));
        senders.forEach((sender) -> send(sender, 2, 3, true));

        assertEquals(senders.size(), messageCount);
        assertEquals(List.of(), discarded);
    }

    @Test
    void shouldServeAWaitingSenderBeforeABusyOneBorrowsAgain()
    {
        final MessageAssembler.Assembly busy = borrowAll(false).get(0);
        assertTrue(send(busy, 3, 4, true));
        assertFalse(send(busy, 0, 4, true));
        assertTrue(send(other, 2, 4, true));
        assertTrue(send(busy, 2, 4, true));

        assertEquals(3, messageCount);
    }

    @Test
    void shouldLendNothingToAWaitingSenderThatIsGone()
    {
        final MessageAssembler.Assembly busy = borrowAll(false).get(0);
        assembler.release(other);

        assertTrue(send(busy, 3, 4, true));
        assertTrue(send(busy, 0, 4, true));
    }

    @Test
    void shouldKeepTheMessagesOfPausedSendersWhileTheOthersMakeProgress()
    {
        final List<MessageAssembler.Assembly> senders = borrowAll(false);
        final MessageAssembler.Assembly busy = senders.get(0);
        for (int i = 0; i < 1_000; i++)
        {
            nowNs += TimeUnit.MILLISECONDS.toNanos(10);
            assertTrue(send(busy, 3, 4, true));
            assertFalse(send(busy, 0, 4, true));
            assertTrue(send(other, 2, 4, true));
            assertTrue(send(busy, 2, 3, false));
            assertFalse(send(other, 0, 4, true));
        }

        senders.forEach((sender) -> send(sender, 3, 4, true));
        assertEquals(2_000 + senders.size(), messageCount);
        assertEquals(List.of(), discarded);
    }

    @Test
    void shouldServeASenderWhoseFirstFragmentHasWaited()
    {
        final List<MessageAssembler.Assembly> senders = borrowAll(false);
        final MessageAssembler.Assembly wide = new MessageAssembler.Assembly();
        final UnsafeBuffer first = new UnsafeBuffer(new byte[3 * PART]);
        final Supplier<Action> begin = () ->
        {
            frame.termOffset(0).frameLength(HEADER_LENGTH + first.capacity()).flags((short)(BEGIN_FRAG_FLAG & 0xFF));
            return assembler.onFragment(wide, first, 0, first.capacity(), header);
        };
        assertEquals(Action.ABORT, begin.get());
        assertFalse(send(new MessageAssembler.Assembly(), 0, 3, true));
        assertEquals(Action.ABORT, begin.get());
        senders.subList(0, 2).forEach(assembler::release);

        assertEquals(Action.CONTINUE, begin.get());
    }
}
