package io.belay.cli.journal;

import io.belay.cli.journal.output.Delimiter;
import io.belay.cli.journal.replay.Speed;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converters for the options of {@code belay replay}.
 */
final class ReplayOptions
{
    private ReplayOptions()
    {
    }

    /** Parses a {@link Speed}. */
    static final class SpeedOption implements ITypeConverter<Speed>
    {
        @Override
        public Speed convert(final String value)
        {
            try
            {
                return Speed.parse(value);
            }
            catch (final IllegalArgumentException ex)
            {
                throw new TypeConversionException(ex.getMessage());
            }
        }
    }

    /** Parses a {@link Delimiter}. */
    static final class DelimiterOption implements ITypeConverter<Delimiter>
    {
        @Override
        public Delimiter convert(final String value)
        {
            return switch (value)
            {
                case "newline" -> Delimiter.NEWLINE;
                case "length" -> Delimiter.LENGTH;
                case "none" -> Delimiter.NONE;
                default -> throw new TypeConversionException("'" + value + "' is not one of newline, length, none");
            };
        }
    }
}
