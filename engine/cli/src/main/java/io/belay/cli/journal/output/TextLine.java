package io.belay.cli.journal.output;

import io.belay.support.text.Line;
import io.belay.wire.Epoch;

/**
 * A human-readable line: leading values without names, followed by {@code name=value} pairs.
 */
final class TextLine extends Line
{
    private static final String UNKNOWN = "-";

    TextLine()
    {
        super(new StringBuilder());
    }

    @Override
    public void lead(final String name, final String value)
    {
        begin(null).append(null == value ? UNKNOWN : value);
    }

    @Override
    public void lead(final String name, final long value)
    {
        begin(null).append(Long.toUnsignedString(value));
    }

    @Override
    public void decimal(final String name, final double value)
    {
        begin(name).append(value);
    }

    @Override
    public void epoch(final String name, final long epoch)
    {
        begin(name).append(Epoch.toString(epoch));
    }

    @Override
    public void word(final String name, final String value)
    {
        begin(name).append(value);
    }

    @Override
    public void absent(final String name)
    {
        begin(name).append(UNKNOWN);
    }

    @Override
    protected void separate(final StringBuilder line)
    {
        line.append(' ');
    }

    @Override
    protected void name(final StringBuilder line, final String name)
    {
        line.append(name).append('=');
    }

    @Override
    public String take()
    {
        return take(0);
    }
}
