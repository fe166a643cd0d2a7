package io.belay.bench.flow;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;

/**
 * The dialect of a CSV file. A byte-order mark determines the character set, and the first complete row the separator.
 *
 * @param separator the column separator: a comma, a semicolon or a tab.
 * @param charset   the character set to use if the file has no byte-order mark.
 */
record CsvDialect(char separator, Charset charset)
{
    private static final char[] SEPARATORS = {',', ';', '\t'};
    private static final char NO_SEPARATOR = '\u001F';
    private static final char NO_QUOTE = '\u001E';
    private static final int FIELD_LENGTH_MAX = 1 << 16;

    /** Detects the dialect from the first line that has the given number of columns. */
    static CsvDialect of(final Path file, final int columns) throws IOException
    {
        final CsvDialect lines = new CsvDialect(NO_SEPARATOR, charset(file));
        try (CsvReader<CsvRecord> reader = lines.open(file, NO_QUOTE))
        {
            for (final CsvRecord line : reader)
            {
                final String text = line.getField(0);
                for (final char separator : SEPARATORS)
                {
                    if (text.chars().filter((c) -> separator == c).count() >= columns - 1)
                    {
                        return new CsvDialect(separator, lines.charset);
                    }
                }
            }
        }

        return new CsvDialect(SEPARATORS[0], lines.charset);
    }

    /** Detects UTF-16 without a byte-order mark: the first character is a digit or a letter, so one of its two bytes is zero. */
    private static Charset charset(final Path file) throws IOException
    {
        try (InputStream in = Files.newInputStream(file))
        {
            final int first = in.read();
            final int second = in.read();

            return 0 == first ? StandardCharsets.UTF_16BE : 0 == second ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
        }
    }

    /** Opens a reader that accepts rows with any number of columns. */
    CsvReader<CsvRecord> open(final Path file) throws IOException
    {
        return open(file, '"');
    }

    private CsvReader<CsvRecord> open(final Path file, final char quote) throws IOException
    {
        return CsvReader.builder()
            .detectBomHeader(true)
            .fieldSeparator(separator)
            .quoteCharacter(quote)
            .trimWhitespacesAroundQuotes(true)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .maxBufferSize(FIELD_LENGTH_MAX)
            .ofCsvRecord(file, charset);
    }
}
