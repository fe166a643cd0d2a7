package io.belay.cli.common;

import java.nio.file.Path;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the name of an input file to a path. {@code -} means standard input. */
public final class InputPath implements ITypeConverter<Path>
{
    public static final Path STANDARD_INPUT = Path.of("/dev/stdin");

    @Override
    public Path convert(final String text)
    {
        return "-".equals(text) ? STANDARD_INPUT : nonEmpty(text);
    }

    /**
     * Converts text to a path, and rejects an empty string. That usually comes from an unset shell variable, and would silently
     * mean the working directory.
     */
    public static Path nonEmpty(final String text)
    {
        if (text.isBlank())
        {
            throw new TypeConversionException("the path is empty");
        }

        return Path.of(text);
    }
}
