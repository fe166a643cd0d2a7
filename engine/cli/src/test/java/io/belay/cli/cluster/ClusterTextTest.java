package io.belay.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ClusterTextTest
{
    @Test
    void shouldKeepTheStartOfALongHostNameAndItsPort()
    {
        assertEquals("node-1.node.bel~:20123", ClusterText.abbreviateHost("node-1.node.belay.svc.cluster.local:20123"));
        assertEquals("10.0.0.7:20123", ClusterText.abbreviateHost("10.0.0.7:20123"));
        assertEquals("-", ClusterText.abbreviateHost(""));
    }
}
