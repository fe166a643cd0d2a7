package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.replication.Pipe;
import io.belay.replication.TestCluster;
import io.belay.replication.log.OwnerConfig;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import io.belay.transport.internal.ClientShares;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What a node keeps for its clients, and the limits on that. */
class ClientSessionsTest
{
    private static final long SESSION = 1;
    private static final long MARKET = 77;
    private static final OwnerConfig CONFIG = new OwnerConfig(TestCluster.ALPHA, "alpha", 1024, 64, 128, 1, 1, 1, 1);

    private final ClientSessions sessions = new ClientSessions(
        CONFIG,
        (streamId) -> new Pipe(),
        SESSION,
        (error) ->
        {
            throw new AssertionError(error);
        });

    private ClientSession refused(final RefusalCode code)
    {
        sessions.open(new SessionRequest(1, 0, true, 1, "client", 1), RefusalCode.NONE, 1);
        final ClientSession session = sessions.get(SESSION);
        sessions.sendNotDurable(session, OutcomeKind.REFUSED, code, MARKET, 1, 1);

        return session;
    }

    @Test
    void shouldNotTrackUnknownMarkets()
    {
        assertTrue(refused(RefusalCode.UNKNOWN_MARKET).isInOrder(MARKET, 0));
    }

    /** The driver is lost, and the agent is closed before it has noticed. */
    @Test
    void shouldNotSendSessionClosedOnClosedStream()
    {
        final ClientSession session = refused(RefusalCode.NO_QUORUM);
        session.stream.close();
        sessions.closeAll(true);

        assertTrue(session.isClosed());
    }

    @Test
    void shouldCountRefusalsThatClientMustSeeBeforeContinuing()
    {
        final ClientSession session = refused(RefusalCode.NO_QUORUM);

        assertFalse(session.isInOrder(MARKET, 0));
        assertTrue(session.isInOrder(MARKET, 1));
    }

    /** Returns whether the session was opened. */
    private boolean open(final int sourceId, final String endpoint)
    {
        final int before = sessions.size();
        sessions.open(new SessionRequest(1, 0, true, 1, "n".repeat(1_000), sourceId, endpoint), RefusalCode.NONE, 1);

        return sessions.size() > before;
    }

    private Pipe connected()
    {
        final Pipe pipe = new Pipe();
        pipe.listen(null);

        return pipe;
    }

    @Test
    void shouldLimitTheSessionsOfAClientThatOpensThemInALoop()
    {
        sessions.remoteStreams((endpoint) -> connected());
        for (int i = 0; i < 2_000; i++)
        {
            assertEquals(i < ClientShares.SESSIONS_PER_SOURCE_MAX, open(1, "127.0.0.1:1"));
            sessions.step(1);
        }

        assertTrue(open(2, "127.0.0.1:2"));
        assertEquals(256, sessions.get(SESSION).name.length());
    }

    @Test
    void shouldLimitTheUnsentResponsesToAClientThatOpensSessionsAndDoesNotRead()
    {
        IntStream.range(0, ClientShares.SESSIONS_PER_SOURCE_MAX).forEach((i) -> open(1, null));

        assertThrows(IllegalStateException.class, () -> open(1, null));
        assertTrue(open(2, null));
    }

    @Test
    void shouldAdmitOtherMachinesAfterOneHasLeakedAllSessions()
    {
        sessions.remoteStreams((endpoint) -> connected());
        for (int i = 1; i <= 1_100; i++)
        {
            assertEquals(i <= 1_024, open(i, "127.0.0.1:" + i));
            sessions.step(1);
        }

        assertTrue(open(1, null));
        assertTrue(open(2_000, "127.0.0.2:1"));
    }

    @Test
    void shouldLimitThePausedAppendsOfAClientInAllMarketsAndAcceptThoseOfAnother()
    {
        open(1, null);
        open(2, null);
        final List<PausedAppends> markets = Stream.generate(PausedAppends::new).limit(8).toList();
        final Append append = new Append();
        append.session = sessions.get(SESSION);
        append.buffer = new UnsafeBuffer(new byte[1 << 20]);
        append.length = 1 << 20;
        assertEquals(List.of(16L, 16L, 16L, 15L, 0L, 0L, 0L, 0L),
            markets.stream().map((market) -> IntStream.range(0, 20).filter((i) -> market.add(append)).count()).toList());

        markets.get(1).removeFirst();
        assertTrue(markets.get(7).add(append));

        append.session = sessions.get(SESSION + 1);
        append.length = 100;
        assertTrue(markets.get(0).add(append));
    }

    @Test
    void shouldDisconnectAClientThatKeepsTheResponsesToOthersWaiting()
    {
        final List<Throwable> errors = new ArrayList<>();
        final ClientSessions table = new ClientSessions(CONFIG, (streamId) -> connected(), SESSION, errors::add);
        table.open(new SessionRequest(1, 0, true, 1, "stopped", 1), RefusalCode.NONE, 1);
        table.open(new SessionRequest(1, 0, true, 2, "other", 2), RefusalCode.NONE, 1);
        final ClientSession stopped = table.get(SESSION);
        final UnsafeBuffer response = new UnsafeBuffer(new byte[8]);
        ((Pipe)stopped.stream).block(true);

        assertFalse(table.sendOrDisconnect(stopped, response, 0, 8, 1));
        assertTrue(table.sendOrDisconnect(stopped, response, 0, 8, TimeUnit.SECONDS.toNanos(6)));
        assertTrue(stopped.isClosed());
        assertEquals(1, errors.size());
        assertTrue(table.sendOrDisconnect(table.get(SESSION + 1), response, 0, 8, TimeUnit.SECONDS.toNanos(6)));
        assertEquals(1, table.size());
    }
}
