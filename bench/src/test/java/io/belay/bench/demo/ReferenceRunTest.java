package io.belay.bench.demo;

import io.belay.bench.demo.EngineGateway.Received;
import io.belay.bench.matching.Request;
import io.belay.bench.matching.Side;
import io.belay.bench.matching.Trade;
import io.belay.runner.Reply;
import org.junit.jupiter.api.Test;

import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReferenceRunTest
{
    private static final List<Request> REQUESTS =
        List.of(Request.limit(1, Side.BUY, 100, 10, 50), Request.immediateOrCancel(2, Side.SELL, 100, 4));

    @Test
    void shouldExpireAnOrderBeforeTheRequestOfTheFrameThatReachesItsDeadline()
    {
        final ReferenceRun inTime = run(List.of(990L, 1_000L, 1_049L));
        final ReferenceRun late = run(List.of(990L, 1_000L, 1_050L));

        assertEquals(List.of(new Trade(1, 1_049, 1, 2, 100, 4)), inTime.trades());
        assertEquals(1, inTime.book().orders().size());
        assertEquals(List.of(), late.trades());
        assertEquals(1, late.book().expiredCount());
    }

    @Test
    void shouldExpireAnOrderAfterTheLastRequest()
    {
        assertEquals(List.of(), run(List.of(990L, 1_000L, 1_001L, 1_050L)).book().orders());
    }

    @Test
    void shouldFindAReplyThatIsMissingRepeatedReorderedOrFailed()
    {
        assertEquals("", ReferenceRun.replyOrderViolation(3, replies(1, 2, 3)));
        assertEquals("3 requests have 2 replies", ReferenceRun.replyOrderViolation(3, replies(1, 2)));
        assertTrue(ReferenceRun.replyOrderViolation(3, replies(1, 2, 2)).startsWith("reply 3 is "));
        assertTrue(ReferenceRun.replyOrderViolation(3, replies(1, 3, 2)).startsWith("reply 2 is "));
        assertTrue(ReferenceRun.replyOrderViolation(1, List.of(new Received(1, Reply.Code.SKIPPED, 2, null)))
            .startsWith("reply 1 is "));
        assertTrue(ReferenceRun.replyOrderViolation(2, List.of(replies(1).get(0), new Received(2, Reply.Code.OK, 1, null)))
            .startsWith("reply 2 is "));
    }

    @Test
    void shouldFindAnElementThatIsMissingRepeatedOrReordered()
    {
        final List<String> expected = List.of("a", "b");

        assertEquals("", ReferenceRun.difference(expected, List.of("a", "b")));
        assertEquals("there are 1 instead of 2", ReferenceRun.difference(expected, List.of("a")));
        assertEquals("there are 3 instead of 2", ReferenceRun.difference(expected, List.of("a", "b", "b")));
        assertEquals("number 1 is b instead of a", ReferenceRun.difference(expected, List.of("b", "a")));
    }

    private static ReferenceRun run(final List<Long> frameTimesMs)
    {
        final Iterator<Request> requests = REQUESTS.iterator();

        return ReferenceRun.of(requests::next, REQUESTS.size(), replies(1, 2), frameTimesMs);
    }

    /** Returns replies whose txids are one higher than their sequences. */
    private static List<Received> replies(final long... sequences)
    {
        return LongStream.of(sequences).mapToObj((sequence) -> new Received(sequence, Reply.Code.OK, sequence + 1, null))
            .toList();
    }
}
