package io.belay.cli.kv.bulk;

import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;

import io.belay.support.text.JsonLine;

/** Writes an export as JSON lines. The members of a row have the same names as in {@code belay kv scan --json}. */
final class JsonExportWriter extends ExportWriter
{
    /** Follows the name of a member whose text is hexadecimal. */
    static final String HEX_SUFFIX = "Hex";

    private final JsonLine line = new JsonLine();

    JsonExportWriter(final OutputStream out, final boolean isHexKeys, final boolean isHexValues)
    {
        super(out, isHexKeys, isHexValues);
    }

    @Override
    void writeHeader() throws IOException
    {
        writeMarker(ExportTrailer.BEGIN);
    }

    @Override
    void writeRow(final byte[] key, final byte[] value, final String expiry) throws IOException
    {
        addBytes(Row.KEY, key, isHexKeys);
        addBytes(Row.VALUE, value, isHexValues);
        if (null != expiry)
        {
            line.text(Row.EXPIRY, expiry);
        }

        writeLine(line.take());
    }

    private void addBytes(final String name, final byte[] bytes, final boolean isHex)
    {
        final String text = isHex ? null : CellEncoding.textOf(bytes);
        line.text(null == text ? name + HEX_SUFFIX : name, null == text ? HexFormat.of().formatHex(bytes) : text);
    }

    @Override
    void writeMarker(final String marker) throws IOException
    {
        line.text(ExportTrailer.FIELD, marker);
        writeLine(line.take());
    }
}
