package io.belay.bench.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.bench.load.LoadException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test's thread also plays the server, whose replies wait in the socket until the load generator reads them. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RespLoadTest
{
    private static final String KEY = "0000000000000042";

    @Test
    void shouldSendWaitAofWithItsSetAndCompleteOnlyAfterBothReplies()
    {
        final String sent = encode(RespRequest.setAndWaitAof(), 42);

        assertTrue(sent.startsWith("*3\r\n$3\r\nSET\r\n$16\r\n" + KEY + "\r\n$100\r\n" + KEY), sent);
        assertTrue(sent.endsWith("\r\n*4\r\n$7\r\nWAITAOF\r\n$1\r\n1\r\n$1\r\n1\r\n$1\r\n0\r\n"), sent);
        assertCompleteOnlyAtItsEnd(RespRequest.setAndWaitAof(), "+OK\r\n*2\r\n:1\r\n:1\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"+OK\r\n*2\r\n:1\r\n:0\r\n", "+OK\r\n*2\r\n:0\r\n:1\r\n", "+OK\r\n-ERR unknown command\r\n"})
    void shouldRejectASetThatIsNotFsyncedTwice(final String reply)
    {
        assertThrows(LoadException.class, () -> verify(RespRequest.setAndWaitAof(), reply));
    }

    @Test
    void shouldAcceptOnlyTheValueOfTheRequestedKey()
    {
        assertEquals("*2\r\n$3\r\nGET\r\n$16\r\n" + KEY + "\r\n", encode(RespRequest.get(), 42));
        assertCompleteOnlyAtItsEnd(RespRequest.get(), valueOf(42));
        assertThrows(LoadException.class, () -> verify(RespRequest.get(), valueOf(43)));
        assertThrows(LoadException.class, () -> verify(RespRequest.get(), "$-1\r\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"$4\r\n17-5\r\n", "$4\r\n17-4\r\n", "$4\r\n16-9\r\n", "$5\r\n18-0\r\n", "$2\r\n18\r\n",
        "$4\r\n18-x\r\n", "$4\r\nx8-0\r\n", "$-1\r\n", "-ERR no\r\n", "$99\r\n1111111111111111111111111111111111111111111111"})
    void shouldAcceptOnlyStreamIdsThatIncrease(final String reply)
    {
        final RespRequest xadd = RespRequest.xadd("A");
        assertCompleteOnlyAtItsEnd(xadd, "$4\r\n16-9\r\n");
        assertCompleteOnlyAtItsEnd(xadd, "$4\r\n17-0\r\n");
        assertCompleteOnlyAtItsEnd(xadd, "$4\r\n17-5\r\n");

        assertThrows(LoadException.class, () -> verify(xadd, reply));
    }

    @Test
    void shouldPipelineUpToItsDepthAndMatchRepliesInOrder() throws IOException
    {
        final RespRequest get = RespRequest.get();
        final AtomicBoolean isAnswered = new AtomicBoolean();
        try (ServerSocket server = listen(); RespLoad load = connect(server, get, 3); Socket peer = server.accept())
        {
            final String replies = valueOf(0) + valueOf(1) + valueOf(2);
            final int firstPart = valueOf(0).length() + 3;
            exchange(peer, "", replies.substring(0, firstPart));
            load.onSilence(() ->
            {
                if (isAnswered.compareAndSet(false, true))
                {
                    exchange(peer, encode(get, 0) + encode(get, 1) + encode(get, 2), replies.substring(firstPart));
                }
            }).sendForEachKey();

            assertTrue(isAnswered.get());
            assertTrue(load.send(0) && load.send(1));
            assertFalse(load.send(2));
        }
    }

    @Test
    void shouldFailWithTheTextOfAnError() throws IOException
    {
        assertFailure("-ERR the store is full\r\n", "SET failed at the mock: unexpected reply: -ERR the store is full");
    }

    @Test
    void shouldFailOnAReplyWithoutARequest() throws IOException
    {
        assertFailure("+OK\r\n+OK\r\n", "SET failed at the mock: reply without a request: +OK");
    }

    @Test
    void shouldFailIfTheServerClosesTheConnection() throws IOException
    {
        assertFailure("+O", "SET failed at the mock: the server closed the connection");
    }

    private static void assertFailure(final String reply, final String message) throws IOException
    {
        try (ServerSocket server = listen(); RespLoad load = connect(server, RespRequest.set(), 1); Socket peer = server.accept())
        {
            exchange(peer, "", reply);
            peer.shutdownOutput();

            assertEquals(message, assertThrows(LoadException.class, load::sendForEachKey).getMessage());
        }
    }

    private static ServerSocket listen() throws IOException
    {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static RespLoad connect(final ServerSocket server, final RespRequest request, final int keys) throws IOException
    {
        return new RespLoad("the mock", (InetSocketAddress)server.getLocalSocketAddress(), request, keys, 1, 2);
    }

    private static void exchange(final Socket peer, final String expected, final String reply)
    {
        try
        {
            assertEquals(expected, new String(peer.getInputStream().readNBytes(expected.length()), ISO_8859_1));
            peer.setTcpNoDelay(true);
            peer.getOutputStream().write(reply.getBytes(ISO_8859_1));
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    /** Returns the bulk string that a SET of the key writes. */
    private static String valueOf(final int key)
    {
        final String set = encode(RespRequest.set(), key);

        return set.substring(set.indexOf("$100\r\n"));
    }

    private static String encode(final RespRequest request, final int key)
    {
        final ByteBuffer buffer = ByteBuffer.allocate(request.requestBytes());
        request.encode(buffer, key);

        return new String(buffer.array(), ISO_8859_1);
    }

    private static void assertCompleteOnlyAtItsEnd(final RespRequest request, final String reply)
    {
        for (int length = 1; length < reply.length(); length++)
        {
            assertEquals(0, verify(request, reply.substring(0, length)));
        }

        assertEquals(reply.length(), verify(request, reply + reply));
    }

    private static int verify(final RespRequest request, final String reply)
    {
        return request.verify(("ab" + reply).getBytes(ISO_8859_1), 2, 2 + reply.length(), 42);
    }
}
