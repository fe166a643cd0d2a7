package io.belay.bench.floor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.bench.load.InOrder;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.FanoutGoals;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class AeronRecordingTest
{
    private static final int COUNT = 2_000;

    @TempDir
    private Path directory;
    private final InOrder load = new InOrder();

    @Test
    void shouldRefuseADirectoryThatIsNotThere()
    {
        assertRefuses("is not a directory", "dir", directory.resolve("none").toString());
    }

    @Test
    void shouldRefuseADiskWithoutRoom()
    {
        assertRefuses("MiB are needed", "room.bytes", Long.toString(Long.MAX_VALUE));
    }

    @Test
    void shouldRefuseAReaderThatWaitsOtherwiseThanBelays()
    {
        assertRefuses("option idle=yield", "idle", "yield");
    }

    @Test
    void shouldRecordEachMessageForLiveAndLateReadersAndLeaveNothingBehind() throws IOException
    {
        try (AeronRecording recording = open(Map.of()))
        {
            recording.beginLoad(LoadPlan.closed(1, 256, 0, 1));
            assertEquals(List.of(), load.run(recording, COUNT, 1));

            final List<Figure> figures = recording.figures();

            assertEquals(
                List.of(FanoutGoals.ARCHIVE_TRIP, FanoutGoals.ARCHIVE_LATE), figures.stream().map(Figure::name).toList());
            assertTrue(figures.stream().allMatch((each) -> each.value() > 0), figures::toString);
            assertTrue(figures.get(1).label().contains("2,000"), figures::toString);
        }

        try (Stream<Path> files = Files.list(directory))
        {
            assertEquals(0, files.count(), "nothing is left behind");
        }
    }

    private AeronRecording open(final Map<String, String> more)
    {
        final Map<String, String> options = new HashMap<>(Map.of(
            "dir", directory.toString(), "memory.dir", directory.toString(), "room.bytes", "1", "profile", "frugal"));
        options.putAll(more);

        return new AeronRecording(1, new Options(options), 256, load);
    }

    private void assertRefuses(final String words, final String key, final String value)
    {
        final String message = assertThrows(LoadException.class, () -> open(Map.of(key, value)).close()).getMessage();

        assertTrue(message.contains(words), message);
    }
}
