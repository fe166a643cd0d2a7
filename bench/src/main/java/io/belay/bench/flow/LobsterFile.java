package io.belay.bench.flow;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The events of one message file in LOBSTER's format, {@value OrderEvent#LENGTH} bytes each. They lie in a mapped file
 * without a name, so that the heap does not grow with a day of trading.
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

    /** Takes an event, which is valid until the next one. */
    private interface Handler
    {
        void onEvent(OrderEvent event) throws IOException;
    }

    /**
     * Reads and checks a whole file.
     *
     * @param path of the file: six columns, in any form that a spreadsheet saves.
     * @return its events.
     * @throws LobsterFormatException naming the first line and column that is not as it must be.
     * @throws IOException            when it cannot be read, or the folder for temporary files has no room.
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
     * Reads and checks a whole file, and keeps nothing.
     *
     * @param path of the file.
     * @return how many events it holds.
     * @throws LobsterFormatException as {@link #read}.
     * @throws IOException            when it cannot be read.
     */
    public static int count(final Path path) throws IOException
    {
        final LobsterFile file = new LobsterFile();
        file.parse(path, (event) -> { });

        return file.count;
    }

    /**
     * Also as spreadsheets save it: in UTF-16, with semicolons or tabs, behind the last column too, with quotes, blanks, empty
     * rows, and titles or a header above the first event.
     */
    private void parse(final Path path, final Handler handler) throws IOException
    {
        final LobsterLine line = new LobsterLine(path.toString());
        try (CsvReader<CsvRecord> rows = CsvForm.of(path, LobsterLine.COLUMN_COUNT).open(path))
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
            throw new LobsterFormatException(path + ": not a LOBSTER message file, or a quote is left open: " + ex.getMessage());
        }

        if (0 == count)
        {
            throw new LobsterFormatException(path + ": holds no event");
        }
    }

    private void add(final OrderEvent event, final LobsterLine line) throws LobsterFormatException
    {
        if (count == COUNT_MAX)
        {
            throw line.wrong(": more than " + COUNT_MAX + " events; cut the file");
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
     * @return how many events there are, at least 1.
     */
    public int count()
    {
        return count;
    }

    /**
     * @param index from 0.
     * @param event to look at it with.
     * @return the event.
     */
    public OrderEvent event(final int index, final OrderEvent event)
    {
        return event.wrap(events, index * OrderEvent.LENGTH);
    }

    /**
     * @return the highest order id in it.
     */
    public long orderIdMax()
    {
        return orderIdMax;
    }

    /**
     * @return nanoseconds from the first event to the last.
     */
    public long durationNs()
    {
        return lastTimeNs - firstTimeNs;
    }
}
