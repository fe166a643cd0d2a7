package io.belay.redis.command;

/**
 * The name and the shape of a command, in the terms of the Redis command {@code COMMAND}.
 *
 * @param arity   the number of arguments including the name, or the negated minimum if it can vary.
 * @param lastKey the index of the last key, -1 if the keys continue to the end, or 0 if there are none. Keys begin at index 1.
 * @param keyStep the distance between keys.
 */
public record Syntax(String name, int arity, boolean isWrite, int lastKey, int keyStep)
{
    /** Describes a command that has no keys and changes no data. */
    public static Syntax of(final String name, final int arity)
    {
        return new Syntax(name, arity, false, 0, 0);
    }

    /** Describes a command that reads one key. */
    public static Syntax read(final String name, final int arity)
    {
        return new Syntax(name, arity, false, 1, 1);
    }

    /** Describes a command that may change one key. */
    public static Syntax write(final String name, final int arity)
    {
        return new Syntax(name, arity, true, 1, 1);
    }

    /** Returns the same syntax with keys up to the last argument. */
    public Syntax withKeysEvery(final int step)
    {
        return new Syntax(name, arity, isWrite, -1, step);
    }

    public boolean accepts(final Arguments arguments)
    {
        return arity < 0 ? arguments.count() >= -arity : arguments.count() == arity;
    }

    /** Returns the index after that of the last key. */
    public int keysEnd(final Arguments arguments)
    {
        return lastKey < 0 ? arguments.count() : lastKey + 1;
    }
}
