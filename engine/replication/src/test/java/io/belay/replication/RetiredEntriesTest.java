package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;

import io.belay.journal.MemoryJournal;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node lacks only control entries that retention has deleted at the other node. It is resynchronised automatically, even
 * without an application snapshot.
 */
class RetiredEntriesTest
{
    private static final String BTC = "BTC-USD";

    private final TestNodes nodes = new TestNodes(2, BTC);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);
    private long nextJournalId = 900;

    @BeforeEach
    void start(@TempDir final Path directory)
    {
        nodes.snapshots = directory;
        nodes.startAll();
    }

    private static void retireAll(final TestNode node)
    {
        node.journal.sync();
        node.journal.retireBefore(node.journal.durableSequence() + 1);
    }

    private void empty(final TestNode node)
    {
        node.kill();
        node.journal = new MemoryJournal(nextJournalId++);
    }

    private void awaitLive()
    {
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
    }

    private void assertContinues(final String... frames)
    {
        assertTrue(alpha.append(BTC, "next").startsWith("DURABLE"), nodes::toString);
        assertEquals(2, alpha.view(BTC).w());
        assertEquals(List.of(frames), beta.frames(BTC), nodes::toString);
        assertEquals(alpha.history(BTC).lastPosition(), beta.history(BTC).lastPosition());
    }

    @Test
    void shouldResyncWipedStandbyOfUnusedMarket()
    {
        retireAll(alpha);
        empty(beta);
        beta.start();
        awaitLive();

        assertContinues("1:next");
    }

    /** Finding out what was deleted takes longer than the interval between requests. */
    @Test
    void shouldResyncWipedStandbyWhenOtherMarketsDominateOwnerJournal()
    {
        retireAll(alpha);
        alpha.kill();
        final TestEntries others = new TestEntries(MarketId.of("ETH-USD"));
        final long epoch = Epoch.next(Epoch.NONE, TestNodes.ALPHA);
        store(alpha.journal, others.start(epoch, 1, 1));
        for (int txid = 1; txid <= 20_000; txid++)
        {
            store(alpha.journal, others.frame(epoch, 1 + txid, txid));
        }

        alpha.journal.sync();
        empty(beta);
        nodes.nodes.forEach(TestNode::start);
        awaitLive();

        assertContinues("1:next");
    }

    private static void store(final MemoryJournal journal, final UnsafeBuffer entry)
    {
        journal.append(entry, 0, entry.capacity());
    }

    @Test
    void shouldResyncWipedOwnerOfUnusedMarket()
    {
        retireAll(beta);
        empty(alpha);
        alpha.start();
        awaitLive();

        assertContinues("1:next");
    }

    @Test
    void shouldResyncWipedStandbyWhenOnlyEntriesBeforeFirstFrameAreDeleted()
    {
        retireAll(alpha);
        alpha.append(BTC, "first");
        empty(beta);
        beta.start();
        awaitLive();

        assertContinues("1:first", "2:next");
    }

    /** Retention has deleted everything that the owner wrote while degraded. The standby's frames stay live. */
    @Test
    void shouldCatchUpStandbyThatHasAllFrames()
    {
        runDegraded();
        retireAll(alpha);
        beta.start();
        nodes.runUntil(() -> 2 == alpha.view(BTC).w());

        assertContinues("1:first", "2:next");
    }

    @Test
    void shouldCatchUpStandbyThatHasAllDeletedEntries()
    {
        runDegraded();
        alpha.journal.retireBefore(beta.history(BTC).lastPosition() + 1); // Sequences equal positions here.
        beta.start();
        nodes.runUntil(() -> 2 == alpha.view(BTC).w());

        assertContinues("1:first", "2:next");
        assertEquals(0, beta.history(BTC).chain().basePosition());
    }

    private void runDegraded()
    {
        nodes.nodes.forEach(TestNode::kill);
        nodes.markets.set(0, new MarketDefinition(
            BTC, TestNodes.market(BTC).marketId(), TestNodes.ALPHA, TestNodes.BETA, 2, TestNodes.SECOND_NS));
        nodes.startAll();
        alpha.append(BTC, "first");
        beta.kill();
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
    }

    /** The node's only frame was never committed, and the market continued without it. */
    @Test
    void shouldResyncNodeWhoseFramesAreAllSuperseded()
    {
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        alpha.client.append(BTC, "lost");
        nodes.pass(TestCluster.HEARTBEAT_NS);
        alpha.kill();
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        assertTrue(beta.command(Command.PROMOTE, BTC, TestNodes.BETA).startsWith("DONE"), nodes::toString);
        retireAll(beta);
        alpha.start();
        nodes.runUntil(() -> 2 == beta.view(BTC).w());

        assertTrue(beta.append(BTC, "next").startsWith("DURABLE"), nodes::toString);
        assertEquals(List.of("1:next"), alpha.frames(BTC), nodes::toString);
    }

    /** An application needs either the frames or its own snapshot. */
    @Test
    void shouldNotResyncWhenFrameIsMissing()
    {
        alpha.append(BTC, "first");
        retireAll(alpha);
        empty(beta);
        beta.start();
        nodes.pass(5 * TestNodes.SECOND_NS);

        assertEquals(0, beta.history(BTC).lastPosition());
        assertTrue(beta.errors.toString().contains("store a snapshot"), beta.errors::toString);
    }
}
