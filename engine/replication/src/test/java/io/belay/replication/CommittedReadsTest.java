package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.fanout.CommittedFrames;
import io.belay.fanout.ReaderException;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** Readers see exactly the committed frames, both at the owner and at the standby. */
class CommittedReadsTest
{
    private static final String MARKET = "BTC-USD";

    private final TestNodes nodes = new TestNodes(2, MARKET);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);

    private final List<String> read = new ArrayList<>();

    private int poll(final CommittedFrames frames)
    {
        return frames.poll((frame) -> read.add(
            frame.txid() + " " + frame.buffer().getStringWithoutLengthUtf8(frame.offset(), frame.length())), 100);
    }

    @Test
    void shouldNotDeliverFrameStoredOnOnlyOneReplica()
    {
        nodes.startAll();
        alpha.append(MARKET, "both");
        final CommittedFrames reader = alpha.follow(MARKET);
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        alpha.client.append(MARKET, "one");
        nodes.pass(TestCluster.HEARTBEAT_NS);
        poll(reader);
        assertEquals(List.of("1 both"), read);

        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        nodes.runUntil(() -> 2 == alpha.view(MARKET).committedTxid());
        poll(reader);
        assertEquals(List.of("1 both", "2 one"), read);
    }

    @Test
    void shouldReadSameFramesAtStandbyAndContinueAfterItsPromotion()
    {
        nodes.startAll();
        final CommittedFrames reader = beta.follow(MARKET);
        alpha.append(MARKET, "one");
        alpha.append(MARKET, "two");
        nodes.runUntil(() -> poll(reader) > 0 && 2 == read.size());
        beta.command(Command.PROMOTE, MARKET, TestNodes.BETA);
        beta.append(MARKET, "three");
        poll(reader);

        assertEquals(List.of("1 one", "2 two", "3 three"), read);
    }

    @Test
    void shouldReportMissingFramesWhenRetentionOvertakesReader()
    {
        nodes.startAll();
        alpha.append(MARKET, "one");
        alpha.append(MARKET, "two");
        final CommittedFrames reader = alpha.follow(MARKET);
        alpha.journal.retireBefore(alpha.journal.durableSequence());

        final String why = assertThrows(ReaderException.class, () -> poll(reader)).getMessage();
        assertTrue(why.contains("retire") || why.contains("retention"), why);
    }

    /** An operator accepts the loss of frames that alpha has committed while degraded, and that a reader has read. */
    @Test
    void shouldReportDivergedLogWhenReadEntriesAreReplaced()
    {
        nodes.markets.clear();
        nodes.markets.add(new MarketDefinition(
            MARKET, MarketId.of(MARKET), TestNodes.ALPHA, TestNodes.BETA, 2, TestNodes.SECOND_NS / 2));
        nodes.startAll();
        alpha.append(MARKET, "a");
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        nodes.runUntil(() -> 1 == alpha.view(MARKET).w() && OwnerState.LIVE == alpha.view(MARKET).state());
        alpha.append(MARKET, "b");
        alpha.append(MARKET, "c");
        final CommittedFrames reader = alpha.follow(MARKET);
        poll(reader);
        assertEquals(List.of("1 a", "2 b", "3 c"), read);

        beta.command(Command.PROMOTE, MARKET, "beta", true, false);
        beta.append(MARKET, "d");
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        nodes.pass(5 * TestNodes.SECOND_NS);
        beta.command(Command.ASSIGN, MARKET, "alpha", true, false);
        beta.append(MARKET, "e");
        nodes.pass(TestNodes.SECOND_NS);

        final ReaderException ex = assertThrows(ReaderException.class, () -> poll(reader));
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, ex.code(), ex::getMessage);
        read.clear();
        poll(alpha.follow(MARKET));
        assertEquals(List.of("1 a", "2 d", "3 e"), read);
    }
}
