package io.belay.cli.kv.bulk;

import java.io.IOException;
import java.util.List;

/** Reads the text output of {@code belay kv scan}: on each line a key, a tab and a value, with backslash escapes. */
final class ScanRowReader extends RowReader
{
    private final CsvRecords records;

    ScanRowReader(final InputText text, final ImportOptions options) throws IOException
    {
        super(text, options);
        records = new CsvRecords(text, '\t', false, true, 0);
    }

    @Override
    long line()
    {
        return records.line();
    }

    @Override
    Row read() throws IOException
    {
        for (List<String> fields = records.nextOrBlank(); null != fields; fields = records.nextOrBlank())
        {
            if (fields.size() > 1 || !fields.get(0).isEmpty())
            {
                return row(fields);
            }
        }

        if (!records.endsWithLineBreak())
        {
            noteMissingLineBreak();
        }

        return null;
    }

    private Row row(final List<String> fields)
    {
        if (2 != fields.size())
        {
            throw new IllegalArgumentException("expected a key, a tab and a value, but the row has " + (fields.size() - 1) +
                " tabs: import the unchanged output of 'belay kv scan' without --keys-only, or choose another --format");
        }

        fields.forEach(text::requireDecoded);
        if (1 == line() && text.hasByteOrderMark())
        {
            noteOnce("the byte order mark U+FEFF is removed: write it as \\ufeff if it is part of the key");
        }

        return newRow(bytes(fields.get(0), options.isHexKeys), bytes(fields.get(1), options.isHexValues), "", "");
    }

    private byte[] bytes(final String field, final boolean isHex)
    {
        return isHex ? bytesOf(field, true) : options.unescape.apply(field);
    }
}
