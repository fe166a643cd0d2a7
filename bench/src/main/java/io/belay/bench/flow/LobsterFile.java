package io.belay.bench.flow;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The events of one LOBSTER message file, {@value OrderEvent#LENGTH} bytes each. They are stored in a memory-mapped, unlinked
 * temporary file, so that a full trading day needs no heap.
 */
public final class LobsterFile
{
    private static final int COUNT_MAX = Integer.MAX_VALUE / OrderEvent.LENGTH;

    private final UnsafeBuffer events = new UnsafeBuffer(0, 0);
    private int count;
    private long orderIdMax;
    private long firstTimeNs;
    private long lastTimeNs;

    private LobsterFile()
    {
    }

    /** Receives each event. The event is valid only during the call. */
    private interface Handler
    {
        void onEvent(OrderEvent event) throws IOException;
    }

    /**
     * Reads and validates a whole file.
     *
     * @param path a file with six columns, in any CSV dialect that spreadsheets export.
     * @return the file's events.
     * @throws LobsterFormatException if the file is malformed; the message names the first invalid line and column.
     * @throws IOException if the file cannot be read, or the temporary directory is full.
     */
    public static LobsterFile read(final Path path) throws IOException
    {
        final LobsterFile file = new LobsterFile();
        final Path events = Files.createTempFile("belay-orders", null);
        try
        {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(events), 1 << 16))
            {
                final byte[] bytes = new byte[OrderEvent.LENGTH];
                final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
                file.parse(path, (event) ->
                {
                    event.copyTo(buffer, 0);
                    out.write(bytes);
                });
            }

            try (FileChannel channel = FileChannel.open(events))
            {
                file.events.wrap(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()));
            }
        }
        finally
        {
            Files.delete(events);
        }

        return file;
    }

    /**
     * Validates a whole file without storing its events.
     *
     * @param path the file.
     * @return the number of events.
     * @throws LobsterFormatException as for {@link #read}.
     * @throws IOException if the file cannot be read.
     */
    public static int count(final Path path) throws IOException
    {
        final LobsterFile file = new LobsterFile();
        file.parse(path, (event) -> { });

        return file.count;
    }

    /**
     * Parses a file. Accepts what spreadsheets export: UTF-16, semicolons or tabs, trailing separators, quotes, padding, empty
     * rows, and titles or a header before the first event.
     */
    private void parse(final Path path, final Handler handler) throws IOException
    {
        // The file is opened several times, so a pipe would block or lose its first events.
        if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile())
        {
            throw new LobsterFormatException(path + ": is a directory, a pipe or a device; save the events in a regular file");
        }

        final LobsterLine line = new LobsterLine(path.toString());
        try (CsvReader<CsvRecord> rows = CsvDialect.of(path, LobsterLine.COLUMN_COUNT).open(path))
        {
            for (final CsvRecord row : rows)
            {
                line.wrap(row.getStartingLineNumber(), row.getFields());
                if (!line.isEmpty() && (count > 0 || !line.isHeader()))
                {
                    final OrderEvent event = line.parse();
                    add(event, line);
                    handler.onEvent(event);
                }
            }
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
        catch (final CsvParseException ex)
        {
            throw new LobsterFormatException(path + ": not a LOBSTER message file, or a quote is not closed: " + ex.getMessage());
        }

        if (0 == count)
        {
            throw new LobsterFormatException(path + ": contains no events");
        }
    }

    private void add(final OrderEvent event, final LobsterLine line) throws LobsterFormatException
    {
        if (count == COUNT_MAX)
        {
            throw line.formatError(": more than " + COUNT_MAX + " events; shorten the file");
        }

        if (0 == count)
        {
            firstTimeNs = event.timeNs();
        }

        lastTimeNs = event.timeNs();
        orderIdMax = Math.max(orderIdMax, event.orderId());
        count++;
    }

    /**
     * Returns the number of events, which is at least 1.
     */
    public int count()
    {
        return count;
    }

    /**
     * Wraps a flyweight around an event.
     *
     * @param index the index of the event, from 0.
     * @param event the flyweight to use.
     * @return the flyweight.
     */
    public OrderEvent event(final int index, final OrderEvent event)
    {
        return event.wrap(events, index * OrderEvent.LENGTH);
    }

    /**
     * Returns the highest order id in the file.
     */
    public long orderIdMax()
    {
        return orderIdMax;
    }

    /**
     * Returns the time from the first event to the last in nanoseconds.
     */
    public long durationNs()
    {
        return lastTimeNs - firstTimeNs;
    }
}
