package io.belay.files.peer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

import io.belay.journal.Sha256;
import org.agrona.DirectBuffer;

/** Generates file contents, and corrupts files and messages. */
public final class TestBytes
{
    private TestBytes()
    {
    }

    /** Returns pseudo-random bytes that depend only on the length. */
    public static byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);

        return bytes;
    }

    /** Returns a copy with one bit of the last byte flipped. */
    public static byte[] corrupted(final byte[] bytes)
    {
        final byte[] copy = bytes.clone();
        copy[copy.length - 1] ^= 1;

        return copy;
    }

    public static Sha256 digest(final byte[] bytes)
    {
        return Sha256.digest(ByteBuffer.wrap(bytes));
    }

    public static byte[] copy(final DirectBuffer buffer, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(0, bytes);

        return bytes;
    }

    /** Returns a random source, and prints its seed. {@code -Dbelay.test.seed=N} selects another seed. */
    public static Random random(final String of)
    {
        final long seed = Long.getLong("belay.test.seed", 1);
        System.out.println(of + ": -Dbelay.test.seed=" + seed);

        return new Random(seed);
    }

    /** Returns a copy with a few bytes overwritten, mostly with boundary values. Some copies are also truncated or extended. */
    public static byte[] mangled(final byte[] bytes, final Random random)
    {
        final byte[] copy = Arrays.copyOf(bytes, 0 == random.nextInt(5) ? 1 + random.nextInt(bytes.length + 8) : bytes.length);
        final int[] values = {0, 0x7F, 0x80, 0xFF, random.nextInt()};
        for (int left = 1 + random.nextInt(3); left > 0; left--)
        {
            copy[random.nextInt(copy.length)] = (byte)values[random.nextInt(values.length)];
        }

        return copy;
    }
}
