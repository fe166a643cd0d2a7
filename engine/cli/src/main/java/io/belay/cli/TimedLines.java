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
final class TimedLines extends OutputStream
{
    private final OutputStream out;
    private final EpochClock clock;
    private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
    private boolean isAtStart = true;

    TimedLines(final OutputStream out, final EpochClock clock)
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
        piece.reset();
        for (int i = offset; i < offset + length; i++)
        {
            if (isAtStart && bytes[i] > ' ')
            {
                piece.writeBytes(
                    (HlcText.instant(clock.time() << HlcText.LOGICAL_BITS) + " ").getBytes(StandardCharsets.US_ASCII));
            }

            piece.write(bytes[i]);
            isAtStart = '\n' == bytes[i];
        }

        out.write(piece.toByteArray());
    }

    @Override
    public void flush() throws IOException
    {
        out.flush();
    }
}
