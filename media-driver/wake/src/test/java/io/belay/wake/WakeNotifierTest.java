package io.belay.wake;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class WakeNotifierTest
{
    @Test
    void shouldCloseItsConnectionToAThreadThatHasExited(@TempDir final Path directory) throws IOException
    {
        final WakeTable table = WakeTable.open(directory);
        try (WakeNotifier notifier = new WakeNotifier(table, true);
            ServerSocketChannel exiting = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            ServerSocketChannel staying = ServerSocketChannel.open(StandardProtocolFamily.UNIX))
        {
            final int exitingSlot = register(table, exiting, 1);
            final int stayingSlot = register(table, staying, 3);
            wake(table, notifier, exitingSlot, 1);
            try (SocketChannel connection = exiting.accept())
            {
                connection.configureBlocking(false);
                wake(table, notifier, stayingSlot, WakeTable.SLOTS);
                assertEquals(0, connection.read(ByteBuffer.allocate(1)));

                table.free(exitingSlot, 1);
                wake(table, notifier, stayingSlot, WakeTable.SLOTS);
                assertEquals(-1, connection.read(ByteBuffer.allocate(1)));
            }
        }
    }

    /** A thread that never sleeps accepts no connections. */
    @Test
    void shouldKeepTheSlotOfAThreadWhoseAcceptBacklogIsFull(@TempDir final Path directory) throws IOException
    {
        final WakeTable table = WakeTable.open(directory);
        final int slot;
        try (WakeNotifier notifier = new WakeNotifier(table, true); WakeSignal _ = new WakeSignal(table.socketPath(1)))
        {
            slot = table.allocateSlot(1);
            for (int i = 0; i < 200; i++)
            {
                WakeNotifier.freeDeadSlots(table);
            }

            assertEquals(1, table.id(slot));
            wake(table, notifier, slot, 2);
            assertEquals(1, table.id(slot));
        }

        WakeNotifier.freeDeadSlots(table);
        assertEquals(0, table.id(slot));
    }

    private static int register(final WakeTable table, final ServerSocketChannel socket, final long id) throws IOException
    {
        socket.bind(UnixDomainSocketAddress.of(table.socketPath(id)));

        return table.allocateSlot(id);
    }

    private static void wake(final WakeTable table, final WakeNotifier notifier, final int slot, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            table.setAsleep(slot, false);
            notifier.wake(1L << slot);
        }
    }
}
