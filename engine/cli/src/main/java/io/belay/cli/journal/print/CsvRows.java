package io.belay.cli.journal.print;

import java.util.List;
import java.util.regex.Pattern;

import io.belay.support.text.TerminalText;

/**
 * Comma-separated values as RFC 4180 says: lines end with CR and LF, and a value with a comma, a quote or a line break
 * in it stands in quotes, its own quotes doubled. What is absent is empty, and a text that is empty is two quotes.
 */
public final class CsvRows implements RowFormat
{
    /**
     * What a spreadsheet would take for a formula: at the beginning, or behind a character that ends a cell where
     * semicolons or tabs separate them. There it may be a plain number.
     */
    private static final Pattern UNSAFE = Pattern.compile(
        "^[\\s\"]*[=+@\uFF1D\uFF0B\uFF0D\uFF20-]|" +
        "[;\t\r\n][\\s\"]*(?![-+][0-9.,]+(?:[;\\s]|$))[=+@\uFF1D\uFF0B\uFF0D\uFF20-]|" +
        "[" + TerminalText.DIRECTIONS + "]");

    private final StringBuilder row = new StringBuilder();
    private boolean isFirst = true;

    @Override
    public String header(final List<String> columns)
    {
        columns.forEach(column -> text(column, column));

        return take();
    }

    @Override
    public void text(final String column, final String value)
    {
        separate();
        if (null == value)
        {
            return;
        }

        if (!value.isEmpty() && value.chars().noneMatch(CsvRows::wantsQuotes))
        {
            row.append(value);

            return;
        }

        row.append('"').append(value.replace("\"", "\"\"")).append('"');
    }

    private static boolean wantsQuotes(final int character)
    {
        return ',' == character || '"' == character || '\r' == character || '\n' == character;
    }

    @Override
    public void unsigned(final String column, final long value)
    {
        separate();
        row.append(Long.toUnsignedString(value));
    }

    private void separate()
    {
        if (!isFirst)
        {
            row.append(',');
        }

        isFirst = false;
    }

    @Override
    public boolean isSafe(final String value)
    {
        return !UNSAFE.matcher(value).find();
    }

    @Override
    public String take()
    {
        final String text = row.append('\r').toString(); // Whoever prints a line adds the LF.
        row.setLength(0);
        isFirst = true;

        return text;
    }
}
