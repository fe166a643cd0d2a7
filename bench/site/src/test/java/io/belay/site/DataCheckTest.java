package io.belay.site;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.Frame;
import io.belay.bench.demo.EngineGateway;
import io.belay.bench.demo.EngineRequests;
import io.belay.bench.demo.Ledger;
import io.belay.bench.demo.ReferenceRun;
import io.belay.bench.demo.Transfer;
import io.belay.bench.matching.Trade;
import io.belay.runner.Reply;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Shows that each check of the data passes a correct history, and fails for each kind of fault. */
class DataCheckTest
{
    private static final List<String> NODES = Site.MACHINES;
    private static final List<Frame> FRAMES = List.of(frame(1, 1), frame(2, 2), frame(3, 3));

    private static Frame frame(final long txid, final int number)
    {
        return new Frame(7, txid, txid, 1, txid, 9, number, number, number, 0);
    }

    private static Append append(final int number, final AppendState state)
    {
        return new Append(9, number, 7, number, number, state, number, 1, number, 0, 0, 2, false, 1);
    }

    private static void assertFails(final String text, final List<String> failures)
    {
        assertTrue(failures.toString().contains(text), failures::toString);
    }

    @Test
    void shouldFindALostRepeatedOrRefusedAppend()
    {
        final List<Append> appends = List.of(append(1, AppendState.DURABLE), append(2, AppendState.DURABLE));

        assertFails("lost", DataCheck.appends(appends, FRAMES.subList(0, 1)));
        assertFails("doubled", DataCheck.appends(appends, List.of(frame(1, 1), frame(2, 2), frame(3, 2))));
        assertFails("not sent by any client", DataCheck.appends(appends, FRAMES));
        assertFails("in spite of retries", DataCheck.appends(List.of(append(1, AppendState.REFUSED)), List.of()));
        assertEquals(List.of(), DataCheck.appends(appends, FRAMES.subList(0, 2)));
    }

    @Test
    void shouldFindAnAcknowledgementFromOneDisk()
    {
        final Append alone = new Append(9, 2, 7, 2, 2, AppendState.DURABLE, 2, 1, 2, 0, 0, 1, false, 1);

        assertFails("1 appends were not acknowledged at W=2", DataCheck.twoDisks(List.of(append(1, AppendState.DURABLE), alone)));
        assertEquals(List.of(), DataCheck.twoDisks(List.of(append(1, AppendState.DURABLE))));
    }

    @Test
    void shouldFindAReplicaThatIsMissingOrStaysBehind()
    {
        assertFails("node=gamma} stays behind", FollowerCheck.laggingReplicas("txid", NODES, txids(5, 4, 3), txids(9, 9, 4)));
        assertFails("node=gamma} is missing", FollowerCheck.laggingReplicas("txid", NODES, txids(5, 5), txids(9, 9)));
        assertFails("no replica reports", FollowerCheck.laggingReplicas("txid", NODES, txids(), txids()));
        assertEquals(List.of(), FollowerCheck.laggingReplicas("txid", NODES, txids(5, 4, 3), txids(9, 8, 5)));
    }

    private static Map<Map<String, String>, Double> txids(final double... values)
    {
        return IntStream.range(0, values.length).boxed()
            .collect(Collectors.toMap((i) -> Map.of("node", NODES.get(i)), (i) -> values[i]));
    }

    @Test
    void shouldFindALostOrRepeatedXadd()
    {
        assertFails("lost: XADD of b", DataCheck.feed(List.of("a", "b"), List.of("a")));
        assertFails("doubled: XADD of a", DataCheck.feed(List.of(), List.of("a", "a")));
        assertEquals(List.of(), DataCheck.feed(List.of("a"), List.of("a", "timed out")));
    }

    @Test
    void shouldLetAJournalLackOnlyItsOldestFrames()
    {
        assertFails("has none", DataCheck.journal("a", FRAMES, List.of()));
        assertFails("has none", DataCheck.journal("a", FRAMES, List.of(frame(4, 4))));
        assertFails("lacks txid 1", DataCheck.retention("a", FRAMES, FRAMES.subList(1, 3), 0));
        assertEquals(List.of(), DataCheck.retention("a", FRAMES, FRAMES.subList(1, 3), 1));
        assertFails("2 instead of 3", DataCheck.journal("a", FRAMES, FRAMES.subList(0, 2)));
        assertFails("number 2 is", DataCheck.journal("a", FRAMES, List.of(frame(2, 2), frame(3, 8))));
        assertEquals(List.of(), DataCheck.journal("a", FRAMES, List.of(frame(3, 3), frame(4, 4))));
    }

    @Test
    void shouldFindAMissingReplyOrTrade()
    {
        final int count = 500;
        final List<Long> log = Collections.nCopies(count, 0L);
        final ReferenceRun run = ReferenceRun.of(new EngineRequests(null, 1), count, List.of(), List.of());
        final List<EngineGateway.Received> replies = IntStream.rangeClosed(1, count)
            .mapToObj((i) -> new EngineGateway.Received(i, Reply.Code.OK, i, run.responses().get(i - 1))).toList();
        final List<Trade> withGap = new ArrayList<>(run.trades());
        withGap.remove(1);

        assertFails("the trades differ", DataCheck.trades(1, count, replies, log, withGap));
        assertFails("not every order", DataCheck.trades(1, count, replies.subList(0, count - 1), log, run.trades()));
        assertFails("the replies differ", DataCheck.trades(2, count, replies, log, run.trades()));
        assertFails("trade 3 follows trade 1", DataCheck.tradesAfterRebuild(withGap));
        assertEquals(List.of(), DataCheck.trades(1, count, replies, log, run.trades()));
        assertEquals(List.of(), DataCheck.tradesAfterRebuild(run.trades()));
    }

    @Test
    void shouldFindALostRepeatedOrPartialTransfer()
    {
        final Transfer transfer = new Transfer("a", 1, 2, 5);
        final Ledger partial = Ledger.after(List.of(transfer));
        partial.balances().merge(Transfer.accountKey(2), -5L, Long::sum);

        assertFails("total 89995, not 90000", DataCheck.total(Transfer.TOTAL, partial));
        assertFails("1 receipts are missing", DataCheck.transfers(List.of(transfer), Ledger.after(List.of())));
        assertFails("do not match", DataCheck.transfers(List.of(transfer), Ledger.after(List.of(transfer, transfer))));
        assertEquals(List.of(), DataCheck.transfers(List.of(transfer), Ledger.after(List.of(transfer))));
    }
}
