package io.belay.cli.machine;

import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.MarketDefinition;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DevMarketsTest
{
    @Test
    void shouldExpectCreatedMarketsButNeitherClosedNorDeletedOnes(@TempDir final Path directory) throws IOException
    {
        final DevCluster cluster = // Nothing is started, so the port is not used.
            new DevCluster(directory, DevCluster.newConfiguration(3, 20_000).settings(directory, "test"));
        assertTrue(cluster.firstNode().marketSettings().allowsCreation("any"));
        assertEquals(3, cluster.openMarkets().size());

        new MarketListFile(Files.createDirectories(directory.resolve("beta"))).append(List.of(MarketRecord.created("any", 1, 2),
            MarketRecord.advanced(MarketId.of("BTC-USD"), "", MarketRecord.State.DELETED, 0),
            MarketRecord.advanced(MarketId.of("ETH-USD"), "ETH-USD", MarketRecord.State.CLOSED, 0)));

        assertEquals(List.of("limits", "any"), cluster.openMarkets().stream().map(MarketDefinition::name).toList());
    }
}
