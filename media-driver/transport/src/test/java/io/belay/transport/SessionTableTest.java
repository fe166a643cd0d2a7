package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

class SessionTableTest
{
    private static final int SESSIONS_MAX = 3;
    private static final long TIMEOUT_NS = 1_000;
    private static final String A = "127.0.0.1:1";
    private static final String B = "127.0.0.1:2";
    private static final String C = "[::1]:3";
    private static final String D = "127.0.0.1:4";

    private final MemoryStreams network = new MemoryStreams();
    private final List<Session> opened = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    private final SessionTable<Session> table =
        new SessionTable<>(SESSIONS_MAX, TIMEOUT_NS, (reason, cause) -> reasons.add(reason));

    private static final class Session extends ServerSession
    {
        private boolean isKept;
        private boolean isEnded;

        Session(final OutboundStream replies)
        {
            super(replies);
        }

        @Override
        protected boolean isExpired(final long nowNs, final boolean isTimedOut)
        {
            return isEnded || (super.isExpired(nowNs, isTimedOut) && !isKept);
        }
    }

    private Session open(final String endpoint)
    {
        network.inbound(endpoint, 1, SourceListener.NONE);
        final Session session = new Session(network.outbound(endpoint, 1));
        opened.add(session);

        return session;
    }

    /** Each stream has a reader, so it is connected until it is closed. */
    private List<String> openStreams()
    {
        return opened.stream().filter((session) -> session.replies().isConnected()).map(Session::endpoint).toList();
    }

    @Test
    void shouldNotOpenStreamToNonNumericAddress()
    {
        for (final String endpoint : List.of("localhost:1", "", "127.0.0.1", "127.0.0.1:0", "127.0.0.1:1|mtu=64"))
        {
            assertNull(table.findOrOpen(endpoint, 0, this::open));
            assertNull(table.open(1, endpoint, false, 0, this::open));
            assertEquals(Collections.nCopies(2, "requests replies at '" + endpoint + "', which is not a valid address"), reasons);
            reasons.clear();
        }

        assertEquals(List.of(), opened);
        assertNull(table.find(1));
    }

    @Test
    void shouldAcceptALocalClientOnlyWithoutAnEndpoint()
    {
        assertNull(table.open(1, A, true, 0, this::open));
        assertNotNull(table.open(1, "", true, 0, this::open));
        assertEquals(List.of(""), openStreams());
    }

    @Test
    void shouldRefuseNewClientsButServeKnownOnesWhileItIsFull()
    {
        List.of(A, B, C).forEach((endpoint) -> table.findOrOpen(endpoint, 0, this::open));
        assertNull(table.findOrOpen(D, 0, this::open));
        assertNull(table.open(4, D, false, 0, this::open));
        assertSame(opened.get(1), table.findOrOpen(B, 0, this::open));
        assertEquals(List.of(A, B, C), openStreams());

        table.remove(table.find(A));
        assertNotNull(table.findOrOpen(D, 0, this::open));
        assertEquals(List.of(B, C, D), openStreams());
    }

    @Test
    void shouldReportAStreamThatCannotBeOpenedAndKeepNothingOfIt()
    {
        assertNull(table.open(1, A, false, 0, (endpoint) ->
        {
            throw new IllegalStateException("no route");
        }));
        assertEquals(List.of("cannot be sent replies at '127.0.0.1:1': java.lang.IllegalStateException: no route"), reasons);
        assertEquals(0, table.size());
        assertNull(table.find(1));
        assertNotNull(table.open(1, A, false, 0, this::open));
    }

    @Test
    void shouldCloseSessionOnClientTimeout()
    {
        final long startNs = -TIMEOUT_NS / 2; // Monotonic time may be negative.
        table.open(7, A, false, startNs, this::open);
        table.findOrOpen(B, startNs, this::open);
        table.findOrOpen(C, startNs, this::open);
        table.findOrOpen(C, startNs + 1, this::open);
        table.expire(startNs);
        table.expire(startNs + TIMEOUT_NS - 1);
        assertEquals(List.of(A, B, C), openStreams());

        table.expire(startNs + TIMEOUT_NS);
        assertEquals(List.of(C), openStreams());
        assertNull(table.find(7));
        assertNull(table.find(B));
        assertSame(opened.get(2), table.get(0));
    }

    @Test
    void shouldLetASessionEndSoonerOrLaterThanTheTimeout()
    {
        table.findOrOpen(A, 0, this::open).isEnded = true;
        table.findOrOpen(B, 0, this::open).isKept = true;
        table.expire(0);
        assertEquals(List.of(B), openStreams());
        table.expire(2 * TIMEOUT_NS);
        assertEquals(List.of(B), openStreams());
    }

    @Test
    void shouldDistinguishSessionsAtOneEndpointByIdAndCloseThemAll()
    {
        table.open(7, A, false, 0, this::open);
        table.open(-8, A, false, 0, this::open);
        assertSame(opened.get(0), table.find(7));
        assertEquals(-8, table.find(A).id());

        table.close();
        assertEquals(List.of(), openStreams());
        assertEquals(0, table.size());
        assertNull(table.find(7));
    }

    @Test
    void shouldAllocateNothingForKnownClients()
    {
        final com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
        final Function<String, Session> opener = this::open;
        final int rounds = 10_000;
        table.open(1L << 40, A, false, 0, opener);
        final long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < rounds; i++)
        {
            table.find(1L << 40).onReceived(i);
            table.findOrOpen(A, i, opener);
            table.expire(i);
        }

        final long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < rounds, bytes + " bytes");
    }

    @Test
    void shouldAdmitOtherMachinesAfterOneHasLeakedAllSessions()
    {
        final SessionTable<Session> large = new SessionTable<>(64, TIMEOUT_NS);
        IntStream.rangeClosed(1, 100).forEach((port) -> large.findOrOpen("127.0.0.1:" + port, 0, this::open));
        assertEquals(64, large.size());

        assertNotNull(large.open(1, "", true, 0, this::open));
        IntStream.rangeClosed(1, 100).forEach((port) -> large.findOrOpen("127.0.0.11:" + port, 0, this::open));
        assertEquals(64 + 1 + 4, large.size());

        IntStream.rangeClosed(20, 100).forEach((host) -> large.findOrOpen("127.0.0." + host + ":1", 0, this::open));
        assertEquals(64 + 16, large.size());
    }
}
