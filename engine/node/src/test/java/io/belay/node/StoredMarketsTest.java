package io.belay.node;

import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class StoredMarketsTest
{
    @Test
    void shouldNotTakeAnUnreadableListForAnEmptyOne(@TempDir final Path directory) throws IOException
    {
        Files.createDirectory(directory.resolve(MarketListFile.FILE));

        assertThrows(UncheckedIOException.class, () -> StoredMarkets.read(directory, 1));
    }

    @Test
    void shouldListCreatedAndClosedMarketsOfAStoppedNode(@TempDir final Path directory) throws IOException
    {
        new MarketListFile(directory).append(List.of(MarketRecord.created("A", 1, 2), MarketRecord.created("B", 1, 2),
            MarketRecord.created("B", 2, 1), MarketRecord.advanced(MarketId.of("C"), "C", MarketRecord.State.CLOSED, 0),
            MarketRecord.created("D", 1, 2), MarketRecord.advanced(MarketId.of("D"), "", MarketRecord.State.DELETED, 0)));

        assertEquals(List.of("A false false", "B true true", "C true false"), StoredMarkets.read(directory, 1).stream()
            .map((market) -> market.name() + ' ' + market.isClosed() + ' ' + market.isConflicting()).toList());
    }
}
