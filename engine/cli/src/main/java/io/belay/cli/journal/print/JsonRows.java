package io.belay.cli.journal.print;

import java.util.List;

import io.belay.support.text.JsonLine;

/**
 * Formats each row as a JSON object whose keys are the column names.
 */
public final class JsonRows implements RowFormat
{
    private final JsonLine line = new JsonLine();

    @Override
    public String header(final List<String> columns)
    {
        return null;
    }

    @Override
    public void text(final String column, final String value)
    {
        line.lead(column, value);
    }

    @Override
    public void unsigned(final String column, final long value)
    {
        line.unsigned(column, value);
    }

    @Override
    public boolean isSafe(final String value)
    {
        return true;
    }

    @Override
    public String take()
    {
        return line.take();
    }
}
