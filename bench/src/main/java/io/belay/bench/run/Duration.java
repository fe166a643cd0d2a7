package io.belay.bench.run;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A duration on the command line, such as 500ms, 10s or 2m.
 */
public final class Duration implements ITypeConverter<Duration>
{
    private static final Pattern FORM = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?)(ms|s|m|h)");

    private final long ns;

    /** Creates an instance for use as a picocli converter. Its own value is unused. */
    public Duration()
    {
        this(0);
    }

    Duration(final long ns)
    {
        this.ns = ns;
    }

    /**
     * Returns the duration in nanoseconds.
     */
    public long ns()
    {
        return ns;
    }

    public double seconds()
    {
        return ns / 1e9;
    }

    @Override
    public Duration convert(final String text)
    {
        final Matcher matcher = FORM.matcher(text.toLowerCase(Locale.ROOT));
        if (!matcher.matches())
        {
            throw new TypeConversionException("'" + text + "' is not a valid duration, such as 500ms, 10s or 2m");
        }

        final double unitNs = switch (matcher.group(2))
        {
            case "ms" -> 1e6;
            case "s" -> 1e9;
            case "m" -> 60e9;
            default -> 3600e9;
        };

        return new Duration((long)(Double.parseDouble(matcher.group(1)) * unitNs));
    }

    @Override
    public String toString()
    {
        return ns % 1_000_000_000 == 0 ? ns / 1_000_000_000 + "s" : ns / 1_000_000 + "ms";
    }
}
