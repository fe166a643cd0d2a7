package io.belay.cli.journal.print;

import java.util.List;

/**
 * A machine-readable format for rows that all have the same columns. Not thread-safe.
 */
public interface RowFormat
{
    /**
     * @param columns the column names, in order.
     * @return the header line, or null if the format has none.
     */
    String header(List<String> columns);

    /**
     * Adds a text value to the current row.
     *
     * @param column the column name.
     * @param value  any text, or null if the value is absent.
     */
    void text(String column, String value);

    /**
     * Adds a number to the current row.
     *
     * @param column the column name.
     * @param value  the number, which is treated as unsigned.
     */
    void unsigned(String column, long value);

    /**
     * Checks that a program that opens the output would display the text literally, rather than interpret it, for example as a
     * formula.
     *
     * @param value untrusted text.
     * @return false if the text must be written in another encoding.
     */
    boolean isSafe(String value);

    /**
     * Completes the current row, and starts the next one.
     *
     * @return the row, without a trailing line feed.
     */
    String take();
}
