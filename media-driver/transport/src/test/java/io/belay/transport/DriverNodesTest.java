package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.transport.NodeNotFoundException.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverNodesTest
{
    private static final SourceListener NO_LISTENER = new SourceListener()
    {
        @Override
        public void onSourceAvailable(final int sourceId)
        {
        }

        @Override
        public void onSourceUnavailable(final int sourceId)
        {
        }
    };

    @TempDir
    private Path folder;

    @Test
    void shouldReportDriverLossDuringNodeLookup()
    {
        try (DriverFixture fixture = new DriverFixture(folder))
        {
            final NodeSearch search = new NodeSearch(
                null, fixture.streams, "alpha", TimeUnit.SECONDS.toNanos(20), fixture.errors::add);
            final DriverNodes nodes = DriverNodes.connect(search);
            fixture.driver.close();
            final NodeNotFoundException refusal = assertThrows(
                NodeNotFoundException.class, () -> nodes.connectToNode(search, search.timeoutNs(), NO_LISTENER));

            assertEquals(Reason.NO_DRIVER, refusal.reason());
            assertTrue(refusal.getMessage().endsWith("driver is lost; connect again"), refusal::getMessage);
            assertEquals(List.of(), nodes.available());
        }
    }
}
