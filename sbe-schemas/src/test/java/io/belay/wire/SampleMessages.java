package io.belay.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One message of each template, encoded by the current codecs with fixed values. The generated values consist of distinct bytes,
 * so that a change in a field's offset, width or byte order changes the encoding.
 */
public final class SampleMessages
{
    private static final SampleMessages SAMPLES = new SampleMessages();
    private static final int CAPACITY = 2048;
    private static final int STEP = 37; // Odd, so that 256 steps produce each byte value once.

    private final Map<String, byte[]> byName = new TreeMap<>();
    private final Crc32c crc = new Crc32c();
    private long number;

    private SampleMessages()
    {
        new WalSamples(this).addAll();
        new JournalSamples(this).addAll();
        new ClientSamples(this).addAll();
        new ReaderSamples(this).addAll();
        new GroupSamples(this).addAll();
        new HeldSamples(this).addAll();
        new FileSamples(this).addAll();
        new KvSamples(this).addAll();
        new BatchSamples(this).addAll();
        new LeaseSamples(this).addAll();
        new RunnerSamples(this).addAll();
        new RepairSamples(this).addAll();
    }

    /** Returns the schema and name of each message, such as {@code wal/WalFrame}. */
    public static Set<String> names()
    {
        return SAMPLES.byName.keySet();
    }

    /** Returns a copy of the named message, which the caller may change. */
    public static byte[] of(final String name)
    {
        return SAMPLES.byName.get(name).clone();
    }

    /** Returns the next value, which shares no byte with the previous 31 values. */
    long nextLong()
    {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++)
        {
            value = (value << 8) | ((number * STEP) & 0xFF);
            number++;
        }

        return value;
    }

    int nextInt()
    {
        return (int)nextLong();
    }

    int nextShort()
    {
        return (int)(nextLong() & 0xFFFF);
    }

    /** Returns consecutive byte values. */
    static byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++)
        {
            bytes[i] = (byte)(0xC0 + i);
        }

        return bytes;
    }

    static byte[] text(final String text)
    {
        return text.getBytes(US_ASCII);
    }

    void add(final String name, final ToIntFunction<MutableDirectBuffer> encoding)
    {
        put(name, encoding, false);
    }

    void addEntry(final String name, final ToIntFunction<MutableDirectBuffer> encoding)
    {
        put(name, encoding, true);
    }

    private void put(final String name, final ToIntFunction<MutableDirectBuffer> encoding, final boolean isEntry)
    {
        number = 1;
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[CAPACITY]);
        // A byte that an encoder forgets is then seen in the golden file.
        buffer.setMemory(0, CAPACITY, (byte)0xEE);
        final int length = encoding.applyAsInt(buffer);
        if (isEntry)
        {
            crc.seal(buffer, 0, length);
        }

        byName.put(name, Arrays.copyOf(buffer.byteArray(), length));
    }
}
