package io.belay.bench.demo;

import java.util.Locale;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a positive number on the command line, such as 20000, 100K, 1M, 10x or max.
 */
final class Quantity implements ITypeConverter<Double>
{
    static final double MAX = Double.POSITIVE_INFINITY;

    @Override
    public Double convert(final String text)
    {
        final String lower = text.toLowerCase(Locale.ROOT);
        if ("max".equals(lower))
        {
            return MAX;
        }

        final String digits = lower.replaceAll("[kmx]$", "");
        if (!digits.matches("\\d{1,12}(\\.\\d{1,9})?"))
        {
            throw new TypeConversionException("'" + text + "' is not a valid number; examples: 20000, 100K, 1M, 10x, max");
        }

        final double number = Double.parseDouble(digits) * (lower.endsWith("k") ? 1e3 : lower.endsWith("m") ? 1e6 : 1);
        if (!(number > 0))
        {
            throw new TypeConversionException("'" + text + "' must be greater than 0");
        }

        return number;
    }
}
