package io.belay.cli.journal.print;

import java.util.List;
import java.util.regex.Pattern;

import io.belay.support.text.TerminalText;

/**
 * Formats rows as CSV according to RFC 4180. Lines end with CR LF. A value that contains a comma, a quote or a line break is
 * quoted, and its own quotes are doubled. A null value is an empty field, and an empty string is two quotes.
 */
public final class CsvRows implements RowFormat
{
    /**
     * Matches text that a spreadsheet could evaluate as a formula (CSV injection): a formula character at the start, or after a
     * semicolon, tab or line break, which may start a new cell. A plain signed number is allowed after those. Also matches
     * bidirectional control characters.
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

        if (!value.isEmpty() && value.chars().noneMatch(CsvRows::needsQuotes))
        {
            row.append(value);

            return;
        }

        row.append('"').append(value.replace("\"", "\"\"")).append('"');
    }

    private static boolean needsQuotes(final int character)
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
        final String text = row.append('\r').toString(); // The caller adds the LF when it prints the line.
        row.setLength(0);
        isFirst = true;

        return text;
    }
}
