package io.belay.cli.kv.bulk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

import io.belay.support.text.JsonText;

/** Reads rows from CSV. The cells of an export are decoded with {@link CellEncoding}, and those of other files are literal. */
final class CsvRowReader extends RowReader
{
    /** A field of the line under a header, as database shells and Markdown have it. */
    private static final Pattern UNDERLINE = Pattern.compile("[-=:+]{3,}|");

    private final CsvLayout layout;
    private final CsvRecords records;
    /** The preceding parts of a value that is split into several rows. */
    private final ByteArrayOutputStream parts = new ByteArrayOutputStream();
    /** Whether the file has tabs, for which no rule of quoting is agreed, and the user has not chosen one. */
    private final boolean isQuotingDetected;
    private boolean followsHeader;
    private String keyOfParts;
    private long emptyValueCount;
    private long firstEmptyValueLine;

    CsvRowReader(final InputText text, final ImportOptions options) throws IOException
    {
        super(text, options);
        layout = CsvLayout.detect(text, options);
        isExport = CsvLayout.NONE != layout.marker;
        notes.addAll(layout.notes);
        followsHeader = !layout.header.isEmpty();
        isQuotingDetected = '\t' == layout.delimiter && null == options.quotes && !isExport;
        final boolean hasQuoting = isQuotingDetected ? hasValidQuoting() : !"literal".equals(options.quotes);
        records = new CsvRecords(text, layout.delimiter, hasQuoting, options.keepsSpaces, layout.skippedLines);
    }

    /** Reads the whole file, because one rule must apply to all of its rows. */
    private boolean hasValidQuoting() throws IOException
    {
        final CsvRecords trial = new CsvRecords(text, layout.delimiter, true, true, 0);
        try
        {
            boolean hasMore = true;
            while (hasMore)
            {
                hasMore = null != trial.nextOrBlank();
            }

            return true;
        }
        catch (final BadInputException ex)
        {
            notes.add("all quotes are part of the data, because line " + trial.line() + " does not follow the quoting of CSV: " +
                "pass --quotes csv if it should");

            return false;
        }
    }

    @Override
    long line()
    {
        return records.line();
    }

    @Override
    Row read() throws IOException
    {
        for (List<String> fields = records.next(); null != fields; fields = records.next())
        {
            final List<String> cells = isExport ? records.unwrap(fields) : fields;
            if ((fields.size() > 1 || !InputText.isCodeFence(fields.get(0))) && !isPartOfHeader(cells))
            {
                final Row row = isExport ? exportedRow(cells) : literalRow(cells);
                if (null != row)
                {
                    return row;
                }
            }
        }

        if (null != keyOfParts)
        {
            throw incompleteValue();
        }

        if (emptyValueCount > 0)
        {
            notes.add("line " + firstEmptyValueLine + ": the value is blank, so the key gets an empty value. Rows with a blank " +
                "value: " + emptyValueCount);
        }

        if (!isExport && !records.endsWithLineBreak())
        {
            noteMissingLineBreak();
        }

        return null;
    }

    /** Recognises the line under a header, and the header of a file that was appended to another one. */
    private boolean isPartOfHeader(final List<String> fields)
    {
        final boolean isUnderline =
            followsHeader && !isExport && fields.stream().allMatch((field) -> UNDERLINE.matcher(field.strip()).matches());
        followsHeader = layout.isHeader(fields, false);
        if (isUnderline || followsHeader)
        {
            noteOnce("ignoring a row that " + (isUnderline ? "underlines" : "repeats") + " the header",
                isExport ? "" : ": to import it, pass --no-header, and skip the header with --skip-lines");
        }
        else if (layout.isHeader(fields, true))
        {
            throw new IllegalArgumentException("the row is a header with the columns in another order: import the files " +
                "separately, or pass --no-header and --skip-lines if it is data");
        }

        return isUnderline || followsHeader;
    }

    /** Checks for a quoted field whose lines would also be complete rows if the quotes were data. */
    private void checkForJoinedRows(final List<String> fields)
    {
        boolean hasLineBreak = false;
        for (int i = 0; i < fields.size(); i++)
        {
            hasLineBreak |= records.wasQuoted(i) && (fields.get(i).contains("\n") || fields.get(i).contains("\r"));
        }

        if (!hasLineBreak || null != options.quotes || !String.join(String.valueOf(layout.delimiter), fields).lines()
            .allMatch((line) -> line.isEmpty() || line.chars().filter((each) -> layout.delimiter == each).count() >=
            layout.width - 1))
        {
            return;
        }

        final String finding = "quotes join several lines that each look like a row: pass --quotes literal if the quotes are " +
            "part of the data, or --quotes csv if they enclose one field";
        if (isQuotingDetected)
        {
            throw new IllegalArgumentException(finding);
        }

        noteOnce(finding);
    }

    private Row literalRow(final List<String> fields)
    {
        checkForJoinedRows(fields);
        requireWidth(fields, layout.width);
        final String key = literalField(fields, layout.key);
        if ("Total".equals(key))
        {
            noteOnce("the key \"Total\" is imported like any other: remove the row if it is a sum");
        }

        final String value = literalField(fields, layout.value);
        if (value.isEmpty() && 0 == emptyValueCount++)
        {
            firstEmptyValueLine = line();
        }

        return newRow(bytesOf(key, options.isHexKeys), bytesOf(value, options.isHexValues), field(fields, layout.expiry),
            field(fields, layout.ttl));
    }

    private String literalField(final List<String> fields, final int column)
    {
        final String field = field(fields, column);
        if (records.wasTrimmed(column))
        {
            noteOnce("the spaces around a field are removed: pass --keep-spaces to keep them");
        }

        if (CellEncoding.hasMarker(field))
        {
            noteOnce("text: and hex: are part of the data, because the file lacks the column " + ExportTrailer.FIELD +
                " of an export");
        }

        if (isQuotingDetected && records.wasQuoted(column))
        {
            noteOnce("the quotes around a field are removed: pass --quotes literal to keep them");
        }

        if ('\t' == layout.delimiter && FieldWarnings.hasEscape(field))
        {
            noteOnce("backslashes are part of the data: pass --format scan if this is the output of 'belay kv scan'");
        }

        final String invisible = FieldWarnings.invisibleCharacter(field, column == layout.key);
        if (null != invisible)
        {
            noteOnce("an invisible character is part of the " + (column == layout.key ? "key" : "value"),
                ": remove " + invisible + " from " + BadInputException.excerpt(field) + " unless it is intended");
        }

        if (FieldWarnings.isDamagedBySpreadsheet(field))
        {
            noteOnce("a field looks like a number that a spreadsheet has rounded, or like one of its errors, and is imported " +
                "as it is");
        }

        return field;
    }

    /** Returns null for the end marker, and for a part of a value that is not the last. */
    private Row exportedRow(final List<String> fields)
    {
        requireWidth(fields, 1); // Excel may omit empty cells at the end of a row.
        final String key = field(fields, layout.key);
        final String marker = field(fields, layout.marker);
        if (null != keyOfParts && !keyOfParts.equals(key))
        {
            throw incompleteValue();
        }

        if (!marker.isEmpty() && !ExportTrailer.CONTINUED.equals(marker))
        {
            trailer.parse(marker);
            return null;
        }

        if (null == keyOfParts)
        {
            parts.reset();
        }

        keyOfParts = marker.isEmpty() ? null : key;
        final byte[] part = CellEncoding.decode(field(fields, layout.value));
        requireValueLength(parts.size() + part.length);
        parts.writeBytes(part);

        return null != keyOfParts ? null :
            newRow(CellEncoding.decode(key), parts.toByteArray(), field(fields, layout.expiry), field(fields, layout.ttl));
    }

    private IllegalArgumentException incompleteValue()
    {
        final String key = BadInputException.excerpt(keyOfParts);
        keyOfParts = null;

        return new IllegalArgumentException("the rest of the value of key " + key + " is missing: restore the order of its " +
            "rows, or remove them all");
    }

    private void requireWidth(final List<String> fields, final int widthMin)
    {
        int width = fields.size();
        while (width > layout.width && fields.get(width - 1).isBlank())
        {
            width--;
        }

        if (width < widthMin || width > layout.width)
        {
            throw new IllegalArgumentException("expected " + layout.width + " columns, but the row has " + width +
                (width < widthMin ? ": add the missing ones, and check that the file is complete" :
                ": put quotes around a field that contains " + JsonText.quote(String.valueOf(layout.delimiter))));
        }
    }

    private String field(final List<String> fields, final int column)
    {
        final String field = CsvLayout.NONE == column || column >= fields.size() ? "" : fields.get(column);
        text.requireDecoded(field);

        return field;
    }
}
