package io.belay.cli.kv.bulk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.belay.kv.wire.Keys;

/** Reads the rows of an import. Subclasses parse one format, and this class validates what all formats have in common. */
public abstract class RowReader
{
    static final String NO_ROWS = "the file has no rows: check that it is complete";
    /** No row that is longer than this fits into a frame. */
    static final int ROW_BYTES_MAX = 1 << 20;

    final InputText text;
    final ImportOptions options;
    final ExportTrailer trailer = new ExportTrailer();
    /** Remarks on how the file was read. */
    final List<String> notes = new ArrayList<>();
    /** Whether {@code belay kv export} has written the file. */
    boolean isExport;
    private final List<String> notedKinds = new ArrayList<>();

    RowReader(final InputText text, final ImportOptions options)
    {
        this.text = text;
        this.options = options;
    }

    /** Detects the encoding, format and layout, and returns a reader that is positioned before the first row. */
    public static RowReader open(final ImportSource source, final ImportOptions options) throws IOException
    {
        final InputText text = new InputText(source, options.encoding, options.skippedLines);
        if (options.isScan)
        {
            return new ScanRowReader(text, options);
        }

        final boolean isJson = null == options.format ? text.head().stripLeading().matches("(?s)(\\[\\s*)?\\{.*") :
            FileFormat.JSON == options.format;

        return isJson ? new JsonRowReader(text, options) : new CsvRowReader(text, options);
    }

    /** Returns the next row, or null at the end. After a {@link BadInputException}, reading continues after the bad row. */
    public final Row next() throws IOException
    {
        try
        {
            return read();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new BadInputException(line(), ex.getMessage());
        }
    }

    /** Like {@link #next}, but may throw {@link IllegalArgumentException} for a bad row. */
    abstract Row read() throws IOException;

    /** Returns the line on which the last record begins. */
    abstract long line();

    /** Adds a note about the current line, unless an earlier line has caused the same one. */
    final void noteOnce(final String note)
    {
        noteOnce(note, "");
    }

    /** @param detail follows the note, and does not count in the comparison with earlier ones. */
    final void noteOnce(final String note, final String detail)
    {
        if (!notedKinds.contains(note))
        {
            notedKinds.add(note);
            notes.add("line " + line() + ", and possibly later ones: " + note + detail);
        }
    }

    final void noteMissingLineBreak()
    {
        notes.add("the last line has no line break: if the file was cut off, its last value is incomplete");
    }

    static byte[] bytesOf(final String field, final boolean isHex)
    {
        return isHex ? CellEncoding.parseHex(field.startsWith("0x") ? field.substring(2) : field) : CellEncoding.bytesOf(field);
    }

    final Row newRow(final byte[] key, final byte[] value, final String expiryText, final String ttlText)
    {
        final int keyLength = options.prefix.length + key.length;
        if (0 == key.length || keyLength > Keys.LENGTH_MAX)
        {
            throw new IllegalArgumentException(0 == key.length ? "the key is empty: fill it in, or remove the row" :
                "the key has " + keyLength + " bytes, but the limit is " + Keys.LENGTH_MAX + ": shorten it");
        }

        requireValueLength(value.length);
        final long expiry = Lifetimes.parseExpiry(expiryText);
        final long ttlMs = Lifetimes.parseTtlMs(ttlText, options.ttlUnit);
        if (0 != expiry && 0 != ttlMs)
        {
            throw new IllegalArgumentException("the row has both an expiry and a TTL: remove one of them");
        }

        if (isExport)
        {
            trailer.add(key, value, expiry);
        }

        final byte[] prefixedKey = Arrays.copyOf(options.prefix, keyLength);
        System.arraycopy(key, 0, prefixedKey, options.prefix.length, key.length);

        return new Row(line(), prefixedKey, value, expiry, ttlMs);
    }

    static void requireValueLength(final int length)
    {
        if (length > ROW_BYTES_MAX)
        {
            throw new IllegalArgumentException("the value is longer than 1 MiB: split it into several keys");
        }
    }
}
