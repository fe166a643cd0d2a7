package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator has accepted data loss, and then the old owner, which had run degraded, returns. */
class DivergedLogsTest
{
    private static final String BTC = "BTC-USD";

    private final TestNodes nodes = new TestNodes(2);
    private TestNode alpha;
    private TestNode beta;

    @BeforeEach
    void promoteBetaWhileAlphaGoesOnAlone()
    {
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, TestNodes.SECOND_NS / 2));
        nodes.startAll();
        alpha = nodes.node(TestNodes.ALPHA);
        beta = nodes.node(TestNodes.BETA);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));
        assertEquals("DURABLE W=1", alpha.append(BTC, "c"));

        assertTrue(beta.command(Command.PROMOTE, BTC, TestNodes.BETA).startsWith("REFUSED"));
        final String forced = beta.command(Command.PROMOTE, BTC, "beta", true, false);
        assertTrue(forced.startsWith("DONE W=1") && forced.contains("'alpha' does not respond"), forced);
        assertEquals("DURABLE W=1", beta.append(BTC, "d"));
    }

    private void healPartition()
    {
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        nodes.pass(5 * TestNodes.SECOND_NS);
    }

    @Test
    void shouldKeepOneOwnerAndDiscardNothingWhenDivergedNodesReconnect()
    {
        healPartition();

        assertEquals(OwnerState.FOLLOWING, alpha.view(BTC).state(), nodes::toString);
        assertEquals("REFUSED NOT_OWNER", alpha.append(BTC, "e"));
        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
        assertEquals("DURABLE W=1", beta.append(BTC, "e"));
        assertTrue(beta.view(BTC).problem().contains("txids 2 to 3"), nodes::toString);
    }

    @Test
    void shouldNotAcceptAppendsAfterOldOwnerRestarts()
    {
        healPartition();
        alpha.kill();
        nodes.pass(2 * TestNodes.SECOND_NS);
        alpha.start();
        for (int i = 0; i < 300; i++)
        {
            nodes.pass(TestNodes.SECOND_NS / 50);
            assertNotEquals(OwnerState.LIVE, alpha.view(BTC).state());
        }

        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
    }

    @Test
    void shouldDiscardDivergentEntriesOfOldOwnerOnOperatorCommand()
    {
        healPartition();
        final String refused = beta.command(Command.ASSIGN, BTC, "alpha", false, false);
        assertTrue(refused.startsWith("REFUSED") && refused.contains("txids 2 to 3"), refused);

        final String done = beta.command(Command.ASSIGN, BTC, "alpha", true, false);
        assertTrue(done.startsWith("DONE W=2") && done.contains("txids 2 to 3"), done);
        assertEquals("DURABLE W=2", beta.append(BTC, "e"));
        assertEquals(List.of("1:a", "2:d", "3:e"), alpha.frames(BTC));
        assertEquals(beta.frames(BTC), alpha.frames(BTC));
        assertTrue(alpha.errors.stream().anyMatch((error) -> error.contains("txids 2 to 3")), alpha.errors::toString);
    }
}
