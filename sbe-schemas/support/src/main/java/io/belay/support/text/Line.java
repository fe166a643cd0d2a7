package io.belay.support.text;

import java.util.List;
import java.util.function.Consumer;

import io.belay.support.api.PublicApi;

/**
 * Builds one line of output field by field. The same calls produce human-readable text or a JSON object, depending on the
 * subclass. For the elements of a list, pass null as the name.
 */
@PublicApi
public abstract class Line
{
    private final StringBuilder out;
    private boolean isFirst = true;

    /**
     * @param out the buffer, which already contains the prefix of every line.
     */
    public Line(final StringBuilder out)
    {
        this.out = out;
    }

    /**
     * Writes a leading field. Text output omits the name, because the position identifies the field.
     *
     * @param name  the name of the field.
     * @param value the value, or null if it is unknown.
     */
    public abstract void lead(String name, String value);

    /**
     * Writes a leading numeric field. Text output omits the name, because the position identifies the field.
     *
     * @param name  the name of the field.
     * @param value the value, treated as unsigned.
     */
    public abstract void lead(String name, long value);

    public void number(final String name, final long value)
    {
        begin(name).append(value);
    }

    public void unsigned(final String name, final long value)
    {
        begin(name).append(Long.toUnsignedString(value));
    }

    public abstract void decimal(String name, double value);

    /**
     * Writes an epoch: as a number in JSON, and as {@code counter.node} in text.
     */
    public abstract void epoch(String name, long epoch);

    public final void flag(final String name, final boolean value)
    {
        begin(name).append(value);
    }

    /**
     * Writes a value of letters, digits and punctuation, which needs no quotes in text output.
     */
    public abstract void word(String name, String value);

    /**
     * Writes arbitrary text, quoted and escaped.
     */
    public final void text(final String name, final String value)
    {
        JsonText.quote(begin(name), value);
    }

    /**
     * Writes a field that has no value.
     */
    public abstract void absent(String name);

    public final void beginObject(final String name)
    {
        begin(name).append('{');
        isFirst = true;
    }

    public final void endObject()
    {
        out.append('}');
        isFirst = false;
    }

    public final void beginList(final String name)
    {
        begin(name).append('[');
        isFirst = true;
    }

    public final void endList()
    {
        out.append(']');
        isFirst = false;
    }

    /** Writes a list with one object per element. The consumer writes the fields of each object to this line. */
    public final <T> void objects(final String name, final List<T> elements, final Consumer<T> members)
    {
        beginList(name);
        for (final T element : elements)
        {
            beginObject(null);
            members.accept(element);
            endObject();
        }

        endList();
    }

    /** Writes a list of strings. */
    public final void texts(final String name, final List<String> values)
    {
        beginList(name);
        values.forEach((value) -> text(null, value));
        endList();
    }

    /**
     * Finishes the line and starts the next one.
     *
     * @return the finished line, without a line break.
     */
    public abstract String take();

    /** Appends the separator between two fields. */
    protected abstract void separate(StringBuilder line);

    /** Appends the name of a field and the delimiter before its value. */
    protected abstract void name(StringBuilder line, String name);

    /** Starts a field, and returns the buffer to which the caller appends the value. */
    public final StringBuilder begin(final String name)
    {
        if (!isFirst)
        {
            separate(out);
        }

        isFirst = false;
        if (null != name)
        {
            name(out, name);
        }

        return out;
    }

    /** Returns the finished line, and starts the next one with the first {@code prefixLength} characters of this one. */
    public final String take(final int prefixLength)
    {
        final String line = out.toString();
        out.setLength(prefixLength);
        isFirst = true;

        return line;
    }
}
