package io.belay.support.text;

import java.util.List;
import java.util.Locale;

import io.belay.support.api.PublicApi;

/**
 * A line that is one JSON object. Parsers that use doubles round integers of more than 53 bits, so such a number is also written
 * as a string: {@code "hlc":117…,"hlcText":"117…"}.
 */
@PublicApi
public final class JsonLine extends Line
{
    private static final String BEGIN = "{";
    private static final String TEXT = "Text";
    private static final long EXACT_MAX = 1L << 53;

    public JsonLine()
    {
        super(new StringBuilder(BEGIN));
    }

    @Override
    public void lead(final String name, final String value)
    {
        if (null == value)
        {
            absent(name);
        }
        else
        {
            text(name, value);
        }
    }

    @Override
    public void lead(final String name, final long value)
    {
        unsigned(name, value);
    }

    @Override
    public void number(final String name, final long value)
    {
        super.number(name, value);
        if (null != name && (value > EXACT_MAX || value < -EXACT_MAX))
        {
            text(name + TEXT, Long.toString(value));
        }
    }

    public void numberOrNull(final String name, final Long value)
    {
        if (null == value)
        {
            absent(name);
        }
        else
        {
            number(name, value);
        }
    }

    @Override
    public void unsigned(final String name, final long value)
    {
        super.unsigned(name, value);
        if (null != name && Long.compareUnsigned(value, EXACT_MAX) > 0)
        {
            text(name + TEXT, Long.toUnsignedString(value));
        }
    }

    @Override
    public void decimal(final String name, final double value)
    {
        if (Double.isFinite(value))
        {
            begin(name).append(value);
        }
        else
        {
            text(name, Double.toString(value)); // JSON cannot represent NaN or infinity as a number.
        }
    }

    /** Writes a number with a fixed count of decimals, or null for NaN. */
    public void rounded(final String name, final double value, final int decimals)
    {
        begin(name).append(Double.isNaN(value) ? "null" : String.format(Locale.ROOT, "%." + decimals + "f", value));
    }

    /** Writes a value that is already encoded as JSON. */
    public void nested(final String name, final String json)
    {
        begin(name).append(json);
    }

    /** Writes a list of values that are already encoded as JSON. */
    public void nested(final String name, final List<String> jsons)
    {
        beginList(name);
        jsons.forEach((json) -> nested(null, json));
        endList();
    }

    @Override
    public void epoch(final String name, final long epoch)
    {
        unsigned(name, epoch);
    }

    @Override
    public void word(final String name, final String value)
    {
        text(name, value);
    }

    @Override
    public void absent(final String name)
    {
        begin(name).append("null");
    }

    @Override
    protected void separate(final StringBuilder line)
    {
        line.append(',');
    }

    @Override
    protected void name(final StringBuilder line, final String name)
    {
        JsonText.quote(line, name);
        line.append(':');
    }

    @Override
    public String take()
    {
        return take(BEGIN.length()) + '}';
    }
}
