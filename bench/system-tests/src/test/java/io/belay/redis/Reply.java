package io.belay.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A RESP reply. Each character of its text stands for one byte.
 *
 * @param type  the first byte of the reply.
 * @param text  the content of a string, or the rest of the first line; null for a null of any type.
 * @param items the elements of an array or a set, or the keys and values of a map.
 */
record Reply(char type, String text, List<Reply> items)
{
    boolean isError()
    {
        return '-' == type;
    }

    boolean isNull()
    {
        return null == text;
    }

    long number()
    {
        assertEquals(':', type, this::toString);

        return Long.parseLong(text);
    }

    Reply item(final int index)
    {
        if (index >= items.size())
        {
            throw new AssertionError("no element " + index + " in " + this);
        }

        return items.get(index);
    }

    List<String> texts()
    {
        return items.stream().map(Reply::text).toList();
    }

    /** Returns the value that follows a name in a map, or in the flat array that RESP2 has in its place. */
    Reply field(final String name)
    {
        for (int i = 0; i < items.size(); i += 2)
        {
            if (name.equals(items.get(i).text))
            {
                return item(i + 1);
            }
        }

        throw new AssertionError("no field " + name + " in " + this);
    }

    /** Returns forms such as {@code +OK}, {@code :1}, {@code $value} and {@code *[$a, $b]}, or {@code $nil} for a null. */
    @Override
    public String toString()
    {
        if (isNull())
        {
            return type + "nil";
        }

        return "*%~".indexOf(type) < 0 ? type + text :
            items.stream().map(Reply::toString).collect(Collectors.joining(", ", type + "[", "]"));
    }
}
