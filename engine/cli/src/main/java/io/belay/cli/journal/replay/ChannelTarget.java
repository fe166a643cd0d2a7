package io.belay.cli.journal.replay;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.WritableByteChannel;

import io.belay.cli.journal.output.Delimiter;
import io.belay.cli.journal.output.Output;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.ReplayFrame;
import io.belay.journal.tools.ReplayTarget;
import org.agrona.DirectBuffer;

/**
 * Writes frames through a large buffer to a byte channel, normally standard output.
 */
final class ChannelTarget implements ReplayTarget
{
    private static final int BUFFER_LENGTH = 256 * 1024;

    private final WritableByteChannel channel;
    private final boolean includesHeader;
    private final Delimiter delimiter;
    private final ByteBuffer pending = ByteBuffer.allocateDirect(BUFFER_LENGTH).order(ByteOrder.LITTLE_ENDIAN);

    /**
     * @param channel   the channel to write to, which this target does not close.
     * @param includesHeader   whether to write complete SBE messages rather than only the payloads.
     * @param delimiter how frames are separated.
     */
    ChannelTarget(final WritableByteChannel channel, final boolean includesHeader, final Delimiter delimiter)
    {
        this.channel = channel;
        this.includesHeader = includesHeader;
        this.delimiter = delimiter;
    }

    @Override
    public boolean onFrame(final ReplayFrame frame) throws CommandException
    {
        final int length = includesHeader ? frame.length() : frame.payloadLength();
        if (Delimiter.LENGTH == delimiter)
        {
            ensureCapacity(Integer.BYTES);
            pending.putInt(length);
        }

        put(frame.buffer(), includesHeader ? frame.offset() : frame.payloadOffset(), length);
        if (Delimiter.NEWLINE == delimiter)
        {
            ensureCapacity(1);
            pending.put((byte)'\n');
        }

        return true;
    }

    private void put(final DirectBuffer buffer, final int offset, final int length) throws CommandException
    {
        int done = 0;
        while (done < length)
        {
            ensureCapacity(1);
            final int step = Math.min(length - done, pending.remaining());
            buffer.getBytes(offset + done, pending, step);
            done += step;
        }
    }

    private void ensureCapacity(final int length) throws CommandException
    {
        if (pending.remaining() < length)
        {
            flush();
        }
    }

    @Override
    public void flush() throws CommandException
    {
        pending.flip();
        try
        {
            while (pending.hasRemaining())
            {
                channel.write(pending);
            }
        }
        catch (final IOException ex)
        {
            throw Output.writeFailure(ex);
        }
        finally
        {
            pending.clear();
        }
    }

    @Override
    public void close()
    {
        // The channel belongs to the process, and stays open.
    }
}
