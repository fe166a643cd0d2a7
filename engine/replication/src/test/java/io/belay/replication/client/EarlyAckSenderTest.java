package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.replication.Pipe;
import org.agrona.collections.MutableInteger;
import org.junit.jupiter.api.Test;

/** For how long a market's replicas are asked to send early acknowledgements. */
class EarlyAckSenderTest
{
    private final EarlyAckSender sender = new EarlyAckSender(77, null, null);

    private ClientSession opened(final long id, final boolean wantsHeld)
    {
        final ClientSession session = new ClientSession(id, id, true, "client", new Pipe(), 1, false, new MutableInteger());
        session.wantsEarlyAcks = wantsHeld;
        sender.onMarketOpened(session);

        return session;
    }

    @Test
    void shouldNotRequestEarlyAcksUnlessClientWantsThem()
    {
        opened(1, false);

        assertFalse(sender.isWanted());
    }

    @Test
    void shouldRequestEarlyAcksUntilLastInterestedClientLeaves()
    {
        final ClientSession first = opened(1, true);
        opened(2, true).close();
        assertTrue(sender.isWanted());

        first.close();

        assertFalse(sender.isWanted());
    }
}
