package io.belay.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.belay.bench.load.InOrder;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Specs;
import io.belay.bench.load.WholeBenchmark;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@WholeBenchmark
@Tag("slow")
class BookKeeperPeerTest
{
    @TempDir
    private Path directory;
    private final InOrder load = new InOrder();

    @Test
    void shouldRejectEntryTooShortForSequenceNumber()
    {
        final String message = assertThrows(LoadException.class, () -> open(7).close()).getMessage();

        assertTrue(message.contains("must be from 8"), message);
    }

    @Test
    void shouldAnswerEachEntryOnceAndInOrder()
    {
        try (BookKeeperPeer peer = open(256))
        {
            assertEquals(List.of(), load.run(peer, 20, 1));
            assertEquals(List.of(), load.run(peer, 10_000, 64), "more than the client's default throttle lets through");
        }
    }

    private BookKeeperPeer open(final int entryBytes)
    {
        return new BookKeeperPeer(Specs.of(directory, "bookkeeper", "yield", entryBytes, Map.of()), load);
    }
}
