package io.belay.wake;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;

import org.agrona.CloseHelper;

/** Sends wake-up signals to other threads, over one persistent connection per thread. Not thread-safe. */
final class WakeNotifier implements AutoCloseable
{
    private final WakeTable table;
    private final boolean isAgent;
    private final SocketChannel[] connections = new SocketChannel[WakeTable.SLOTS];
    private final long[] ids = new long[WakeTable.SLOTS];
    private final ByteBuffer signal = ByteBuffer.allocateDirect(1);
    private int checkedSlot;

    WakeNotifier(final WakeTable table, final boolean isAgent)
    {
        this.isAgent = isAgent;
        this.table = table;
    }

    /** Frees the slots of threads that were killed while awake. They are never signalled, so no failed signal frees them. */
    static void freeDeadSlots(final WakeTable table)
    {
        for (int slot = 0; slot < WakeTable.SLOTS; slot++)
        {
            final long id = table.id(slot);
            if (0 != id && !isAlive(table, id))
            {
                table.free(slot, id);
            }
        }
    }

    private static boolean isAlive(final WakeTable table, final long id)
    {
        try (SocketChannel connection = SocketChannel.open(StandardProtocolFamily.UNIX))
        {
            connection.configureBlocking(false);
            connection.connect(UnixDomainSocketAddress.of(table.socketPath(id)));

            return true;
        }
        catch (final IOException ex)
        {
            return !provesDeath(ex, table, id);
        }
    }

    /** A connection to a living thread can fail too: its accept backlog is full, or this process has no free descriptor. */
    private static boolean provesDeath(final IOException connectFailure, final WakeTable table, final long id)
    {
        return connectFailure instanceof ConnectException || Files.notExists(table.socketPath(id));
    }

    /** Wakes the sleeping threads among a bit set of slots. The caller must issue a full fence after writing its messages. */
    void wake(final long slots)
    {
        for (long remaining = slots; 0 != remaining; remaining &= remaining - 1)
        {
            final int slot = Long.numberOfTrailingZeros(remaining);
            if (table.tryClearAsleep(slot, isAgent))
            {
                signal(slot);
                closeNextIfExited();
            }
        }
    }

    /** Checks one connection, in rotation. A thread that has exited is never signalled, so no failure closes its connection. */
    private void closeNextIfExited()
    {
        checkedSlot = (checkedSlot + 1) % WakeTable.SLOTS;
        if (null != connections[checkedSlot] && ids[checkedSlot] != table.id(checkedSlot))
        {
            CloseHelper.quietClose(connections[checkedSlot]);
            connections[checkedSlot] = null;
        }
    }

    private void signal(final int slot)
    {
        final long id = table.id(slot);
        if (0 == id)
        {
            return; // The thread has exited.
        }

        final boolean isConnected = null != connections[slot] && ids[slot] == id;
        try
        {
            if (isConnected)
            {
                connections[slot].write(signal.clear()); // Never blocks. If the socket is full, a signal is already pending.
            }
            else
            {
                connect(slot, id); // Connecting also wakes the thread. If its accept backlog is full, it has already been woken.
            }
        }
        catch (final IOException ex)
        {
            if (isConnected || provesDeath(ex, table, id))
            {
                table.free(slot, id);
            }

            CloseHelper.quietClose(connections[slot]);
            connections[slot] = null;
        }
    }

    private void connect(final int slot, final long id) throws IOException
    {
        CloseHelper.quietClose(connections[slot]);
        connections[slot] = SocketChannel.open(StandardProtocolFamily.UNIX);
        ids[slot] = id;
        connections[slot].configureBlocking(false);
        if (!connections[slot].connect(UnixDomainSocketAddress.of(table.socketPath(id))))
        {
            ids[slot] = 0; // The connection is still pending, so the next signal makes a new one.
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(connections);
    }
}
