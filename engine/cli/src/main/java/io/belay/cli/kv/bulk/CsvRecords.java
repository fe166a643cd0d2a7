package io.belay.cli.kv.bulk;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

import de.siegmar.fastcsv.reader.CsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.RecordType;
import org.agrona.collections.IntArrayList;

/** Splits CSV text into records, with bounded memory. */
final class CsvRecords
{
    /** The parser accepts an open quote at the end of its input. It is therefore given this extra line, which must come back. */
    private static final String LAST_LINE = "\uDBFF";
    /** The parser needs a quote character. Half a surrogate pair begins no field. */
    private static final char NO_QUOTE = '\uDC01';
    /** As many columns as a spreadsheet has. */
    private static final int FIELDS_MAX = 16_384;

    private final char delimiter;
    private final boolean hasQuoting;
    private final boolean keepsSpaces;
    private final long linesBefore;
    private final long skippedLines;
    private final TerminatedReader input;
    private final FieldCollector collector = new FieldCollector();
    private final Iterator<List<String>> records;
    private boolean isEnded;

    /**
     * @param hasQuoting   false if quotes are ordinary characters.
     * @param skippedLines the last line of the file on which a record that is not data begins, such as a header.
     */
    CsvRecords(final InputText text, final char delimiter, final boolean hasQuoting, final boolean keepsSpaces,
        final long skippedLines) throws IOException
    {
        this(text.newReader(), text.skippedLines, delimiter, hasQuoting, keepsSpaces, skippedLines);
    }

    private CsvRecords(final Reader reader, final long linesBefore, final char delimiter, final boolean hasQuoting,
        final boolean keepsSpaces, final long skippedLines)
    {
        this.hasQuoting = hasQuoting;
        this.linesBefore = linesBefore;
        this.delimiter = delimiter;
        this.keepsSpaces = keepsSpaces;
        this.skippedLines = skippedLines;
        input = new TerminatedReader(reader);
        records = CsvReader.builder().fieldSeparator(delimiter).quoteCharacter(hasQuoting ? '"' : NO_QUOTE)
            .trimWhitespacesAroundQuotes(true).extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .maxBufferSize(InputText.ROW_LENGTH_MAX).build(collector, input).iterator();
    }

    /**
     * Returns the fields of the next record, or null at the end.
     *
     * @throws BadInputException if the text is not CSV. There are no further records then.
     */
    List<String> next() throws IOException
    {
        List<String> fields = nextOrBlank();
        while (null != fields && isBlank(fields))
        {
            fields = nextOrBlank();
        }

        return fields;
    }

    /** Like {@link #next}, but also returns blank records. */
    List<String> nextOrBlank() throws IOException
    {
        while (!isEnded)
        {
            final List<String> fields = parse();
            final String last = fields.get(fields.size() - 1);
            if (last.endsWith(LAST_LINE))
            {
                isEnded = true;
                if (!LAST_LINE.equals(last))
                {
                    throw new BadInputException(line(), "a quote is not closed before the end of the file: check that the file " +
                        "is complete, and write a quote inside quotes as \"\"");
                }
            }
            else if (line() > skippedLines)
            {
                return fields;
            }
        }

        return null;
    }

    private List<String> parse() throws IOException
    {
        try
        {
            return records.next();
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
        catch (final CsvParseException ex)
        {
            isEnded = true;
            throw new BadInputException(line(), "the row has text after a closing quote, a quote that is not closed, or is too " +
                "long: put the whole field in quotes, and write a quote inside it as \"\". The lines after it were not checked");
        }
    }

    private static boolean isBlank(final List<String> fields)
    {
        for (final String field : fields)
        {
            if (!field.isBlank())
            {
                return false;
            }
        }

        return true;
    }

    /**
     * Splits a record again that has only one field. A spreadsheet that expects another delimiter reads each line into one cell,
     * and may put quotes around it when it saves the file.
     */
    List<String> unwrap(final List<String> fields) throws IOException
    {
        try
        {
            return 1 != fields.size() ? fields : Objects.requireNonNullElse(
                new CsvRecords(new StringReader(fields.get(0)), 0, delimiter, hasQuoting, keepsSpaces, 0).next(), fields);
        }
        catch (final BadInputException ex)
        {
            return fields;
        }
    }

    /** Returns the line on which the last record begins. */
    long line()
    {
        return collector.line;
    }

    /** Returns whether spaces were removed from the field at an index of the last record. */
    boolean wasTrimmed(final int index)
    {
        return collector.trimmed.containsInt(index);
    }

    /** Returns whether quotes were removed from the field at an index of the last record. */
    boolean wasQuoted(final int index)
    {
        return collector.quoted.containsInt(index);
    }

    /** Returns whether the text ends with a line break. Valid at the end. */
    boolean endsWithLineBreak()
    {
        return '\n' == input.last || '\r' == input.last;
    }

    private final class FieldCollector extends CsvCallbackHandler<List<String>>
    {
        private final IntArrayList trimmed = new IntArrayList();
        private final IntArrayList quoted = new IntArrayList();
        private List<String> fields = List.of();
        private long line;
        private int length;

        @Override
        protected void beginRecord(final long startingLine)
        {
            line = linesBefore + startingLine;
            fields = new ArrayList<>();
            length = 0;
            trimmed.clear();
            quoted.clear();
        }

        @Override
        protected void addField(final char[] chars, final int offset, final int count, final boolean isQuoted)
        {
            length += count;
            if (length > InputText.ROW_LENGTH_MAX || fields.size() == FIELDS_MAX)
            {
                throw new CsvParseException("the record is too long");
            }

            final boolean isTrimmed = !isQuoted && !keepsSpaces;
            int from = offset;
            int to = offset + count;
            while (isTrimmed && from < to && ' ' == chars[from])
            {
                from++;
            }

            while (isTrimmed && from < to && ' ' == chars[to - 1])
            {
                to--;
            }

            if (to - from < count)
            {
                trimmed.addInt(fields.size());
            }

            if (isQuoted)
            {
                quoted.addInt(fields.size());
            }

            fields.add(new String(chars, from, to - from));
        }

        @Override
        protected void setComment(final char[] chars, final int offset, final int count)
        {
            throw new IllegalStateException("comments are not enabled");
        }

        @Override
        protected void setEmpty()
        {
            fields.add("");
        }

        @Override
        protected RecordType getRecordType()
        {
            return RecordType.DATA;
        }

        @Override
        protected int getFieldCount()
        {
            return fields.size();
        }

        @Override
        protected List<String> buildRecord()
        {
            return fields;
        }
    }

    /** Appends {@link #LAST_LINE} to a text. */
    private static final class TerminatedReader extends Reader
    {
        private final Reader text;
        private final Reader end = new StringReader("\n" + LAST_LINE);
        private boolean isAtEnd;
        private char last = '\n';

        TerminatedReader(final Reader text)
        {
            this.text = text;
        }

        @Override
        public int read(final char[] chars, final int offset, final int lengthMax) throws IOException
        {
            final int count = isAtEnd ? -1 : text.read(chars, offset, lengthMax);
            isAtEnd = count < 0;
            last = count > 0 ? chars[offset + count - 1] : last;

            return isAtEnd ? end.read(chars, offset, lengthMax) : count;
        }

        @Override
        public void close() throws IOException
        {
            text.close();
        }
    }
}
