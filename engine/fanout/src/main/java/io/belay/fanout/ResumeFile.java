package io.belay.fanout;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.journal.OutputFile;
import io.belay.support.api.Internal;
import io.belay.support.lock.LivenessLocks;
import io.belay.support.thread.Interrupts;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

/**
 * Stores a reader's positions for its next run. The file has one line per market, with the epoch, position, txid, name and
 * timestamp. It is replaced atomically, so a reader that is killed leaves either the old or the new content. A lock file next to
 * it admits one reader at a time. Not thread-safe.
 */
@Internal
public final class ResumeFile implements AutoCloseable
{
    private static final String FIRST_LINE = "belay read 2";
    /** The header of format 1, whose lines have no timestamp. */
    private static final String FIRST_LINE_V1 = "belay read 1";
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final String LINE_FORMAT = "EPOCH POSITION TXID MARKET";
    private static final String WRITER = "reader";
    private static final LivenessLocks LOCKS = new LivenessLocks();

    private final OutputFile file;
    private final LivenessLocks.LockedFile lock;
    /** The positions of all markets ever read with this file, including those that are not being read now. */
    private final Map<String, ReadPosition> positions;
    /** Whether an earlier reader has stored its positions at a time when it had no markets. */
    final boolean wasStoredEmpty;

    private ResumeFile(final OutputFile file, final LivenessLocks.LockedFile lock, final Map<String, ReadPosition> positions)
    {
        this.file = file;
        this.lock = lock;
        this.positions = positions;
        wasStoredEmpty = positions.isEmpty() && file.file().toFile().length() > FIRST_LINE.length();
    }

    /**
     * Locks and reads a positions file.
     *
     * @param path the file, which need not exist yet.
     * @return the open file, which the caller must close.
     * @throws ReaderException if another reader is using the file, it is not a positions file, or it cannot be written.
     */
    public static ResumeFile open(final Path path)
    {
        final OutputFile file;
        final LivenessLocks.LockedFile lock;
        try
        {
            file = OutputFile.of(path);
            if (!file.isRegularFile())
            {
                throw error(path, "is a device or a pipe, which cannot store positions: specify a regular file", null);
            }

            read(file.file()); // Validate first, so that no lock file is left next to an unrelated file.
            lock = LOCKS.tryLock(file.file().resolveSibling(file.file().getFileName() + ".lock"));
        }
        catch (final IOException ex)
        {
            throw error(path, "cannot be written: " + ex + ". Specify a file in a directory that this user may write to", ex);
        }

        if (null == lock)
        {
            throw error(path, "is in use by another reader: each needs a file of its own", null);
        }

        try
        {
            // Read again, since the previous reader may have written meanwhile.
            return new ResumeFile(file, lock, read(file.file()));
        }
        catch (final ReaderException ex)
        {
            lock.close();
            throw ex;
        }
    }

    private static ReaderException error(final Path path, final String why, final Exception cause)
    {
        return new ReaderException(ReaderException.Code.NO_POSITIONS, "the positions file " + path + " " + why, cause);
    }

    /**
     * Returns the last handled frame of each market, by name; empty if the file did not exist.
     */
    public Map<String, ReadPosition> load()
    {
        return new TreeMap<>(positions);
    }

    /** Makes a reader continue where the one that wrote this file has stopped. */
    public BelayReader.Context resume(final BelayReader.Context context)
    {
        context.isContinued = wasStoredEmpty;

        return context.positions(positions);
    }

    /** Like {@link #store(Map)} with a reader's positions, but also removes the markets that it knows to be deleted. */
    public void storePositionsOf(final BelayReader reader)
    {
        store(reader.positions(), reader.changes);
    }

    void store(final Map<String, ReadPosition> next, final MarketChanges changes)
    {
        positions.keySet().removeIf(changes::isDeleted);
        store(next);
    }

    /** Parses the file. People edit it by hand, so extra white space, empty lines and a byte order mark are tolerated. */
    private static Map<String, ReadPosition> read(final Path path)
    {
        final List<String> lines;
        try
        {
            lines = Files.readAllLines(path, StandardCharsets.UTF_8);
        }
        catch (final NoSuchFileException ex)
        {
            return new TreeMap<>();
        }
        catch (final IOException ex)
        {
            throw error(path, "cannot be read: " + ex + ". Specify another file", ex);
        }

        final Map<String, ReadPosition> positions = new TreeMap<>();
        String kind = null;
        for (int i = 0; i < lines.size(); i++)
        {
            final String line = lines.get(i).replace(BYTE_ORDER_MARK, "").strip();
            if (null == kind && !line.isEmpty())
            {
                kind = line;
                requireKnown(path, kind);
            }
            else if (!line.isEmpty())
            {
                readLine(path, i + 1, line, positions);
            }
        }

        return positions; // An empty file, such as mktemp creates, has no positions.
    }

    private static void requireKnown(final Path path, final String kind)
    {
        if (!FIRST_LINE.equals(kind) && !FIRST_LINE_V1.equals(kind))
        {
            throw error(path, "has an unknown format, or is from a later version: its first line is not '" + FIRST_LINE +
                "'. It was not modified; specify another file", null);
        }
    }

    private static void readLine(
        final Path path, final int number, final String line, final Map<String, ReadPosition> positions)
    {
        final String[] fields = line.split("\\s+", -1);
        try
        {
            MarketId.of(fields[3]);
            positions.put(fields[3], new ReadPosition(
                Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]),
                fields.length > 4 ? Long.parseLong(fields[4]) : 0));
        }
        catch (final IllegalArgumentException | ArrayIndexOutOfBoundsException ex)
        {
            throw error(path, "is corrupt: line " + number + " is not '" + LINE_FORMAT + "' but '" + line +
                "'. It was not modified; fix it, or specify another file", ex);
        }
    }

    /**
     * Replaces the stored positions of the given markets, and keeps those of other markets.
     *
     * @param next the last handled frame of each market.
     * @throws ReaderException if the file cannot be written. The previous content is then intact.
     */
    public void store(final Map<String, ReadPosition> next)
    {
        positions.putAll(next);
        final StringBuilder text = new StringBuilder(FIRST_LINE).append('\n');
        positions.forEach((market, position) -> text.append(position.epoch()).append(' ').append(position.position()).append(' ')
            .append(position.txid()).append(' ').append(market).append(' ').append(position.hlc()).append('\n'));
        try
        {
            Interrupts.deferDuring(() ->
            {
                file.write((out) -> out.write(text.toString().getBytes(StandardCharsets.UTF_8)), WRITER);

                return file;
            });
        }
        catch (final IOException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_POSITIONS, "the positions could not be stored, and the previous " +
                "ones are intact: " + ex.getMessage() + ". Free some space, or specify a file in another directory", ex);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(lock);
    }
}
