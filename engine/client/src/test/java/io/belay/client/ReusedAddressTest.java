package io.belay.client;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A node with another name has taken the address of the node to which a remote client first connected. */
class ReusedAddressTest
{
    private static final int TIMEOUT_MS = 1_000;
    private static final int UNKNOWN_MARKET = 1;

    private final SessionRig rig = new SessionRig();

    @BeforeEach
    void replaceTheFirstNode()
    {
        rig.nodes.isRemote = true;
        rig.context.outcomeTimeoutNs(TIMEOUT_MS * SessionRig.MILLISECOND_NS);
        rig.connect();
        rig.addNode("beta");
        rig.isNodePaused = true;
        rig.node.responses.close();
        rig.node.name = "delta";
        rig.pollFor(5);
        rig.isNodePaused = false;
        rig.pollFor(2 * TIMEOUT_MS);
    }

    @Test
    void shouldNotKeepReconnectingToTheOtherNodes()
    {
        final FakeNode owner = rig.addNode("gamma");
        owner.isOwner = true;
        rig.others.forEach((node) -> node.owner = owner.name);
        rig.market(); // A client without markets does not connect to other nodes.
        rig.pollFor(2 * TIMEOUT_MS);
        final int connectionCount = rig.nodes.opened.size();

        rig.pollFor(2 * TIMEOUT_MS);

        assertEquals(connectionCount, rig.nodes.opened.size());
    }

    @Test
    void shouldNotWaitForTheOldNodeToDenyAnUnknownMarket()
    {
        rig.others.get(0).marketCodes.addAll(Collections.nCopies(1_000, UNKNOWN_MARKET));
        final long startNs = rig.nowNs;

        assertEquals(BelayException.Code.UNKNOWN_MARKET, assertThrows(BelayException.class, rig::market).code());
        assertTrue(rig.nowNs - startNs < 100 * SessionRig.MILLISECOND_NS, () -> rig.nowNs - startNs + " ns");
    }
}
