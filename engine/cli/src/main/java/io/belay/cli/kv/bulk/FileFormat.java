package io.belay.cli.kv.bulk;

import java.nio.file.Path;
import java.util.Locale;

/** The formats of exported and imported files. */
public enum FileFormat
{
    CSV, JSON;

    /** Parses the value of {@code --format}. */
    public static FileFormat parse(final String name)
    {
        final FileFormat format = ofExtension(name);
        if (null == format)
        {
            throw new IllegalArgumentException("--format=" + name + " is neither csv nor json");
        }

        return format;
    }

    /** Returns the format that the name of a file implies, or null. */
    public static FileFormat of(final Path file)
    {
        final String name = file.toString();

        return name.contains(".") ? ofExtension(name.substring(name.lastIndexOf('.') + 1)) : null;
    }

    private static FileFormat ofExtension(final String extension)
    {
        return switch (extension.toLowerCase(Locale.ROOT))
        {
            case "csv" -> CSV;
            case "json", "jsonl", "ndjson" -> JSON;
            default -> null;
        };
    }
}
