package io.belay.cli.common;

import java.nio.file.Path;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the name of a file that a command reads: {@code -} is standard input. */
public final class InputPath implements ITypeConverter<Path>
{
    public static final Path STANDARD_INPUT = Path.of("/dev/stdin");

    @Override
    public Path convert(final String text)
    {
        return "-".equals(text) ? STANDARD_INPUT : nonEmpty(text);
    }

    /** An empty one is a variable that a script has not set, and would mean the folder that it runs in. */
    public static Path nonEmpty(final String text)
    {
        if (text.isBlank())
        {
            throw new TypeConversionException("it is empty, and names no file or folder");
        }

        return Path.of(text);
    }
}
