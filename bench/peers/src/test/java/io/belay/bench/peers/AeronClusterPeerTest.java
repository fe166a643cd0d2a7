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
import io.belay.bench.result.EngineGoals;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        final String message = assertThrows(LoadException.class, () -> open("cluster", 5000).close()).getMessage();

        assertTrue(message.contains("must be from 8 to 4096"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "cluster-one-thread", "cluster-two-threads"})
    void shouldAcknowledgeEachMessageOnceInOrderEvenAfterIdlePeriod(final String system) throws Exception
    {
        try (AeronClusterPeer peer = open(system, 256))
        {
            assertEquals(List.of(), load.run(peer, 20, 1));
            peer.endLoad();
            peer.beginLoad(LoadPlan.closed(64, 256, 0, 1));
            assertEquals(List.of(), load.run(peer, 2_000, 64));
            assertEquals(List.of(), load.run(peer, 10_000, 4096), "several batches between two polls");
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

    private AeronClusterPeer open(final String system, final int messageBytes) throws InterruptedException
    {
        // The counter fails a request unless the service has received as many as the client has sent.
        return new AeronClusterPeer(
            1, Specs.of(directory, system, "yield", messageBytes, Map.of(EngineGoals.OPTION_COUNTER, "1")), load);
    }
}
