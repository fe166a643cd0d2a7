package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.journal.OutputFile;
import io.belay.kv.BelayStore;

/**
 * The line up to which an import is durable, and the file from which it can be resumed. The file may lag behind the store, but is
 * never ahead of it. It also identifies the input, the options, and a key that was written, so that a resumed import cannot skip
 * rows of a different file or in a different store.
 */
public final class ImportProgress
{
    private static final long SAVE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int FILE_BYTES_MAX = 4096;
    private static final Pattern CONTENT = Pattern.compile(
        """
        belay kv import
        file=([0-9a-f]{16})
        rows=([0-9a-f]{16})
        line=([0-9]{1,18})
        key=((?:[0-9a-f]{2}){0,500}+)
        timestamp=([0-9a-f]{16})
        """);

    private final ImportCheck check;
    private final Consumer<String> warnings;
    /** Null if the import cannot be resumed. */
    private Path file;
    private long line;
    /** A permanent key that the import has written, or an empty array, and the timestamp of that write. */
    private byte[] key = {};
    private long timestamp;
    private long nextSaveNs = System.nanoTime();

    /** @param file the progress file, or null for none. */
    public ImportProgress(final Path file, final ImportCheck check, final Consumer<String> warnings)
    {
        this.file = file;
        this.check = check;
        this.warnings = warnings;
    }

    /** Prepares to import all rows. Makes sure that the progress file will not replace an unrelated file. */
    public void startOver() throws IOException
    {
        if (null != file && Files.exists(file))
        {
            read();
            warnings.accept("starting from the first row, although " + file + " records an unfinished import: --resume would " +
                "continue that");
        }
    }

    /** Prepares to continue the import that the progress file describes. */
    public void resume(final BelayStore store) throws IOException
    {
        if (!Files.exists(file))
        {
            throw cannotResume(file + " does not exist, so the import has finished or had not begun to write");
        }

        final Matcher saved = read();
        if (HexFormat.fromHexDigitsToLong(saved.group(1)) != check.fileFingerprint())
        {
            throw cannotResume("the file has changed since the import began");
        }

        if (HexFormat.fromHexDigitsToLong(saved.group(2)) != check.rowsFingerprint())
        {
            throw cannotResume("the import began with other options, such as --prefix");
        }

        line = Long.parseLong(saved.group(3));
        key = HexFormat.of().parseHex(saved.group(4));
        timestamp = HexFormat.fromHexDigitsToLong(saved.group(5));
        if (key.length > 0 && store.currentForFirstRead().newestTimestamp(key) < timestamp)
        {
            throw cannotResume("the store lacks rows that the import has written, so it is another one or has been restored");
        }
    }

    private static IOException cannotResume(final String reason)
    {
        return new IOException("cannot resume: " + reason + ". Omit --resume to import all rows");
    }

    private Matcher read() throws IOException
    {
        try (InputStream in = Files.newInputStream(file))
        {
            final Matcher matcher = CONTENT.matcher(new String(in.readNBytes(FILE_BYTES_MAX), ISO_8859_1));
            if (!matcher.matches())
            {
                throw new IOException(file + " is not the progress file of an import: name another one with --progress-file");
            }

            return matcher;
        }
    }

    /** Returns whether the row can be skipped. The last durable line is written again, because it may have further rows. */
    public boolean isDurable(final Row row)
    {
        return row.line < line;
    }

    /** Returns the line of the last row that is durable together with all before it, or 0. */
    public long line()
    {
        return line;
    }

    public boolean isResumable()
    {
        return null != file;
    }

    /** Records that a row and all before it are durable, and saves that about once a second. */
    public void advance(final Row row, final long commitTimestamp)
    {
        line = row.line;
        if (row.isPermanent())
        {
            key = row.key;
            timestamp = commitTimestamp;
        }

        if (System.nanoTime() - nextSaveNs >= 0)
        {
            save();
        }
    }

    /** A progress file that cannot be written does not stop the import. */
    public void save()
    {
        if (null == file)
        {
            return;
        }

        final HexFormat hex = HexFormat.of();
        final String content = "belay kv import\nfile=" + hex.toHexDigits(check.fileFingerprint()) + "\nrows=" +
            hex.toHexDigits(check.rowsFingerprint()) + "\nline=" + line + "\nkey=" + hex.formatHex(key) + "\ntimestamp=" +
            hex.toHexDigits(timestamp) + "\n";
        try
        {
            OutputFile.of(file).write((out) -> out.write(content.getBytes(ISO_8859_1)), "import");
            nextSaveNs = System.nanoTime() + SAVE_INTERVAL_NS;
        }
        catch (final IOException ex)
        {
            warnings.accept(ex.getMessage() + ". The import continues, but cannot be resumed without another --progress-file");
            file = null;
        }
    }

    /** Removes the progress file of an import that is complete. */
    public void finish() throws IOException
    {
        if (null != file)
        {
            Files.deleteIfExists(file);
        }
    }
}
