package io.belay.redis.keys;

import io.belay.kv.wire.Keys;
import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import java.util.Arrays;

/** A key as an element of sets and maps. It is comparable, so keys with equal hash codes do not make those slow. */
public final class Key implements Comparable<Key>
{
    private final byte[] bytes;
    private final int hash;

    public Key(final byte[] bytes)
    {
        this.bytes = bytes;
        hash = Arrays.hashCode(bytes);
    }

    /** Throws unless all keys of a command have a length that the store accepts. */
    public static void checkAll(final Syntax syntax, final Arguments arguments)
    {
        for (int i = 1; i < syntax.keysEnd(arguments); i += syntax.keyStep())
        {
            final int length = arguments.bytes(i).length;
            if (0 == length || length > Keys.LENGTH_MAX)
            {
                throw new CommandException("ERR a key must have 1 to " + Keys.LENGTH_MAX + " bytes, but has " + length);
            }
        }
    }

    public byte[] bytes()
    {
        return bytes;
    }

    @Override
    public int compareTo(final Key other)
    {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode()
    {
        return hash;
    }
}
