package io.belay.replication.term;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class PeerNodesTest
{
    @Test
    void shouldRemoveANodeWhoseStreamWasNeverOpened()
    {
        final PeerNodes nodes = new PeerNodes(1);
        nodes.add(2, "beta");

        nodes.remove(2);

        assertNull(nodes.publisher(2));
        assertArrayEquals(new int[0], nodes.otherNodeIds());
    }
}
