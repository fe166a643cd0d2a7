package io.belay.redis.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import io.belay.redis.resp.Reply;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.regex.Pattern;

/** The commands that add to a number. */
public final class CounterCommands
{
    /** The error of an add whose sum does not fit into 64 bits. */
    public static final String OVERFLOW = "ERR increment or decrement would overflow";

    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d+(\\.\\d*)?|\\.\\d+)([eE][+-]?\\d{1,5})?");
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

    /** These limits are those of Redis on x86-64, where it computes with long doubles. */
    private static final int DECIMAL_LENGTH_MAX = 5 << 10;

    private static final int EXPONENT_MAX = 4_932;
    private static final int FRACTION_DIGITS = 17;

    /** Long numbers are slow to add, so they count for more than their memory against the limit of a transaction. */
    private static final int COST_PER_DIGIT = 8;

    private CounterCommands()
    {
    }

    static List<KeyCommand> all()
    {
        return List.of(
            new KeyCommand(Syntax.write("incr", 2), (keys, arguments) -> add(keys, arguments, 1)),
            new KeyCommand(Syntax.write("decr", 2), (keys, arguments) -> add(keys, arguments, -1)),
            new KeyCommand(Syntax.write("incrby", 3), (keys, arguments) -> add(keys, arguments, arguments.integer(2))),
            new KeyCommand(Syntax.write("decrby", 3), CounterCommands::subtract),
            new KeyCommand(Syntax.write("incrbyfloat", 3), CounterCommands::addDecimal));
    }

    private static Reply subtract(final Keyspace keys, final Arguments arguments)
    {
        if (Long.MIN_VALUE == arguments.integer(2))
        {
            throw new CommandException("ERR decrement would overflow");
        }

        return add(keys, arguments, -arguments.integer(2));
    }

    private static Reply add(final Keyspace keys, final Arguments arguments, final long addend)
    {
        final Key key = new Key(arguments.bytes(1));
        final Reply sumOfStore = keys.tryAddUnread(key, addend);
        if (null != sumOfStore)
        {
            return sumOfStore;
        }

        final byte[] old = keys.get(key);
        try
        {
            final long sum = Math.addExact(null == old ? 0 : Arguments.integer(old), addend);
            keys.set(key, Long.toString(sum).getBytes(ISO_8859_1), Expiry.KEEP);
            return Reply.integer(sum);
        }
        catch (final ArithmeticException ex)
        {
            throw new CommandException(OVERFLOW);
        }
    }

    /** Adds exactly, so that sums of money have no binary rounding errors. */
    private static Reply addDecimal(final Keyspace keys, final Arguments arguments)
    {
        final Key key = new Key(arguments.bytes(1));
        final byte[] old = keys.get(key);
        final BigDecimal augend = null == old ? BigDecimal.ZERO : decimal(old);
        final BigDecimal addend = decimal(arguments.bytes(2));
        keys.use(COST_PER_DIGIT * (digits(augend) + digits(addend)));
        final BigDecimal sum = null == augend || null == addend ? null : augend.add(addend);
        if (null == sum || exponent(sum) > EXPONENT_MAX)
        {
            throw new CommandException("ERR increment would produce NaN or Infinity");
        }

        final String text = sum.setScale(FRACTION_DIGITS, RoundingMode.HALF_EVEN).toPlainString();
        int end = text.length();
        while ('0' == text.charAt(end - 1))
        {
            end--;
        }

        final byte[] value = text.substring(0, '.' == text.charAt(end - 1) ? end - 1 : end).getBytes(ISO_8859_1);
        keys.set(key, value, Expiry.KEEP);
        return Reply.bulk(value);
    }

    /** Returns a number, or null for an infinity. */
    private static BigDecimal decimal(final byte[] bytes)
    {
        final String text = bytes.length < DECIMAL_LENGTH_MAX ? new String(bytes, ISO_8859_1) : "";
        if (INFINITY.matcher(text).matches())
        {
            return null;
        }

        final BigDecimal number = DECIMAL.matcher(text).matches() ? new BigDecimal(text) : null;
        if (null == number || Math.abs(exponent(number)) > EXPONENT_MAX)
        {
            throw new CommandException("ERR value is not a valid float");
        }

        return 0 == number.signum() ? BigDecimal.ZERO : number;
    }

    private static long digits(final BigDecimal number)
    {
        return null == number ? 0 : (long)number.precision() + Math.abs(number.scale());
    }

    private static int exponent(final BigDecimal number)
    {
        return 0 == number.signum() ? 0 : number.precision() - number.scale() - 1;
    }
}
