package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.sbe.client.AppendDecoder;
import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** How each release of the client marks first attempts and retries. */
class AttemptTest
{
    private static final long SEND_TIME_NS = 4711;

    private static Attempt of(final BooleanType again, final long refusalsSeen, final long sendTimeNs)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
        new AppendEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .again(again).refusalsSeen(refusalsSeen).sendTimeNs(sendTimeNs);

        return Attempt.of(new AppendDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
    }

    @Test
    void shouldIdentifyWhichProcessCreatedRetriedAppend()
    {
        assertEquals(Attempt.FIRST, of(BooleanType.F, ClientSession.ANY_ORDER, SEND_TIME_NS));
        assertEquals(Attempt.FIRST, of(BooleanType.F, 0, SEND_TIME_NS));
        assertEquals(Attempt.ANY_PROCESS_RETRY, of(BooleanType.T, ClientSession.ANY_ORDER, SEND_TIME_NS));
        assertEquals(Attempt.SAME_PROCESS_RETRY, of(BooleanType.T, 0, SEND_TIME_NS), "sent again to keep the order");
        assertEquals(Attempt.SAME_PROCESS_RETRY, of(BooleanType.T, ClientSession.ANY_ORDER, Attempt.SAME_PROCESS_MARKER));
    }
}
