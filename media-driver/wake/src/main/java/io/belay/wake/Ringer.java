package io.belay.wake;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

import org.agrona.CloseHelper;

/** Rings the bells of others, over a connection to each that stays open. Of one thread. */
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

    /** Frees the lines of threads that were killed awake: nobody rings for those. */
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

    /** Wakes those of the lines that are asleep. What they shall see was written before, with a full fence behind it. */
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
            return; // Its thread has ended.
        }

        try
        {
            if (null == bells[line] || ids[line] != id)
            {
                connect(line, id); // That rings, too.
            }
            else
            {
                bells[line].write(ring.clear()); // Never blocks: where there is no room it has rung enough.
            }
        }
        catch (final IOException ex)
        {
            table.free(line, id); // Whoever slept there is dead.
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
            ids[line] = 0; // So many wait there that it is awake.
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(bells);
    }
}
