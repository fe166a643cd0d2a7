package io.belay.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.bench.load.InOrder;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Specs;
import io.belay.bench.load.WholeBenchmark;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@WholeBenchmark
@Tag("slow")
class AeronClusterPeerTest
{
    @TempDir
    private Path directory;
    private final InOrder load = new InOrder();

    @Test
    void shouldRefuseAMessageThatDoesNotFitIntoADatagram()
    {
        final String message = assertThrows(LoadException.class, () -> open(5000).close()).getMessage();

        assertTrue(message.contains("must be from 8 to 4096"), message);
    }

    @Test
    void shouldAcknowledgeEachMessageOnceInOrderEvenAfterIdlePeriod() throws IOException
    {
        try (AeronClusterPeer peer = open(256))
        {
            assertEquals(List.of(), load.run(peer, 20, 1));
            peer.endLoad();
            peer.beginLoad(LoadPlan.closed(64, 256, 0, 1));
            assertEquals(List.of(), load.run(peer, 2_000, 64));
            assertTrue(peer.settings().get("file sync level").startsWith("1 "), peer.settings()::toString);
            for (int i = 0; i < ClusterLayout.MEMBERS; i++)
            {
                assertTrue(recordedBytes(i) > 2_020 * 256, "member " + i + " has not recorded all");
            }
        }
    }

    private long recordedBytes(final int member) throws IOException
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            return files
                .filter((path) -> path.toString().contains("member-" + member) && path.toString().endsWith(".rec"))
                .mapToLong((path) -> path.toFile().length())
                .sum();
        }
    }

    private AeronClusterPeer open(final int messageBytes)
    {
        return new AeronClusterPeer(1, Specs.of(directory, "cluster", "yield", messageBytes, Map.of()), load);
    }
}
