package io.belay.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

import io.belay.journal.HlcText;
import org.agrona.concurrent.EpochClock;

/**
 * Puts the time before each line of a program that runs for long, for whoever reads it later in a file. Lines that go on with
 * the one before, as those of a stack do, have none.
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

    /** In one piece, since others may write there, too. */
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
