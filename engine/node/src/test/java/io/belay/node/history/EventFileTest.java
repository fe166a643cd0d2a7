package io.belay.node.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventFileTest
{
    @TempDir
    Path directory;

    private static Event event(final Event.Kind kind, final String cause, final long durationNs, final String... markets)
    {
        return Event.of("alpha", kind, List.of(markets), "what", cause, durationNs);
    }

    private List<Event> all(final int badCount) throws IOException
    {
        final List<Event> events = new ArrayList<>();
        assertEquals(badCount, new EventFile(directory).readAll(events::add));

        return events;
    }

    @Test
    void shouldContinueAfterTornLine() throws IOException
    {
        final Event first = event(Event.Kind.START, "", 0);
        final Event next = event(Event.Kind.STOP, "a \"reason\"\non two lines, \u00fc", 7, "BTC-USD");
        Files.writeString(directory.resolve(EventFile.NAME), first.json() + "\n[1]\n" + first.json().substring(0, 30));

        new EventFile(directory).append(List.of(next));

        assertEquals(List.of(first, next), all(2));
    }

    @Test
    void shouldRecordRepeatedRefusalOnce() throws IOException
    {
        for (final String cause : List.of("port", "port", "disk", "disk", "port"))
        {
            new EventFile(directory).appendOnce(event(Event.Kind.REFUSED, cause, 0));
        }

        assertEquals(List.of("port", "disk", "port"), all(0).stream().map(Event::cause).toList());
    }

    @Test
    void shouldFindTheLastEventBehindLongLines() throws IOException
    {
        final EventFile file = new EventFile(directory);
        assertEquals(Optional.empty(), file.last((any) -> true));
        final Event stop = event(Event.Kind.STOP, "", 2);
        final Event refusal = event(Event.Kind.REFUSED, "x".repeat(600_000), 3);

        file.append(List.of(event(Event.Kind.STOP, "", 1), stop, refusal));

        assertEquals(Optional.of(refusal), file.last((any) -> true));
        assertEquals(Optional.of(stop), file.last((event) -> stop.kind().equals(event.kind())));
        assertEquals(Optional.empty(), file.last((any) -> false));
    }

    @Test
    void shouldMergeEventsAcrossMarketsPreservingPerMarketOrder() throws IOException
    {
        new EventFile(directory).append(List.of(
            event(Event.Kind.ONE_DISK, "", 1, "A"), event(Event.Kind.ONE_DISK, "", 5, "B"),
            event(Event.Kind.TWO_DISKS, "", 2, "A"), event(Event.Kind.ONE_DISK, "", 3, "A")));

        assertEquals(List.of("one-disk [A, B] 5", "two-disks [A] 2", "one-disk [A] 3"),
            all(0).stream().map((event) -> event.kind() + " " + event.markets() + " " + event.durationNs()).toList());
    }

    @Test
    void shouldRollBySizeAndLoseOnlyTheOldest() throws IOException
    {
        final EventFile file = new EventFile(directory, 1000);
        for (int i = 1; i <= 100; i++)
        {
            file.append(List.of(event(Event.Kind.COMMAND, "", i)));
        }

        final List<Long> kept = all(0).stream().map(Event::durationNs).toList();
        assertEquals(5, directory.toFile().list().length);
        assertTrue(kept.size() > 20 && kept.size() < 50, kept::toString);
        assertEquals(LongStream.rangeClosed(101 - kept.size(), 100).boxed().toList(), kept);
    }
}
