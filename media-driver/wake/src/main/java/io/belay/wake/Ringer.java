package io.belay.wake;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

import org.agrona.CloseHelper;

/** Sends wake-up signals to other threads, over one persistent connection per thread. Not thread-safe. */
final class Ringer implements AutoCloseable
{
    private final WakeTable table;
    private final boolean isAgent;
    private final SocketChannel[] bells = new SocketChannel[WakeTable.LINES];
    private final long[] ids = new long[WakeTable.LINES];
    private final ByteBuffer ring = ByteBuffer.allocateDirect(1);

    Ringer(final WakeTable table, final boolean isAgent)
    {
        this.isAgent = isAgent;
        this.table = table;
    }

    /** Frees the slots of threads that were killed while awake. They are never signalled, so no failed signal frees them. */
    static void freeTheDead(final WakeTable table)
    {
        for (int line = 0; line < WakeTable.LINES; line++)
        {
            final long id = table.id(line);
            if (0 != id && !isAlive(table, id))
            {
                table.free(line, id);
            }
        }
    }

    private static boolean isAlive(final WakeTable table, final long id)
    {
        try (SocketChannel bell = SocketChannel.open(StandardProtocolFamily.UNIX))
        {
            bell.configureBlocking(false);
            bell.connect(UnixDomainSocketAddress.of(table.bell(id)));

            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    /** Wakes the sleeping threads among a bit set of slots. The caller must issue a full fence after writing its messages. */
    void wake(final long lines)
    {
        for (long left = lines; 0 != left; left &= left - 1)
        {
            final int line = Long.numberOfTrailingZeros(left);
            if (table.wake(line, isAgent))
            {
                ring(line);
            }
        }
    }

    private void ring(final int line)
    {
        final long id = table.id(line);
        if (0 == id)
        {
            return; // The thread has exited.
        }

        try
        {
            if (null == bells[line] || ids[line] != id)
            {
                connect(line, id); // Connecting also wakes the thread.
            }
            else
            {
                bells[line].write(ring.clear()); // Never blocks. If the socket is full, a signal is already pending.
            }
        }
        catch (final IOException ex)
        {
            table.free(line, id); // The thread that owned the slot is dead.
            CloseHelper.quietClose(bells[line]);
            bells[line] = null;
        }
    }

    private void connect(final int line, final long id) throws IOException
    {
        CloseHelper.quietClose(bells[line]);
        bells[line] = SocketChannel.open(StandardProtocolFamily.UNIX);
        ids[line] = id;
        bells[line].configureBlocking(false);
        if (!bells[line].connect(UnixDomainSocketAddress.of(table.bell(id))))
        {
            ids[line] = 0; // The accept backlog is full, so the thread has already been woken.
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(bells);
    }
}
