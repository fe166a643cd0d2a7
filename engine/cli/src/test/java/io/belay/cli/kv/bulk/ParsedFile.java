package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import io.belay.cli.kv.ScanOutput;
import picocli.CommandLine;

/**
 * What an import reads from a file.
 *
 * @param rows   the rows, or an empty list if there are errors.
 * @param errors the errors, one per line.
 * @param notes  the notes, one per line.
 */
record ParsedFile(List<Row> rows, String errors, String notes)
{
    static ImportOptions options(final Path file, final String... args)
    {
        final ImportOptions options = CommandLine.populateCommand(new ImportOptions(), args);
        options.complete(file, new byte[0], false, false, ScanOutput::unescape);

        return options;
    }

    static ParsedFile of(final Path file, final ImportOptions options) throws IOException
    {
        try (ImportSource source = ImportSource.of(file))
        {
            final ImportCheck check = ImportCheck.run(source, options, null, (count) -> { });
            final List<Row> rows = new ArrayList<>();
            if (check.errors().isEmpty())
            {
                final RowReader reader = RowReader.open(source, options);
                for (Row row = reader.next(); null != row; row = reader.next())
                {
                    rows.add(row);
                }
            }

            return new ParsedFile(rows, String.join("\n", check.errors()), String.join("\n", check.notes()));
        }
    }

    /** Returns the rows as {@code key=value}, separated by spaces. Fails if there are errors. */
    String text()
    {
        assertEquals("", errors);

        return rows.stream().map((row) -> new String(row.key, UTF_8) + "=" + new String(row.value, UTF_8))
            .collect(Collectors.joining(" "));
    }

    void assertError(final String words)
    {
        assertTrue(errors.contains(words), () -> "'" + words + "' in: " + errors);
    }

    ParsedFile assertNote(final String words)
    {
        assertTrue(notes.contains(words), () -> "'" + words + "' in: " + notes);

        return this;
    }
}
