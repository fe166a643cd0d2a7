package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReachableNodesTest
{
    private static final String ADDRESS = "127.0.0.1:40200";

    @TempDir
    private Path folder;

    @Test
    void shouldForgetOnlyAnUnreachableNodeThatIsNeitherConfiguredNorReported()
    {
        final Map<String, String> reported = new HashMap<>(Map.of("configured", ADDRESS, "listed", ADDRESS, "removed", ADDRESS));
        try (DriverFixture fixture = new DriverFixture(folder);
            ReachableNodes nodes = new ReachableNodes(
                DriverNodes.connect(
                    new NodeSearch(null, fixture.streams, null, TimeUnit.SECONDS.toNanos(20), fixture.errors::add)),
                Map.of("configured", ADDRESS), () -> reported, fixture.errors::add))
        {
            final List<NodeCounter> all = nodes.available();
            reported.clear();
            all.forEach(nodes::onUnreachable);
            assertEquals(all, nodes.available(), "an empty list says nothing about the nodes");

            reported.put("listed", ADDRESS);
            assertEquals(all, nodes.available(), "a node may be missing from an outdated list");

            all.forEach(nodes::onUnreachable);
            assertEquals(all.subList(0, 2), nodes.available());

            reported.put("removed", ADDRESS);
            assertEquals(
                List.of("configured", "listed", "removed"), nodes.available().stream().map(NodeCounter::nodeName).toList());
        }
    }
}
