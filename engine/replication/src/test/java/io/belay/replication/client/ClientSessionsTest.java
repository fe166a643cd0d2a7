package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.replication.Pipe;
import io.belay.replication.TestCluster;
import io.belay.replication.log.OwnerConfig;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import org.junit.jupiter.api.Test;

/** What a node remembers of a client's refusals. */
class ClientSessionsTest
{
    private static final long SESSION = 1;
    private static final long MARKET = 77;

    private final ClientSessions sessions = new ClientSessions(
        new OwnerConfig(TestCluster.ALPHA, "alpha", 1024, 64, 128, 1, 1, 1, 1),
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
}
