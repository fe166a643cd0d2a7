package io.belay.wake;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;

import org.agrona.BitUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records which threads are asleep and which streams they read. It is a file in the media driver's directory that all clients of
 * the driver map. A file of zeros is an empty table.
 * <pre>
 *   0                64                          64 + 63 * 64
 *  +----------------+----------+----------+- - -+---------------------+- - -
 *  | driver's slots | slot 0   | slot 1   |     | readers of route 0  |
 *  +----------------+----------+----------+- - -+---------------------+- - -
 *
 *  slot:  int64 id of its wake-up signal, 0 if free | int32: 0 awake, 1 asleep, 2 asleep and woken by agents only
 * </pre>
 * Each thread occupies one slot. The driver's slots and the readers of a route are bit sets of slots. The highest bit of a route
 * means that its writer sends signals. A route is a hash of the session id and the stream id, so a collision only causes a
 * spurious wake-up.
 */
final class WakeTable
{
    static final int LINES = Long.SIZE - 1;
    static final String FILE_NAME = "belay-wake.table";

    private static final int LINES_OFFSET = BitUtil.CACHE_LINE_LENGTH;
    private static final int LINE_LENGTH = BitUtil.CACHE_LINE_LENGTH;
    private static final int ASLEEP_OFFSET = Long.BYTES;
    private static final int FOR_ALL = 1;
    private static final int FOR_AGENTS = 2;
    private static final int ROUTES_OFFSET = LINES_OFFSET + LINES * LINE_LENGTH;
    private static final int ROUTES = 4096;
    private static final int LENGTH = ROUTES_OFFSET + ROUTES * Long.BYTES;

    private final Path directory;
    private final AtomicBuffer buffer;

    private WakeTable(final Path directory, final MappedByteBuffer mapping)
    {
        this.directory = directory;
        buffer = new UnsafeBuffer(mapping); // Unmapped only by garbage collection, because other threads may still use it.
    }

    /** Maps the table of a driver, and creates it if it does not exist. */
    static WakeTable open(final Path directory) throws IOException
    {
        final Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file))
        {
            make(file);
        }

        final boolean wasInterrupted = Thread.interrupted(); // An interrupt would close the channel.
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            return new WakeTable(directory, channel.map(FileChannel.MapMode.READ_WRITE, 0, LENGTH));
        }
        catch (final ClosedByInterruptException ex)
        {
            return open(directory);
        }
        finally
        {
            if (wasInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Creates the file atomically, so that no process sees it incomplete. */
    private static void make(final Path file) throws IOException
    {
        final Path unfinished = file.resolveSibling(FILE_NAME + "." + randomId());
        try
        {
            Files.write(unfinished, new byte[LENGTH], StandardOpenOption.CREATE_NEW);
            SharedAccess.grant(unfinished);
            Files.createLink(file, unfinished);
        }
        catch (final FileAlreadyExistsException ignore)
        {
            // Another process created it first.
        }
        finally
        {
            Files.deleteIfExists(unfinished);
        }
    }

    private static String randomId()
    {
        return Long.toHexString(ThreadLocalRandom.current().nextLong());
    }

    /** Returns the path of the Unix socket of a wake-up signal. */
    Path bell(final long id)
    {
        return directory.resolve("belay-wake." + Long.toHexString(id));
    }

    /** Allocates a slot for a wake-up signal. Returns -1 if all slots are in use. */
    int take(final long id)
    {
        for (int line = 0; line < LINES; line++)
        {
            if (0 == id(line) && buffer.compareAndSetLong(offset(line), 0, id))
            {
                buffer.putIntVolatile(offset(line) + ASLEEP_OFFSET, 0);
                forget(line);

                return line;
            }
        }

        return -1;
    }

    /** Frees a slot and deletes its socket, if the slot still belongs to the given id. */
    void free(final int line, final long id)
    {
        if (buffer.compareAndSetLong(offset(line), id, 0))
        {
            removeBell(id);
        }
    }

    void removeBell(final long id)
    {
        try
        {
            Files.deleteIfExists(bell(id));
        }
        catch (final IOException ignore)
        {
            // The socket is deleted with the driver's directory.
        }
    }

    /** Removes the registrations of the slot's previous owner. */
    private void forget(final int line)
    {
        remove(0, line);
        for (int route = 0; route < ROUTES; route++)
        {
            remove(ROUTES_OFFSET + route * Long.BYTES, line);
        }
    }

    private void remove(final int offset, final int line)
    {
        final long others = ~(1L << line);
        for (long lines = buffer.getLongVolatile(offset); lines != (lines & others); lines = buffer.getLongVolatile(offset))
        {
            buffer.compareAndSetLong(offset, lines, lines & others);
        }
    }

    private void add(final int offset, final int line)
    {
        final long one = 1L << line;
        for (long lines = buffer.getLongVolatile(offset); 0 == (lines & one); lines = buffer.getLongVolatile(offset))
        {
            buffer.compareAndSetLong(offset, lines, lines | one);
        }
    }

    /** Registers the thread of a slot as one that runs the driver. */
    void addDriver(final int line)
    {
        add(0, line);
    }

    long drivers()
    {
        return buffer.getLong(0);
    }

    static int route(final int sessionId, final int streamId)
    {
        final int hash = (sessionId * 31 + streamId) * 0x9E37_79B1;

        return ROUTES_OFFSET + (hash >>> 20) * Long.BYTES;
    }

    void addReader(final int route, final int line)
    {
        add(route, line);
    }

    long readers(final int route)
    {
        return buffer.getLong(route) & ~(1L << LINES);
    }

    void addWriter(final int route)
    {
        add(route, LINES);
    }

    boolean hasWriter(final int route)
    {
        return buffer.getLong(route) < 0;
    }

    long id(final int line)
    {
        return buffer.getLongVolatile(offset(line));
    }

    boolean isAsleep(final int line)
    {
        return 0 != buffer.getIntVolatile(offset(line) + ASLEEP_OFFSET);
    }

    /** Sets the asleep flag with a volatile write, which is visible to other threads before the caller's next read. */
    void sleep(final int line, final boolean isForAgentsOnly)
    {
        buffer.putIntVolatile(offset(line) + ASLEEP_OFFSET, isForAgentsOnly ? FOR_AGENTS : FOR_ALL);
    }

    /** Clears the asleep flag if this kind of caller may wake the thread. If it returns true, the caller must send the signal. */
    boolean wake(final int line, final boolean isAgent)
    {
        final int offset = offset(line) + ASLEEP_OFFSET;
        final int asleep = buffer.getInt(offset);

        return 0 != asleep && (isAgent || FOR_ALL == asleep) && buffer.compareAndSetInt(offset, asleep, 0);
    }

    private static int offset(final int line)
    {
        return LINES_OFFSET + line * LINE_LENGTH;
    }
}
