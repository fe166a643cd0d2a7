package io.belay.driver;

import java.util.Arrays;

import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Publishes numbered messages, and checks that each subscription receives all their bytes in order. */
final class NumberedStream
{
    private final ExclusivePublication publication;
    private final Subscription[] subscriptions;
    private final FragmentAssembler[] assemblers;
    private final int[] receivedCounts;
    private int sentCount;
    private int wrongCount;

    NumberedStream(final ExclusivePublication publication, final Subscription... subscriptions)
    {
        this.publication = publication;
        this.subscriptions = subscriptions;
        receivedCounts = new int[subscriptions.length];
        assemblers = new FragmentAssembler[subscriptions.length];
        Arrays.setAll(assemblers, (i) -> new FragmentAssembler((buffer, offset, length, header) ->
            wrongCount += message(receivedCounts[i]++, length).equals(new UnsafeBuffer(buffer, offset, length)) ? 0 : 1));
    }

    private static DirectBuffer message(final int number, final int length)
    {
        final byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++)
        {
            bytes[i] = (byte)(number + length + i % 251);
        }

        return new UnsafeBuffer(bytes);
    }

    boolean isConnected()
    {
        return publication.availableWindow() > 0 && Arrays.stream(subscriptions).allMatch(Subscription::isConnected);
    }

    boolean offer(final int length)
    {
        final long result = publication.offer(message(sentCount, length));
        sentCount += result > 0 ? 1 : 0;

        return Publication.ADMIN_ACTION == result ? offer(length) : result > 0;
    }

    /** Returns whether all messages have arrived. */
    boolean poll()
    {
        for (int i = 0; i < subscriptions.length; i++)
        {
            int fragments = 1;
            while (fragments > 0)
            {
                fragments = subscriptions[i].poll(assemblers[i], Integer.MAX_VALUE);
            }
        }

        assertEquals(0, wrongCount, "corrupt or misplaced messages");

        return Arrays.stream(receivedCounts).allMatch((count) -> sentCount == count);
    }
}
