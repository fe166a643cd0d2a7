package io.belay.bench.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

import io.belay.support.text.TerminalText;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Parses the lines of one LOBSTER message file. Parsing is strict: ambiguous values are rejected.
 */
final class LobsterLine
{
    private static final List<String> COLUMNS = List.of("time", "type", "order id", "size", "price", "direction");
    static final int COLUMN_COUNT = COLUMNS.size();

    private static final int TIME = 1;
    private static final int TYPE = 2;
    private static final int ORDER_ID = 3;
    private static final int SIZE = 4;
    private static final int PRICE = 5;
    private static final int DIRECTION = 6;
    private static final int NANOSECOND_DECIMALS = 9;
    private static final long TIME_MAX_NS = 7 * 86_400 * 1_000_000_000L;
    private static final long PRICE_MAX = 1_000_000_000_000L;
    private static final int SHOWN_MAX = 60;
    private static final Pattern NUMBER = Pattern.compile("[-+]?[\\d.,:]+([eE][-+]?\\d+)?");

    private final String file;
    private final OrderEvent event = new OrderEvent().wrap(new UnsafeBuffer(new byte[OrderEvent.LENGTH]), 0);
    private final List<String> fields = new ArrayList<>();
    private long number;
    private long previousTimeNs = -1;

    LobsterLine(final String file)
    {
        this.file = file;
    }

    /** Moves to the next line. White space around fields and trailing separators are ignored. */
    void wrap(final long lineNumber, final List<String> columns)
    {
        number = lineNumber;
        fields.clear();
        int count = columns.size();
        while (count > 0 && strip(columns.get(count - 1)).isEmpty())
        {
            count--;
        }

        for (int i = 0; i < count; i++)
        {
            fields.add(strip(columns.get(i)));
        }
    }

    /** Returns whether the line has no content. */
    boolean isEmpty()
    {
        return fields.isEmpty();
    }

    /**
     * Returns whether the line is a title or a header, which is a line without any numeric field.
     *
     * @throws LobsterFormatException if the line names the columns in another order, or contains control characters.
     */
    boolean isHeader() throws LobsterFormatException
    {
        if (fields.stream().anyMatch((field) -> NUMBER.matcher(field).matches()))
        {
            return false;
        }

        for (int i = 0; i < fields.size(); i++)
        {
            final String field = fields.get(i);
            if (field.chars().anyMatch((c) -> c < ' '))
            {
                throw formatError(": not a LOBSTER message file, which is text with " + COLUMN_COUNT + " columns");
            }

            final int column = COLUMNS.indexOf(field.toLowerCase(Locale.ROOT).replaceAll("[^a-z]+", " "));
            if (column >= 0 && column != i)
            {
                throw formatError(i + 1, "is the heading of this column, but the columns must be in the order " +
                    String.join(", ",
                    COLUMNS));
            }
        }

        return true;
    }

    /** Returns the event in this line. The event is valid until the next call. */
    OrderEvent parse() throws LobsterFormatException
    {
        if (fields.size() != COLUMN_COUNT)
        {
            throw formatError(
                ": " + fields.size() + " columns instead of " + COLUMN_COUNT + " (" + String.join(", ", COLUMNS) + ")");
        }

        final long timeNs = time();
        final int type = (int)integer(TYPE, OrderEvent.NEW, OrderEvent.HALT);
        final boolean hasOrderId = type <= OrderEvent.EXECUTION;
        final boolean isHalt = OrderEvent.HALT == type;
        // Hidden executions, auctions and halts refer to no visible order. Data sets use the order id 0 or -1 for them.
        final long orderId = integer(ORDER_ID, hasOrderId ? 1 : -1, Long.MAX_VALUE / 2);
        final int size = (int)integer(SIZE, isHalt ? 0 : 1, Integer.MAX_VALUE);
        final long price = integer(PRICE, isHalt ? -1 : 1, isHalt ? 1 : PRICE_MAX);
        final int direction = (int)integer(DIRECTION, OrderEvent.SELL, OrderEvent.BUY);
        if (0 == direction)
        {
            throw formatError(DIRECTION, "is neither 1 (buy) nor -1 (sell)");
        }

        previousTimeNs = timeNs;

        return event.set(timeNs, type, orderId, size, price, direction);
    }

    private long time() throws LobsterFormatException
    {
        final long timeNs =
            number(TIME, NANOSECOND_DECIMALS, "is not a time in seconds after midnight with at most 9 decimals, such as " +
            "34200.004241176");
        if (timeNs < 0 || timeNs > TIME_MAX_NS)
        {
            throw formatError(TIME, "is not in the range 0 to " + TIME_MAX_NS / 1_000_000_000 + " seconds after midnight");
        }

        if (timeNs < previousTimeNs)
        {
            throw formatError(TIME, "is earlier than the time of the previous event");
        }

        return timeNs;
    }

    private long integer(final int column, final long min, final long max) throws LobsterFormatException
    {
        final long value = number(column, 0, "is not an integer");
        if (value < min || value > max)
        {
            throw formatError(column, "is not in the range " + min + " to " + max);
        }

        return value;
    }

    private long number(final int column, final int decimals, final String problem) throws LobsterFormatException
    {
        try
        {
            return SpreadsheetNumber.parse(fields.get(column - 1), decimals, decimals / 3);
        }
        catch (final NumberFormatException | ArithmeticException ex)
        {
            throw formatError(column, problem);
        }
        catch (final IllegalArgumentException ex)
        {
            throw formatError(column, ex.getMessage());
        }
    }

    private LobsterFormatException formatError(final int column, final String problem)
    {
        return formatError(", column " + column + " (" + COLUMNS.get(column - 1) + "): '" + abbreviate(fields.get(column - 1)) +
            "' " + problem);
    }

    /** Returns an exception whose message begins with the file name and the line number. */
    LobsterFormatException formatError(final String problem)
    {
        return new LobsterFormatException(file + ": line " + number + problem);
    }

    private static String abbreviate(final String field)
    {
        return TerminalText.of(field.length() <= SHOWN_MAX ? field : field.substring(0, SHOWN_MAX) + "...");
    }

    /** Strips white space, including the no-break spaces that spreadsheets may write and {@link String#strip} keeps. */
    private static String strip(final String field)
    {
        return field.replace('\u00A0', ' ').strip();
    }
}
