package io.belay.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;

import org.agrona.concurrent.UnsafeBuffer;

/** Corrupts messages. Half of the corrupted entries get a valid checksum, so that they reach the decoder. */
public final class MessageCorruptor
{
    private static final int EXTRA_BYTES_MAX = 40;

    private final Random random;
    private final Crc32c crc = new Crc32c();

    public MessageCorruptor(final Random random)
    {
        this.random = random;
    }

    /** Returns a copy of a random sample message. */
    public byte[] anySample()
    {
        final String[] names = SampleMessages.names().toArray(new String[0]);

        return SampleMessages.of(names[random.nextInt(names.length)]);
    }

    /** Returns a copy of the message with one to four random changes. */
    public byte[] of(final byte[] message)
    {
        byte[] corrupted = message.clone();
        for (int i = 0 == random.nextInt(3) ? 1 + random.nextInt(4) : 1; i > 0; i--)
        {
            corrupted = corruptOnce(corrupted);
        }

        return random.nextBoolean() ? sealed(corrupted) : corrupted;
    }

    private byte[] corruptOnce(final byte[] message)
    {
        if (0 == message.length)
        {
            return new byte[1 + random.nextInt(EXTRA_BYTES_MAX)];
        }

        return switch (random.nextInt(8))
        {
            case 0 -> Arrays.copyOf(message, random.nextInt(message.length));
            case 1 -> Arrays.copyOf(message, message.length + 1 + random.nextInt(EXTRA_BYTES_MAX));
            case 2, 3 -> flipped(message);
            case 4 -> spliced(message, anySample());
            case 5 -> withOverwrittenNumber(message, Math.min(message.length, Entry.HEADER_LENGTH));
            default -> withOverwrittenNumber(message, message.length);
        };
    }

    private byte[] flipped(final byte[] message)
    {
        message[random.nextInt(message.length)] ^= (byte)(1 << random.nextInt(8));

        return message;
    }

    private byte[] spliced(final byte[] head, final byte[] tail)
    {
        final int cut = random.nextInt(Math.min(head.length, tail.length));
        final byte[] spliced = tail.clone();
        System.arraycopy(head, 0, spliced, 0, cut);

        return spliced;
    }

    /** Overwrites 1, 2, 4 or 8 bytes before {@code end}, to produce invalid lengths, counts and values. */
    private byte[] withOverwrittenNumber(final byte[] message, final int end)
    {
        final int width = 1 << random.nextInt(4);
        if (width > end)
        {
            return flipped(message);
        }

        final int at = random.nextInt(end - width + 1);
        final ByteBuffer buffer = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
        final long value = value();
        switch (width)
        {
            case 1 -> buffer.put(at, (byte)value);
            case 2 -> buffer.putShort(at, (short)value);
            case 4 -> buffer.putInt(at, (int)value);
            default -> buffer.putLong(at, value);
        }

        return message;
    }

    /** Returns a random number, usually a boundary value. */
    public long value()
    {
        return switch (random.nextInt(10))
        {
            case 0 -> 0;
            case 1 -> 1;
            case 2 -> -1;
            case 3 -> Long.MAX_VALUE;
            case 4 -> Long.MIN_VALUE;
            case 5 -> Integer.MAX_VALUE;
            case 6 -> 0xFFFE;
            case 7 -> 1L << random.nextInt(Long.SIZE);
            case 8 -> random.nextInt(256);
            default -> random.nextLong();
        };
    }

    /** Recomputes the checksum in place if the message is an entry, and returns the same array. */
    public byte[] sealed(final byte[] message)
    {
        if (message.length >= Entry.PREFIX_LENGTH)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(message);
            if (Entry.isEntry(Entry.templateId(buffer, 0)))
            {
                crc.seal(buffer, 0, message.length);
            }
        }

        return message;
    }
}
