package io.belay.redis.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.belay.redis.resp.Integers;
import io.belay.redis.resp.RequestParser;
import java.util.Locale;

/** The arguments of a request. The name of the command has the index 0. Immutable, provided that the arrays are not modified. */
public final class Arguments
{
    private static final int QUOTED_BYTES_MAX = 128;

    private final byte[][] values;

    public Arguments(final byte[][] values)
    {
        this.values = values;
    }

    public int count()
    {
        return values.length;
    }

    public byte[] bytes(final int index)
    {
        return values[index];
    }

    /** Returns an argument with one character for each byte, cut to a length that suits names and error messages. */
    public String text(final int index)
    {
        return new String(values[index], 0, Math.min(values[index].length, QUOTED_BYTES_MAX), ISO_8859_1);
    }

    /** Returns a command or an option in lower case. */
    public String word(final int index)
    {
        return text(index).toLowerCase(Locale.ROOT);
    }

    public long integer(final int index)
    {
        return integer(values[index]);
    }

    public static long integer(final byte[] text)
    {
        try
        {
            return Integers.parse(text, 0, text.length);
        }
        catch (final NumberFormatException ex)
        {
            throw CommandException.notAnInteger();
        }
    }

    /** Throws unless a subcommand, which is the argument 1, has between {@code min} and {@code max} arguments in all. */
    public void requireSubcommandCount(final int min, final int max)
    {
        if (values.length < min || values.length > max)
        {
            throw CommandException.wrongArity(word(0) + '|' + word(1));
        }
    }

    public CommandException unknownSubcommand(final String supported)
    {
        return new CommandException("ERR unknown subcommand '" + text(1) + "'. Belay supports " + supported + ".");
    }

    /** Returns the memory that the arguments use, in bytes. */
    public long memoryBytes()
    {
        long bytes = 0;
        for (final byte[] value : values)
        {
            bytes += value.length + RequestParser.ARGUMENT_OVERHEAD;
        }

        return bytes;
    }
}
