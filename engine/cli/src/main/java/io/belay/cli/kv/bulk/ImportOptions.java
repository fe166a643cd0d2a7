package io.belay.cli.kv.bulk;

import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

import picocli.CommandLine.Option;

/** The options that say how to read the file of an import. */
public final class ImportOptions
{
    @Option(names = "--format", paramLabel = "csv|json|scan", order = 10,
        description = "CSV, JSON, or the text that 'belay kv scan' prints (default: CSV or JSON, from the file's name or " +
            "content).")
    private String formatName;

    @Option(names = "--encoding", paramLabel = "NAME", order = 11,
        description = "Character encoding, such as windows-1252 (default: UTF-8, or UTF-16 if the file begins like it).")
    private String encodingName;

    @Option(names = "--delimiter", paramLabel = "CHAR", order = 12,
        description = "Column separator, or 'tab' (default: detects , ; | and tab).")
    private String delimiterName;

    @Option(names = "--quotes", paramLabel = "csv|literal", order = 12,
        description = "Whether double quotes enclose fields, or are part of the data (default: csv; detected in a file with " +
            "tabs).")
    String quotes;

    @Option(names = "--header", order = 13, description = "The file has a header, whatever its names are.")
    boolean hasHeader;

    @Option(names = "--no-header", order = 14, description = "The file has no header.")
    boolean hasNoHeader;

    @Option(names = "--skip-lines", paramLabel = "N", order = 15, description = "Ignores the first N lines.")
    long skippedLines;

    @Option(names = "--key-column", paramLabel = "COLUMN", order = 16,
        description = "Name or number of the column with the keys (default: key; else 1 with --header or --no-header).")
    String keyColumn;

    @Option(names = "--value-column", paramLabel = "COLUMN", order = 17,
        description = "The column with the values (default: value; else 2 with --header or --no-header).")
    String valueColumn;

    @Option(names = "--expiry-column", paramLabel = "COLUMN", order = 18,
        description = "The column with ISO times at which the keys expire (default: expiry, if it exists).")
    String expiryColumn;

    @Option(names = "--ttl-column", paramLabel = "COLUMN", order = 19,
        description = "The column with TTLs such as 90s (default: ttl, if it exists).")
    String ttlColumn;

    @Option(names = "--ttl-unit", paramLabel = "UNIT", order = 20, description = "Unit of TTLs that have none: ms, s, m, h or d.")
    String ttlUnit = "";

    @Option(names = "--keep-spaces", order = 21, description = "Keeps the spaces around CSV fields that are not in quotes.")
    boolean keepsSpaces;

    @Option(names = "--allow-edited", order = 22, description = "Accepts an export whose rows have been changed.")
    boolean allowsEdited;

    @Option(names = "--allow-truncated", order = 23, description = "Accepts an export whose end marker is missing.")
    boolean allowsTruncated;

    /** The format, encoding and delimiter are null if they must be detected. */
    FileFormat format;
    Charset encoding;
    Character delimiter;
    byte[] prefix = {};
    boolean isHexKeys;
    boolean isHexValues;
    boolean isScan;
    Function<String, byte[]> unescape;

    /**
     * Validates the options, and adds those that the command has parsed itself.
     *
     * @param scanDecoder decodes a key or a value as {@code belay kv scan} prints it.
     * @throws IllegalArgumentException if an option is invalid.
     */
    public void complete(final Path file, final byte[] keyPrefix, final boolean hasHexKeys, final boolean hasHexValues,
        final Function<String, byte[]> scanDecoder)
    {
        require(!hasHeader || !hasNoHeader, "--header and --no-header are mutually exclusive: give one of them");
        require(skippedLines >= 0, "--skip-lines must not be negative");
        require(ttlUnit.matches("|ms|s|m|h|d"), "--ttl-unit must be ms, s, m, h or d");
        require(null == delimiterName || delimiterName.matches("tab|\\\\t|[^\"\r\n\\x{10000}-\\x{10FFFF}]"),
            "--delimiter must be 'tab', or one character other than a quote or a line break");
        require(null == quotes || quotes.matches("csv|literal"), "--quotes must be csv or literal");
        require(null == formatName || formatName.matches("(?i)csv|json|jsonl|ndjson|scan"),
            "--format=" + formatName + " is neither csv nor json nor scan");
        isScan = "scan".equalsIgnoreCase(formatName);
        require(!isScan || (!hasHeader && Stream.of(delimiterName, quotes, keyColumn, valueColumn, expiryColumn, ttlColumn)
            .allMatch(Objects::isNull)), "--format scan has fixed columns: omit the options that describe a table");
        format = null == formatName || isScan ? FileFormat.of(file) : FileFormat.parse(formatName);
        encoding = null == encodingName ? null : charsetOf(encodingName);
        if (null != delimiterName)
        {
            delimiter = delimiterName.length() > 1 ? '\t' : delimiterName.charAt(0);
        }

        prefix = keyPrefix;
        isHexKeys = hasHexKeys;
        isHexValues = hasHexValues;
        unescape = scanDecoder;
    }

    private static Charset charsetOf(final String name)
    {
        try
        {
            return Charset.forName(name);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException(
                "--encoding=" + name + " is not known: use a name such as UTF-8, windows-1252, MacRoman or Shift_JIS", ex);
        }
    }

    private static void require(final boolean condition, final String message)
    {
        if (!condition)
        {
            throw new IllegalArgumentException(message);
        }
    }
}
