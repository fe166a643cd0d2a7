package io.belay.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.ChangeGoals;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leaders that are killed, as real processes. */
@Timeout(300)
@WholeBenchmark
class ClusterFailoverTest
{
    @TempDir
    private Path directory;
    private Path data;
    private Path memory;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @BeforeEach
    void make() throws IOException
    {
        data = Files.createDirectory(directory.resolve("data"));
        memory = Files.createDirectory(directory.resolve("memory"));
    }

    @Test
    void shouldRefuseToCountNoFailovers()
    {
        final String message = assertThrows(LoadException.class, () -> run(0)).getMessage();

        assertTrue(message.contains("failovers=0 is no number from 1"), message);
    }

    @Test
    void shouldMeasureEachLeaderThatIsKilledAndLeaveNothingBehind() throws Exception
    {
        run(2);

        final ChildResult result = BenchJson.read(directory.resolve("out.json"), ChildResult.class);
        assertEquals(2, result.figures().size(), result.settings()::toString);
        assertTrue(result.figures().stream().allMatch((each) -> each.value() > 100 && each.value() < 60_000),
            result.figures()::toString);
        assertTrue(out.toString(StandardCharsets.UTF_8).startsWith("READY"));
        assertEquals(0, count(data));
        assertEquals(0, count(memory));
    }

    private void run(final int failovers) throws IOException, InterruptedException
    {
        ClusterFailover.run(new ChildSpec(ChangeGoals.CLUSTER, 1, "wait", Map.of(
            "dir", data.toString(), "memory.dir", memory.toString(), "room.bytes", "1",
            "failovers", Integer.toString(failovers)), List.of(), List.of(), directory.resolve("out.json").toString()),
            new PrintStream(out, true, StandardCharsets.UTF_8));
    }

    private static long count(final Path path) throws IOException
    {
        try (Stream<Path> files = Files.list(path))
        {
            return files.count();
        }
    }
}
