package io.belay.cli.kv.bulk;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;

import io.belay.cli.journal.print.CsvRows;

/** Writes an export as CSV. A value that is too long for a spreadsheet's cell is split into several rows. */
final class CsvExportWriter extends ExportWriter
{
    private static final int UTF_8_CONTINUATION_BYTES_MAX = 3;

    private final CsvRows rows = new CsvRows();

    CsvExportWriter(final OutputStream out, final boolean isHexKeys, final boolean isHexValues)
    {
        super(out, isHexKeys, isHexValues);
    }

    /** Without the byte order mark, Excel would read the file in the code page of the system. */
    @Override
    void writeHeader() throws IOException
    {
        writeLine(InputText.BYTE_ORDER_MARK + rows.header(List.of(Row.KEY, Row.VALUE, Row.EXPIRY, ExportTrailer.FIELD)));
    }

    @Override
    void writeRow(final byte[] key, final byte[] value, final String expiry) throws IOException
    {
        final String keyCell = CellEncoding.encode(key, isHexKeys);
        int from = 0;
        do
        {
            final int to = endOfPart(value, from);
            final String valueCell = from == to ? null : CellEncoding.encode(Arrays.copyOfRange(value, from, to), isHexValues);
            writeCells(keyCell, valueCell, expiry, to < value.length ? ExportTrailer.CONTINUED : null);
            from = to;
        }
        while (from < value.length);
    }

    /** Ends a part between two characters, so that text stays readable. */
    private static int endOfPart(final byte[] value, final int from)
    {
        int to = Math.min(value.length, from + CellEncoding.BYTES_MAX);
        for (int i = 0; i < UTF_8_CONTINUATION_BYTES_MAX && to < value.length && 0x80 == (value[to] & 0xC0); i++)
        {
            to--;
        }

        return to;
    }

    @Override
    void writeMarker(final String marker) throws IOException
    {
        writeCells(null, null, null, marker);
    }

    private void writeCells(final String key, final String value, final String expiry, final String marker) throws IOException
    {
        rows.text(Row.KEY, key);
        rows.text(Row.VALUE, value);
        rows.text(Row.EXPIRY, expiry);
        rows.text(ExportTrailer.FIELD, marker);
        writeLine(rows.take());
    }
}
