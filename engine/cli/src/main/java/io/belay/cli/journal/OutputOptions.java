package io.belay.cli.journal;

import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.print.EntryPrinter;
import io.belay.cli.journal.print.Payload;
import io.belay.journal.tools.read.RangeBound;
import io.belay.wire.MarketNames;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The options that control how entries are printed.
 */
final class OutputOptions
{
    @Option(
        names = "--format",
        paramLabel = "text|json",
        defaultValue = "text",
        converter = FormatOption.class,
        description = "Output format: text, or json for one object per line (default: ${DEFAULT-VALUE}). In JSON, ids are " +
            "hexadecimal, and a number of more than 53 bits also appears as a string, for example hlcText.")
    private Format format = Format.TEXT;

    @Option(
        names = "--payload",
        paramLabel = "text|hex|base64|none",
        defaultValue = "text",
        converter = PayloadOption.class,
        description = "Encoding of a frame's payload (default: ${DEFAULT-VALUE}). 'text' falls back to hexadecimal if the " +
            "payload is not printable UTF-8.")
    private Payload payload = Payload.TEXT;

    EntryPrinter newPrinter(final MarketNames names)
    {
        return new EntryPrinter(format, names, payload);
    }

    /** Parses a {@link Format}. */
    static final class FormatOption implements ITypeConverter<Format>
    {
        @Override
        public Format convert(final String value)
        {
            return switch (value)
            {
                case "text" -> Format.TEXT;
                case "json" -> Format.JSON;
                default -> throw new TypeConversionException("'" + value + "' is neither text nor json");
            };
        }
    }

    /** Parses a {@link Payload}. */
    static final class PayloadOption implements ITypeConverter<Payload>
    {
        @Override
        public Payload convert(final String value)
        {
            return switch (value)
            {
                case "text" -> Payload.TEXT;
                case "hex" -> Payload.HEX;
                case "base64" -> Payload.BASE64;
                case "none" -> Payload.NONE;
                default -> throw new TypeConversionException("'" + value + "' is not one of text, hex, base64, none");
            };
        }
    }

    /** Parses a {@link RangeBound}. */
    static final class BoundOption implements ITypeConverter<RangeBound>
    {
        @Override
        public RangeBound convert(final String value)
        {
            try
            {
                return RangeBound.parse(value);
            }
            catch (final IllegalArgumentException ex)
            {
                throw new TypeConversionException(ex.getMessage());
            }
        }
    }
}
