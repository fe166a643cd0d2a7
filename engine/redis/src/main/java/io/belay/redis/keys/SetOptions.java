package io.belay.redis.keys;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import java.util.Locale;

/** The options of {@code SET} and {@code GETEX}. None may contradict another, and all but IFEQ may be repeated. */
final class SetOptions
{
    boolean onlyIfAbsent;
    boolean onlyIfPresent;
    boolean returnsOldValue;

    /** The value that the key must have, or null. */
    byte[] expectedValue;

    private final Arguments arguments;
    private String expiryOption;
    private int timeIndex;

    private SetOptions(final Arguments arguments)
    {
        this.arguments = arguments;
    }

    static SetOptions ofSet(final Arguments arguments)
    {
        return parse(arguments, 3, true);
    }

    static SetOptions ofGetEx(final Arguments arguments)
    {
        return parse(arguments, 2, false);
    }

    private static SetOptions parse(final Arguments arguments, final int first, final boolean isSet)
    {
        final SetOptions options = new SetOptions(arguments);
        int index = first;
        while (index < arguments.count())
        {
            final String option = arguments.word(index++);
            final boolean isValid = switch (option)
            {
                case "nx", "xx", "get" -> isSet && options.addCondition(option);
                case "ifeq" -> isSet && index < arguments.count() && options.expect(index++);
                case "keepttl" -> isSet && options.setExpiry(option, 0);
                case "persist" -> !isSet && options.setExpiry(option, 0);
                case "ex", "px", "exat", "pxat" -> index < arguments.count() && options.setExpiry(option, index++);
                default -> false;
            };
            if (!isValid)
            {
                throw CommandException.syntax();
            }
        }

        return options;
    }

    private boolean addCondition(final String option)
    {
        onlyIfAbsent |= "nx".equals(option);
        onlyIfPresent |= "xx".equals(option);
        returnsOldValue |= "get".equals(option);
        return onlyIfAbsent ? !onlyIfPresent && null == expectedValue : !onlyIfPresent || null == expectedValue;
    }

    private boolean expect(final int index)
    {
        final boolean isValid = !onlyIfAbsent && !onlyIfPresent && null == expectedValue;
        expectedValue = arguments.bytes(index);
        return isValid;
    }

    private boolean setExpiry(final String option, final int index)
    {
        final boolean isValid = null == expiryOption || expiryOption.equals(option);
        expiryOption = option;
        timeIndex = index;
        return isValid;
    }

    Expiry expiry(final Expiry byDefault, final long nowMs)
    {
        if (0 != timeIndex)
        {
            return Expiry.parsePositive(arguments, timeIndex, Expiry.Unit.valueOf(expiryOption.toUpperCase(Locale.ROOT)), nowMs);
        }

        return null == expiryOption ? byDefault : "keepttl".equals(expiryOption) ? Expiry.KEEP : Expiry.NEVER;
    }
}
