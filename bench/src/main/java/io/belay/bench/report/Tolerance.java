package io.belay.bench.report;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converts a percentage on the command line, such as 10%, to a fraction.
 */
final class Tolerance implements ITypeConverter<Double>
{
    @Override
    public Double convert(final String text)
    {
        if (!text.matches("\\d{1,4}(\\.\\d{1,3})?%"))
        {
            throw new TypeConversionException("'" + text + "' is not a valid percentage, such as 10% or 2.5%");
        }

        return Double.parseDouble(text.substring(0, text.length() - 1)) / 100;
    }
}
