package io.belay.redis.keys;

import io.belay.kv.Range;
import io.belay.kv.wire.Keys;
import io.belay.redis.command.CommandException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * A pattern of {@code KEYS}, {@code SCAN} and {@code CONFIG GET}, with {@code *}, {@code ?}, {@code [a-z]}, {@code [^a]} and
 * backslash escapes. Matching takes at most the square of the key's length in steps, whatever the pattern. Immutable.
 */
public final class Glob
{
    static final Glob ALL = new Glob(new byte[]{'*'});

    private static final int LENGTH_MAX = 4 << 10;
    private static final int BYTE_VALUES = 256;

    /** The bytes that each position accepts, or null for a star. */
    private final List<BitSet> elements = new ArrayList<>();

    public Glob(final byte[] pattern)
    {
        if (pattern.length > LENGTH_MAX)
        {
            throw new CommandException("ERR a pattern must have at most " + LENGTH_MAX + " bytes");
        }

        final ByteBuffer rest = ByteBuffer.wrap(pattern);
        while (rest.hasRemaining())
        {
            final BitSet element = parseElement(rest);
            if (null != element || elements.isEmpty() || !isStar(elements.size() - 1))
            {
                elements.add(element);
            }
        }
    }

    private static BitSet parseElement(final ByteBuffer rest)
    {
        final int character = next(rest);
        if ('*' == character)
        {
            return null;
        }

        final BitSet accepted = new BitSet(BYTE_VALUES);
        switch (character)
        {
            case '?' -> accepted.set(0, BYTE_VALUES);
            case '[' -> parseClass(rest, accepted);
            case '\\' -> accepted.set(rest.hasRemaining() ? next(rest) : character);
            default -> accepted.set(character);
        }

        return accepted;
    }

    private static void parseClass(final ByteBuffer rest, final BitSet accepted)
    {
        final boolean isNegated = rest.hasRemaining() && '^' == rest.get(rest.position());
        rest.position(rest.position() + (isNegated ? 1 : 0));
        while (rest.hasRemaining())
        {
            final int character = next(rest);
            if (']' == character)
            {
                break;
            }

            if ('\\' == character && rest.hasRemaining())
            {
                accepted.set(next(rest));
            }
            else if (rest.remaining() >= 2 && '-' == rest.get(rest.position()))
            {
                final int other = next(rest.position(rest.position() + 1));
                accepted.set(Math.min(character, other), Math.max(character, other) + 1);
            }
            else
            {
                accepted.set(character);
            }
        }

        if (isNegated)
        {
            accepted.flip(0, BYTE_VALUES);
        }
    }

    private static int next(final ByteBuffer rest)
    {
        return Byte.toUnsignedInt(rest.get());
    }

    private boolean isStar(final int index)
    {
        return index < elements.size() && null == elements.get(index);
    }

    /** Returns the range that contains all matching keys, which is that of the pattern's literal prefix. */
    Range range()
    {
        return Range.prefix(prefix());
    }

    /** Returns the bytes with which every match begins. */
    public byte[] prefix()
    {
        final ByteArrayOutputStream prefix = new ByteArrayOutputStream();
        for (int i = 0; i < Math.min(elements.size(), Keys.LENGTH_MAX) && !isStar(i) && 1 == elements.get(i).cardinality(); i++)
        {
            prefix.write(elements.get(i).nextSetBit(0));
        }

        return prefix.toByteArray();
    }

    /** After a mismatch only the last star needs to take more of the text, because it can absorb what earlier ones would. */
    public boolean matches(final byte[] text)
    {
        int element = 0;
        int position = 0;
        int afterStar = -1;
        int starEnd = 0;
        while (position < text.length)
        {
            if (isStar(element))
            {
                afterStar = ++element;
                starEnd = position;
            }
            else if (element < elements.size() && elements.get(element).get(Byte.toUnsignedInt(text[position])))
            {
                element++;
                position++;
            }
            else if (afterStar >= 0)
            {
                element = afterStar;
                position = ++starEnd;
            }
            else
            {
                return false;
            }
        }

        return (isStar(element) ? element + 1 : element) == elements.size();
    }
}
