package io.belay.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.HexFormat;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Checks randomly corrupted messages of every template. The guard must ignore the bytes around a message, change nothing, and
 * accept a message only if its decoder stays within its bounds.
 * <p>
 * For a long run, use {@code -Dtest=MessageGuardFuzzTest -Dbelay.fuzz.seconds=3600}; see {@link FuzzRun}.
 */
class MessageGuardFuzzTest
{
    private static final int ROUNDS = 60_000;
    private static final int MARGIN = 64;

    @Test
    void shouldAcceptOnlyMessagesThatDecodeWithinBounds()
    {
        FuzzRun.of("message guard", ROUNDS, random ->
        {
            final MessageCorruptor damage = new MessageCorruptor(random);
            final byte[] message = damage.of(damage.anySample());
            final Defect defect = MessageGuard.check(new UnsafeBuffer(message), 0, message.length);
            try
            {
                assertEquals(defect, among(message, (byte)0), "among zeros");
                assertEquals(defect, among(message, (byte)-1), "among ones");
                if (Defect.NONE == defect)
                {
                    new GeneratedDecoder(message).readAll();
                }
            }
            catch (final AssertionError | RuntimeException ex)
            {
                throw new AssertionError(HexFormat.of().formatHex(message), ex);
            }

            return Defect.NONE != defect;
        });
    }

    /** Checks a message in the middle of a larger buffer. */
    private static Defect among(final byte[] message, final byte filler)
    {
        final byte[] stream = new byte[message.length + 2 * MARGIN];
        Arrays.fill(stream, filler);
        System.arraycopy(message, 0, stream, MARGIN, message.length);
        final byte[] before = stream.clone();
        final Defect defect = MessageGuard.check(new UnsafeBuffer(stream), MARGIN, message.length);
        assertArrayEquals(before, stream);

        return defect;
    }
}
