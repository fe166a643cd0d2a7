package io.belay.redis.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.redis.command.Arguments;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** A connection whose queues were once long must not keep memory that the limit for all connections does not count. */
class IdleMemoryTest
{
    private static final int CONNECTIONS = 20;
    private static final int LENGTH = 100_000;

    /** The serial collector removes all garbage only in every fourth collection. */
    private static long usedHeap()
    {
        long used = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++)
        {
            System.gc();
            used = Math.min(used, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }

        return used;
    }

    /** An array for the longest queue would take at least 4 bytes for each element. */
    private static void assertKeepsLittle(final Callable<Object> emptiedQueue) throws Exception
    {
        final List<Object> queues = new ArrayList<>();
        final long before = usedHeap();
        for (int i = 0; i < CONNECTIONS; i++)
        {
            queues.add(emptiedQueue.call());
        }

        final long bytes = (usedHeap() - before) / queues.size();
        assertTrue(bytes < 3 * LENGTH, () -> bytes + " bytes for each connection");
    }

    @Test
    void shouldKeepNothingOfRepliesThatAreSent() throws Exception
    {
        final byte[] reply = {'+'};
        assertKeepsLittle(() ->
        {
            final ReplyQueue replies = new ReplyQueue();
            final ReplyQueue.Slot first = replies.reserve();
            for (int i = 0; i < LENGTH; i++)
            {
                replies.add(reply);
            }

            replies.fill(first, reply);
            replies.send(new Transport(null)
            {
                @Override
                void write(final ByteBuffer source)
                {
                    discard(source);
                }
            }, ByteBuffer.allocate(4_096));
            assertEquals(0, replies.memoryBytes());

            return replies;
        });
    }

    @Test
    void shouldKeepNothingOfInputThatIsParsed() throws Exception
    {
        final ByteBuffer emptyLine = ByteBuffer.wrap(new byte[]{'\n'});
        assertKeepsLittle(() ->
        {
            final RequestQueue requests = new RequestQueue();
            for (int i = 0; i < LENGTH; i++)
            {
                requests.borrow(emptyLine.clear(), 0);
                requests.endTurn();
            }

            assertNull(requests.peek(true));
            assertEquals(0, requests.memoryBytes());

            return requests;
        });
    }

    @Test
    void shouldKeepNothingOfAFailedTransaction() throws Exception
    {
        final Arguments ping = new Arguments(new byte[][]{"PING".getBytes(ISO_8859_1)});
        assertKeepsLittle(() ->
        {
            final QueuedCommands commands = new QueuedCommands();
            for (int i = 0; i < LENGTH; i++)
            {
                commands.add(null, ping);
            }

            commands.fail();

            return commands;
        });
    }
}
