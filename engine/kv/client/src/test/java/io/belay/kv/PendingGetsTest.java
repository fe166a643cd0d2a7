package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ReadMode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

class PendingGetsTest
{
    private final StubStore store = new StubStore();
    private final StubStore.Replica alpha = store.alpha;
    private final PendingGets gets = store.cycle.pendingGets;

    @BeforeEach
    void selectReplica()
    {
        assertEquals("alpha", store.probe());
    }

    private long get(final String key)
    {
        final long ticket = gets.add(key.getBytes(UTF_8), true);
        store.run(0);

        return ticket;
    }

    private List<String> answers()
    {
        store.run(0);

        return store.answers.stream().map((answer) -> answer.result() + " " + answer.item()).toList();
    }

    @Test
    void shouldDeliverOneResponsePerGetInTheOrderOfArrival()
    {
        final List<Long> tickets = List.of(get("a"), get("b"), get("c"));
        alpha.respond(alpha.requests.get(2), KvCode.FUTURE);
        alpha.respond(alpha.requests.get(1), "2", 1);
        alpha.respond(alpha.requests.get(1), "2", 1);
        alpha.respond(alpha.requests.get(0), KvCode.DONE);

        assertEquals(List.of("FUTURE null", "DONE b=2", "DONE null"), answers());
        assertEquals(
            List.of(tickets.get(2), tickets.get(1), tickets.get(0)), store.answers.stream().map(Answer::ticket).toList());
        assertEquals(0, gets.count());
    }

    @Test
    void shouldSendAGetOnlyAfterTheCommandsBeforeIt()
    {
        get("before");
        final long command = store.cycle.commands.submit(new Batch().put("a", "1"), 0, 0);
        get("after");
        store.cycle.commands.submit(new Batch().put("a", "2"), 0, 0);
        assertEquals(List.of("before"), alpha.keys());

        store.cycle.commands.cancel(command, Result.INTERRUPTED);
        store.run(0);

        assertEquals(List.of("before", "after"), alpha.keys());
    }

    @Test
    void shouldSendAnUnorderedGetWhileCommandsAreInFlight()
    {
        store.cycle.commands.submit(new Batch().put("a", "1"), 0, 0);
        gets.add("unordered".getBytes(UTF_8), false);
        store.run(0);

        assertEquals(List.of("unordered"), alpha.keys());
    }

    @Test
    void shouldReadAllPartsOfALongValueAtOneTimestamp()
    {
        get("a");
        alpha.respond(alpha.requests.get(0), "12", 3);
        assertEquals(List.of(), answers());

        final StubStore.Request rest = alpha.requests.get(1);
        assertEquals(new StubStore.Request(rest.ticket(), ReadMode.AT, StubStore.CLOCK + 1, 2, "a"), rest);
        alpha.respond(rest, "3", 3);

        assertEquals(List.of("DONE a=123"), answers());
    }

    @Test
    void shouldNeverReturnAPartOfAValue()
    {
        get("a");
        get("b");
        List.copyOf(alpha.requests).forEach((request) -> alpha.respond(request, "12", 3));
        store.run(0);

        alpha.respond(alpha.requests.get(2), KvCode.COMPACTED);
        alpha.respond(alpha.requests.get(3), KvCode.DONE);

        assertEquals(List.of("COMPACTED null", "COMPACTED null"), answers());
    }

    @Test
    void shouldBeFullUntilTheOldestGetIsComplete()
    {
        IntStream.range(0, PendingGets.WINDOW).forEach((i) -> gets.add(("key" + i).getBytes(UTF_8), true));
        store.run(0);
        assertEquals(IntStream.range(0, PendingGets.WINDOW).mapToObj((i) -> "key" + i).toList(), alpha.keys());

        alpha.respond(alpha.requests.get(1), KvCode.DONE);
        store.run(0);
        assertTrue(gets.isFull(new byte[1]));

        alpha.respond(alpha.requests.get(0), "old", 3);
        store.run(0);
        assertFalse(gets.isFull(new byte[1]));

        get("reused");
        alpha.respond(alpha.requests.get(0), "old", 3);
        alpha.respond(alpha.requests.get(PendingGets.WINDOW), KvCode.DONE);
        assertEquals(List.of("DONE null", "DONE key0=old", "DONE null"), answers());
    }

    @Test
    void shouldSendOneGetAtATimeToAnOldReplica()
    {
        alpha.isOld = true;
        store.probe();
        get("a");
        get("b");
        assertEquals(List.of("a"), alpha.keys());

        alpha.respond(alpha.requests.get(0), KvCode.DONE);
        store.run(0);

        assertEquals(List.of("a", "b"), alpha.keys());
    }

    @Test
    void shouldReportATimeoutOrALostDriverAsAFailureAndIgnoreALatePage()
    {
        get("a");
        store.run(StubStore.TIMEOUT_MS - 1);
        assertEquals(List.of(), answers());
        store.run(1);
        alpha.respond(alpha.requests.get(0), "1", 1);

        alpha.isStopped = true;
        store.beta.isStopped = true;
        get("b");
        store.probe();
        store.run(StubStore.TIMEOUT_MS / 2);
        store.run(StubStore.TIMEOUT_MS / 2);
        get("c");
        store.cycle.failAll(Result.NO_DRIVER);

        assertEquals(List.of("NO_OWNER null", "NO_STORE null", "NO_DRIVER null"), answers());
    }
}
