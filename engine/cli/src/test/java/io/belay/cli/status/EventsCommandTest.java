package io.belay.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.node.history.Event;
import io.belay.node.history.EventFile;
import io.belay.system.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventsCommandTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldAlignEventsOfNodesWithNamesOfDifferentLengths() throws IOException
    {
        Files.write(directory.resolve(EventFile.NAME), List.of(
            new Event(1_000, "frankfurt", "start", List.of(), "started", "", 0, null).json(),
            new Event(2_000, "beta", "kind-of-a-later-version", List.of("ADA"), "two\nlines", "a cause", 0, null).json(),
            new Event(3_000, "beta", "stop", List.of(), "", "", 0, null).json()));

        assertEquals("""
            1970-01-01T00:00:01.000Z frankfurt start        started
            1970-01-01T00:00:02.000Z beta      kind-of-a-later-version ADA: two lines; a cause
            1970-01-01T00:00:03.000Z beta      stop        \s
            """, CommandRun.of("events", directory.toString()).out());
    }
}
