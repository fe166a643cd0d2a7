package io.belay.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

import io.belay.journal.HlcText;
import org.agrona.concurrent.EpochClock;

/**
 * Prefixes each line with a timestamp, for services that log to a file. Lines that begin with white space, such as those of a
 * stack trace, continue the previous line and get no timestamp.
 */
final class TimestampingOutputStream extends OutputStream
{
    private final OutputStream out;
    private final EpochClock clock;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private boolean isAtLineStart = true;

    TimestampingOutputStream(final OutputStream out, final EpochClock clock)
    {
        this.out = out;
        this.clock = clock;
    }

    @Override
    public void write(final int value) throws IOException
    {
        write(new byte[]{(byte)value}, 0, 1);
    }

    /** Passes the bytes on in a single write, because other processes may write to the same file. */
    @Override
    public synchronized void write(final byte[] bytes, final int offset, final int length) throws IOException
    {
        pending.reset();
        for (int i = offset; i < offset + length; i++)
        {
            if (isAtLineStart && bytes[i] > ' ')
            {
                pending.writeBytes(
                    (HlcText.instant(clock.time() << HlcText.LOGICAL_BITS) + " ").getBytes(StandardCharsets.US_ASCII));
            }

            pending.write(bytes[i]);
            isAtLineStart = '\n' == bytes[i];
        }

        out.write(pending.toByteArray());
    }

    @Override
    public void flush() throws IOException
    {
        out.flush();
    }
}
