package io.belay.runner;

import org.junit.jupiter.api.Test;

import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ReportedNodesTest
{
    private final ReportedNodes nodes = new ReportedNodes();

    @Test
    void shouldKeepTheNodesIfThePrimaryListsNoValidAddress()
    {
        nodes.onList("a=a:1", true);
        nodes.onList("", true);
        nodes.onList("b=no address,c", true);

        assertEquals(Map.of("a", "a:1"), nodes.addresses());
    }

    @Test
    void shouldRemoveANodeOnlyWhenANewPrimaryOmitsIt()
    {
        nodes.onList("a=a:1,b=b:1", true);
        nodes.onList("a=a:1,c=b:1", false);
        assertEquals(Map.of("a", "a:1", "b", "b:1", "c", "b:1"), nodes.addresses());

        nodes.onList("a=a:2,c=b:1", true);
        assertEquals(Map.of("a", "a:2", "c", "b:1"), nodes.addresses());
    }
}
