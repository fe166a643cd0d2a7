package io.belay.cli.kv.bulk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

import io.belay.support.text.JsonText;

/** Reads rows from CSV. The cells of an export are decoded with {@link CellEncoding}, and those of other files are literal. */
final class CsvRowReader extends RowReader
{
    private static final Pattern SPREADSHEET_DAMAGE =
        Pattern.compile("-?[0-9](?:[.,][0-9]+)?E\\+[0-9]{2}|#(?:DIV/0!|N/A|NAME\\?|NUM!|REF!|VALUE!)");

    private final CsvLayout layout;
    private final CsvRecords records;
    /** The preceding parts of a value that is split into several rows. */
    private final ByteArrayOutputStream parts = new ByteArrayOutputStream();
    private String keyOfParts;
    private long emptyValueCount;
    private long firstEmptyValueLine;

    CsvRowReader(final InputText text, final ImportOptions options) throws IOException
    {
        super(text, options);
        layout = CsvLayout.detect(text, options);
        records = new CsvRecords(text, layout.delimiter, options.keepsSpaces, layout.skippedLines);
        isExport = CsvLayout.NONE != layout.marker;
        notes.addAll(layout.notes);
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
            if (fields.size() > 1 || !InputText.isCodeFence(fields.get(0)))
            {
                final Row row = isExport ? exportedRow(records.unwrap(fields)) : literalRow(fields);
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
            notes.add("the last line has no line break: if the file was cut off, its last value is incomplete");
        }

        return null;
    }

    private Row literalRow(final List<String> fields)
    {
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

        if ((field.startsWith("#") || field.contains("E+")) && SPREADSHEET_DAMAGE.matcher(field).matches())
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
