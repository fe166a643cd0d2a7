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
    static final int SLOTS = Long.SIZE - 1;
    static final String FILE_NAME = "belay-wake.table";

    private static final int SLOTS_OFFSET = BitUtil.CACHE_LINE_LENGTH;
    private static final int SLOT_LENGTH = BitUtil.CACHE_LINE_LENGTH;
    private static final int ASLEEP_OFFSET = Long.BYTES;
    private static final int FOR_ALL = 1;
    private static final int FOR_AGENTS = 2;
    private static final int ROUTES_OFFSET = SLOTS_OFFSET + SLOTS * SLOT_LENGTH;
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
            create(file);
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
    private static void create(final Path file) throws IOException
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
    Path socketPath(final long id)
    {
        return directory.resolve("belay-wake." + Long.toHexString(id));
    }

    /** Allocates a slot for a wake-up signal. Returns -1 if all slots are in use. */
    int allocateSlot(final long id)
    {
        for (int slot = 0; slot < SLOTS; slot++)
        {
            if (0 == id(slot) && buffer.compareAndSetLong(offset(slot), 0, id))
            {
                buffer.putIntVolatile(offset(slot) + ASLEEP_OFFSET, 0);
                clearRegistrations(slot);

                return slot;
            }
        }

        return -1;
    }

    /** Frees a slot and deletes its socket, if the slot still belongs to the given id. */
    void free(final int slot, final long id)
    {
        if (buffer.compareAndSetLong(offset(slot), id, 0))
        {
            deleteSocket(id);
        }
    }

    void deleteSocket(final long id)
    {
        try
        {
            Files.deleteIfExists(socketPath(id));
        }
        catch (final IOException ignore)
        {
            // The socket is deleted with the driver's directory.
        }
    }

    /** Removes the registrations of the slot's previous owner. */
    private void clearRegistrations(final int slot)
    {
        remove(0, slot);
        for (int route = 0; route < ROUTES; route++)
        {
            remove(ROUTES_OFFSET + route * Long.BYTES, slot);
        }
    }

    private void remove(final int offset, final int slot)
    {
        final long others = ~(1L << slot);
        for (long slots = buffer.getLongVolatile(offset); slots != (slots & others); slots = buffer.getLongVolatile(offset))
        {
            buffer.compareAndSetLong(offset, slots, slots & others);
        }
    }

    private void add(final int offset, final int slot)
    {
        final long one = 1L << slot;
        for (long slots = buffer.getLongVolatile(offset); 0 == (slots & one); slots = buffer.getLongVolatile(offset))
        {
            buffer.compareAndSetLong(offset, slots, slots | one);
        }
    }

    /** Registers the thread of a slot as one that runs the driver. */
    void addDriver(final int slot)
    {
        add(0, slot);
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

    void addReader(final int route, final int slot)
    {
        add(route, slot);
    }

    long readers(final int route)
    {
        return buffer.getLong(route) & ~(1L << SLOTS);
    }

    void addWriter(final int route)
    {
        add(route, SLOTS);
    }

    boolean hasWriter(final int route)
    {
        return buffer.getLong(route) < 0;
    }

    long id(final int slot)
    {
        return buffer.getLongVolatile(offset(slot));
    }

    boolean isAsleep(final int slot)
    {
        return 0 != buffer.getIntVolatile(offset(slot) + ASLEEP_OFFSET);
    }

    /** Sets the asleep flag with a volatile write, which is visible to other threads before the caller's next read. */
    void setAsleep(final int slot, final boolean isForAgentsOnly)
    {
        buffer.putIntVolatile(offset(slot) + ASLEEP_OFFSET, isForAgentsOnly ? FOR_AGENTS : FOR_ALL);
    }

    /** Clears the asleep flag if this kind of caller may wake the thread. If it returns true, the caller must send the signal. */
    boolean tryClearAsleep(final int slot, final boolean isAgent)
    {
        final int offset = offset(slot) + ASLEEP_OFFSET;
        final int asleep = buffer.getInt(offset);

        return 0 != asleep && (isAgent || FOR_ALL == asleep) && buffer.compareAndSetInt(offset, asleep, 0);
    }

    private static int offset(final int slot)
    {
        return SLOTS_OFFSET + slot * SLOT_LENGTH;
    }
}
