package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;

import io.belay.clock.Hlc;

/** Writes an export: a header, the keys, and an {@link ExportTrailer}. */
public abstract class ExportWriter
{
    final boolean isHexKeys;
    final boolean isHexValues;
    private final Writer out;
    private final ExportTrailer trailer = new ExportTrailer();

    ExportWriter(final OutputStream out, final boolean isHexKeys, final boolean isHexValues)
    {
        this.out = new BufferedWriter(new OutputStreamWriter(out, UTF_8));
        this.isHexKeys = isHexKeys;
        this.isHexValues = isHexValues;
    }

    /** Writes the header, and returns the writer for the keys. */
    public static ExportWriter begin(
        final FileFormat format, final OutputStream out, final boolean isHexKeys, final boolean isHexValues) throws IOException
    {
        final ExportWriter writer = FileFormat.CSV == format ?
            new CsvExportWriter(out, isHexKeys, isHexValues) : new JsonExportWriter(out, isHexKeys, isHexValues);
        writer.writeHeader();

        return writer;
    }

    /** Writes one key. An expiry of 0 means that it has none. */
    public final void write(final byte[] key, final byte[] value, final long expiry) throws IOException
    {
        trailer.add(key, value, expiry);
        writeRow(key, value, 0 == expiry ? null : Hlc.toString(expiry));
    }

    /** Returns the number of keys written. */
    public final long count()
    {
        return trailer.count();
    }

    /** Marks the export as complete, and flushes it. */
    public final void end(final long timestamp) throws IOException
    {
        writeMarker(trailer.format(timestamp));
        out.flush();
    }

    final void writeLine(final String line) throws IOException
    {
        out.write(line);
        out.write('\n');
    }

    abstract void writeHeader() throws IOException;

    abstract void writeRow(byte[] key, byte[] value, String expiry) throws IOException;

    abstract void writeMarker(String marker) throws IOException;
}
