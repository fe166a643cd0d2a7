package io.belay.node.history;

import io.belay.support.file.DurableFiles;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads and writes the event log in a node's directory, which has one JSON object per line. A full file is rotated to
 * {@code events.jsonl.1}, and so on, and the oldest file is deleted. Operator commands are fsynced. Other events are not, because
 * the fsync would delay the journal during a failover, so a power failure can lose the most recent of them.
 */
public final class EventFile
{
    /** The name of the current file. */
    public static final String NAME = "events.jsonl";

    private static final long BYTES_MAX = 4 << 20;
    private static final int OLD_FILES = 4;
    /** The number of bytes that {@link #newest} reads. This exceeds even a line that names thousands of markets. */
    private static final int TAIL_BYTES = 1 << 20;
    private static final int SHORTEST_TAIL_BYTES = TAIL_BYTES >> 8;

    private final Path directory;
    private final long bytesMax;

    public EventFile(final Path directory)
    {
        this(directory, BYTES_MAX);
    }

    EventFile(final Path directory, final long bytesMax)
    {
        this.directory = directory;
        this.bytesMax = bytesMax;
    }

    private Path file(final int age)
    {
        return directory.resolve(0 == age ? NAME : NAME + '.' + age);
    }

    /** Appends events, merging those that differ only in their market into one line. On failure, none of them is written. */
    public void append(final List<Event> events) throws IOException
    {
        if (file(0).toFile().length() >= bytesMax)
        {
            roll();
        }

        final StringBuilder lines = new StringBuilder();
        merged(events).forEach((event) -> lines.append(event.json()).append('\n'));
        try (RandomAccessFile file = new RandomAccessFile(file(0).toFile(), "rw"))
        {
            final long length = file.length();
            file.seek(Math.max(0, length - 1));
            final boolean isTorn = length > 0 && '\n' != file.read();
            try
            {
                Files.writeString(file(0), (isTorn ? "\n" : "") + lines, StandardOpenOption.APPEND);
                if (events.stream().anyMatch((event) -> null != event.caller()))
                {
                    file.getFD().sync();
                    DurableFiles.fsync(directory); // The file may be new, or have been renamed.
                }
            }
            catch (final IOException ex)
            {
                file.setLength(length);
                throw ex;
            }
        }
    }

    private static List<Event> merged(final List<Event> events)
    {
        final Map<Object, List<Event>> groups = new LinkedHashMap<>();
        final Map<String, Integer> countByMarket = new HashMap<>();
        for (final Event event : events)
        {
            // A market's nth event is merged only with the nth events of other markets, which preserves the order within each
            // market.
            final Object key = 1 != event.markets().size() || null != event.caller() ? new Object() :
                List.of(countByMarket.merge(event.markets().get(0), 1, Integer::sum), event.kind(), event.what(), event.cause());
            groups.computeIfAbsent(key, (same) -> new ArrayList<>()).add(event);
        }

        return groups.values().stream().map((group) -> new Event(
            group.get(0).timeMs(), group.get(0).node(), group.get(0).kind(),
            group.stream().flatMap((event) -> event.markets().stream()).toList(), group.get(0).what(), group.get(0).cause(),
            group.stream().mapToLong(Event::durationNs).max().orElse(0), group.get(0).caller())).toList();
    }

    private void roll() throws IOException
    {
        for (int age = OLD_FILES; age > 0; age--)
        {
            if (Files.exists(file(age - 1)))
            {
                Files.move(file(age - 1), file(age), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Appends an event unless it repeats the last one, because a supervisor may retry a failing start every second. */
    public void appendOnce(final Event event) throws IOException
    {
        if (last((any) -> true).filter(event::hasSameText).isEmpty())
        {
            append(List.of(event));
        }
    }

    /** Returns the last of the {@link #newest} events that meets a condition. It parses few others, so a node starts sooner. */
    public Optional<Event> last(final Predicate<Event> condition) throws IOException
    {
        Optional<Event> last = Optional.empty();
        for (int bytes = SHORTEST_TAIL_BYTES; bytes <= TAIL_BYTES && last.isEmpty(); bytes *= 4)
        {
            last = tail(bytes).stream().filter(condition).reduce((earlier, later) -> later);
        }

        return last;
    }

    /** Returns the most recent events, oldest first. The cost does not depend on the size of the log. */
    public List<Event> newest() throws IOException
    {
        return tail(TAIL_BYTES);
    }

    private List<Event> tail(final int bytes) throws IOException
    {
        final List<Event> events = new ArrayList<>();
        read(file(0), Math.max(0, file(0).toFile().length() - bytes), events::add);

        return events;
    }

    /** Passes all retained events to the consumer, oldest first. Returns the number of malformed lines. */
    public int readAll(final Consumer<Event> consumer) throws IOException
    {
        int malformedCount = 0;
        for (int age = OLD_FILES; age >= 0; age--)
        {
            malformedCount += read(file(age), 0, consumer);
        }

        return malformedCount;
    }

    private static int read(final Path file, final long offset, final Consumer<Event> consumer) throws IOException
    {
        try (InputStream in = Files.newInputStream(file))
        {
            in.skipNBytes(Math.min(offset, Files.size(file)));
            final BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8));
            int malformedCount = 0;
            for (String line = lines.readLine(); null != line; line = lines.readLine())
            {
                final Event event = Event.parse(line);
                malformedCount += null == event && !line.isBlank() ? 1 : 0;
                Stream.ofNullable(event).forEach(consumer);
            }

            return malformedCount;
        }
        catch (final NoSuchFileException ex)
        {
            return 0;
        }
    }
}
