package io.belay.cli.kv.bulk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.belay.support.text.JsonText;

/**
 * The delimiter, header and columns of a CSV file. They are detected from its first records, and never guessed if they are
 * ambiguous. Columns are indexes from 0, or {@link #NONE}.
 */
final class CsvLayout
{
    static final int NONE = -1;

    private static final String DELIMITERS = ",;\t|";
    private static final int SAMPLE_SIZE = 20;
    /** A first line that tells Excel the delimiter. */
    private static final Pattern DELIMITER_LINE = Pattern.compile("sep=([^\"\r\n\\x{10000}-\\x{10FFFF}])[\r\n]");
    private static final Pattern COLUMN_NUMBER = Pattern.compile("[1-9][0-9]{0,4}");

    final char delimiter;
    /** The names of the columns, or an empty list. */
    final List<String> header;
    /** The number of lines before the first row of data, including the header. */
    final long skippedLines;
    final int key;
    final int value;
    final int expiry;
    final int ttl;
    /** The column of an export's markers. */
    final int marker;
    /** The number of fields in a row. */
    final int width;
    final List<String> notes = new ArrayList<>();

    /** @param header the names of the columns, or an empty list. */
    private CsvLayout(
        final ImportOptions options, final char delimiter, final long skippedLines, final List<String> header,
        final int fieldCount)
    {
        this.delimiter = delimiter;
        this.header = header;
        this.skippedLines = skippedLines;
        final boolean hasBothNames = hasKeyAndValue(header, options);
        key = column(header, options.keyColumn, hasBothNames ? Row.KEY : "1", fieldCount);
        value = column(header, options.valueColumn, hasBothNames ? Row.VALUE : "2", fieldCount);
        expiry = optionalColumn(header, options.expiryColumn, Row.EXPIRY, fieldCount);
        ttl = optionalColumn(header, options.ttlColumn, Row.TTL, fieldCount);
        marker = optionalColumn(header, null, ExportTrailer.FIELD, fieldCount);

        final List<Integer> used = List.of(key, value, expiry, ttl, marker);
        final List<String> ignored = new ArrayList<>();
        int count = header.isEmpty() ? fieldCount : Collections.max(used) + 1;
        for (int i = 0; i < header.size(); i++)
        {
            if (!used.contains(i) && !header.get(i).isBlank())
            {
                ignored.add(BadInputException.excerpt(header.get(i)));
                count = Math.max(count, i + 1);
            }
        }

        width = count;
        if (!ignored.isEmpty())
        {
            notes.add("ignoring the columns " + String.join(", ", ignored));
        }
    }

    static CsvLayout detect(final InputText text, final ImportOptions options) throws IOException
    {
        final Matcher delimiterLine = DELIMITER_LINE.matcher(text.head());
        final boolean hasDelimiterLine = delimiterLine.lookingAt();
        final long skippedLines = text.skippedLines + (hasDelimiterLine ? 1 : 0);
        final String delimiters =
            null != options.delimiter ? options.delimiter.toString() : hasDelimiterLine ? delimiterLine.group(1) : DELIMITERS;
        final List<Sample> samples = new ArrayList<>();
        for (int i = 0; i < delimiters.length(); i++)
        {
            final Sample sample = Sample.of(text, delimiters.charAt(i), options, skippedLines);
            final CsvLayout layout = options.hasNoHeader ? null : withNamedColumns(sample, options);
            if (null != layout)
            {
                return layout;
            }

            samples.add(sample);
        }

        final Sample sample = choose(samples, skippedLines);
        final List<String> first = sample.records.get(0);
        if (!options.hasHeader && !options.hasNoHeader)
        {
            throw new BadInputException(sample.lines.get(0), "no header with the key and value columns was found, and the file " +
                "begins with " + BadInputException.excerpt(String.join(String.valueOf(sample.delimiter), first)) + ": name the " +
                "columns with --key-column and --value-column, or pass --header or --no-header to use columns by number" +
                ('\t' == sample.delimiter ? ". For the output of 'belay kv scan', pass --format scan" : ""));
        }

        return options.hasHeader ? new CsvLayout(options, sample.delimiter, sample.lines.get(0), first, first.size()) :
            new CsvLayout(options, sample.delimiter, skippedLines, List.of(), first.size());
    }

    /** Returns whether a record has the names of the header, in this or in any order. Joined files have such records. */
    boolean isHeader(final List<String> fields, final boolean isInAnyOrder)
    {
        boolean isHeader = !header.isEmpty() && fields.size() >= width;
        for (int i = 0; isHeader && i < width; i++)
        {
            // After a byte order mark, the parser takes quotes as data.
            final String name = fields.get(i).startsWith(InputText.BYTE_ORDER_MARK) ?
                fields.get(i).substring(1).replace("\"", "").strip() : fields.get(i).strip();
            isHeader = false;
            for (int j = isInAnyOrder ? 0 : i; j < (isInAnyOrder ? width : i + 1); j++)
            {
                isHeader |= header.get(j).strip().equalsIgnoreCase(name);
            }
        }

        return isHeader && !fields.get(key).equals(fields.get(value));
    }

    /** Looks for a header that names the key and value columns. Titles may precede it. Returns null if there is none. */
    private static CsvLayout withNamedColumns(final Sample sample, final ImportOptions options)
    {
        final boolean hasNames = !isNumber(options.keyColumn) || !isNumber(options.valueColumn);
        for (int i = 0; hasNames && i < sample.records.size(); i++)
        {
            final List<String> header = sample.records.get(i);
            if (hasKeyAndValue(header, options))
            {
                final CsvLayout layout = new CsvLayout(options, sample.delimiter, sample.lines.get(i), header, header.size());
                if (i > 0)
                {
                    layout.notes.add("ignoring the lines above the header on line " + sample.lines.get(i));
                }

                return layout;
            }
        }

        return null;
    }

    /** Chooses the only delimiter that splits the first record, or else the only one that splits all records alike. */
    private static Sample choose(final List<Sample> samples, final long skippedLines)
    {
        final List<Sample> splitting =
            samples.stream().filter((sample) -> !sample.records.isEmpty() && sample.records.get(0).size() > 1).toList();
        if (splitting.isEmpty())
        {
            final Sample sample = samples.get(0);
            throw !sample.records.isEmpty() ? new BadInputException(sample.lines.get(0), "the row has only one column: name " +
                "the separator with --delimiter, or skip titles with --skip-lines") :
                null != sample.error ? sample.error : new BadInputException(RowReader.NO_ROWS);
        }

        final List<Sample> regular = splitting.stream().filter(Sample::isRegular).toList();
        if (splitting.size() > 1 && 1 != regular.size())
        {
            throw new BadInputException(skippedLines + 1, "the columns may be separated by " + splitting.stream()
                .map((sample) -> JsonText.quote(String.valueOf(sample.delimiter))).collect(Collectors.joining(" or ")) +
                ": choose with --delimiter");
        }

        return (1 == splitting.size() ? splitting : regular).get(0);
    }

    private static boolean isNumber(final String column)
    {
        return null != column && COLUMN_NUMBER.matcher(column).matches();
    }

    private static boolean hasKeyAndValue(final List<String> header, final ImportOptions options)
    {
        return hasColumn(header, options.keyColumn, Row.KEY) && hasColumn(header, options.valueColumn, Row.VALUE);
    }

    private static boolean hasColumn(final List<String> header, final String option, final String defaultName)
    {
        return isNumber(option) ? Integer.parseInt(option) <= header.size() :
            !indexesOf(header, Objects.requireNonNullElse(option, defaultName)).isEmpty();
    }

    private static List<Integer> indexesOf(final List<String> header, final String name)
    {
        return IntStream.range(0, header.size()).filter((i) -> header.get(i).strip().equalsIgnoreCase(name.strip())).boxed()
            .toList();
    }

    private int optionalColumn(final List<String> header, final String option, final String defaultName, final int fieldCount)
    {
        if (null != option)
        {
            return column(header, option, defaultName, fieldCount);
        }

        final int index = hasColumn(header, null, defaultName) ? column(header, null, defaultName, fieldCount) : NONE;

        return index == key || index == value ? NONE : index;
    }

    private static int column(final List<String> header, final String option, final String fallback, final int fieldCount)
    {
        final String column = Objects.requireNonNullElse(option, fallback);
        final List<Integer> indexes = isNumber(column) ? List.of(Integer.parseInt(column) - 1) : indexesOf(header, column);
        if (1 != indexes.size() || indexes.get(0) >= fieldCount)
        {
            throw new BadInputException("the file has " + (indexes.size() > 1 ? "more than one" : "no") + " column " +
                BadInputException.excerpt(column) + ": give the number of a column, from 1 to " + fieldCount +
                (header.isEmpty() ? "" : ", or a unique name from " + BadInputException.excerpt(String.join(",", header))));
        }

        return indexes.get(0);
    }

    /** The first records of a file, as one delimiter splits them. Long fields are shortened. */
    private static final class Sample
    {
        private static final int FIELD_LENGTH_MAX = 200;

        private final char delimiter;
        private final List<List<String>> records = new ArrayList<>();
        private final List<Long> lines = new ArrayList<>();
        private BadInputException error;

        /** Takes quotes as data if they are not valid between tabs. In a file with another delimiter, that finds no columns. */
        static Sample of(final InputText text, final char delimiter, final ImportOptions options, final long skippedLines)
            throws IOException
        {
            final Sample sample = new Sample(text, delimiter, !"literal".equals(options.quotes), skippedLines);
            final boolean mayBeLiteral = '\t' == delimiter && null == options.quotes && null != sample.error &&
                !text.head().matches("(?s)\"[^\"]*\"[,;|].*");

            return mayBeLiteral ? new Sample(text, delimiter, false, skippedLines) : sample;
        }

        Sample(final InputText text, final char delimiter, final boolean hasQuoting, final long skippedLines) throws IOException
        {
            this.delimiter = delimiter;
            final CsvRecords reader = new CsvRecords(text, delimiter, hasQuoting, false, skippedLines);
            try
            {
                for (List<String> fields = reader.next(); null != fields && records.size() < SAMPLE_SIZE; fields = reader.next())
                {
                    if (!InputText.isCodeFence(fields.get(0)))
                    {
                        records.add((fields.get(0).endsWith(ExportTrailer.FIELD) ? reader.unwrap(fields) : fields).stream()
                            .map((field) -> field.substring(0, Math.min(field.length(), FIELD_LENGTH_MAX))).toList());
                        lines.add(reader.line());
                    }
                }
            }
            catch (final BadInputException ex)
            {
                error = ex;
            }
        }

        boolean isRegular()
        {
            return null == error && records.stream().allMatch((fields) -> fields.size() == records.get(0).size());
        }
    }
}
