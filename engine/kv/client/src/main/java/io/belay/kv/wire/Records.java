package io.belay.kv.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.wire.MarketId;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the records that describe a store's shards. They nest lists, which SBE messages in Belay do not, and they are rarely
 * decoded. Numbers are big-endian, and a key or a text is preceded by its length as a uint16.
 */
public final class Records
{
    /** Writes a value. */
    @FunctionalInterface
    public interface Encoder<T>
    {
        void write(T value, DataOutput out) throws IOException;
    }

    /** Reads a value. */
    @FunctionalInterface
    public interface Decoder<T>
    {
        T read(DataInput in) throws IOException;
    }

    private Records()
    {
    }

    public static <T> byte[] encode(final T value, final Encoder<T> encoder)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try
        {
            encoder.write(value, new DataOutputStream(bytes));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return bytes.toByteArray();
    }

    /** Decodes a record, or returns null if the bytes are malformed. */
    public static <T> T decode(final byte[] bytes, final Decoder<T> decoder)
    {
        final ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        try
        {
            final T value = decoder.read(new DataInputStream(in));

            return 0 == in.available() ? value : null;
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            return null;
        }
    }

    /** Returns whether the record that {@link #decode} is reading has further bytes. */
    static boolean hasMore(final DataInput in) throws IOException
    {
        return in instanceof DataInputStream stream && stream.available() > 0;
    }

    public static void writeKey(final byte[] key, final DataOutput out) throws IOException
    {
        out.writeShort(key.length);
        out.write(key);
    }

    /** Reads a key or the bound of a range. */
    public static byte[] readKey(final DataInput in) throws IOException
    {
        final byte[] key = readBytes(in);
        require(key.length <= Keys.BOUND_LENGTH_MAX);

        return key;
    }

    private static byte[] readBytes(final DataInput in) throws IOException
    {
        final byte[] bytes = new byte[in.readUnsignedShort()];
        in.readFully(bytes);

        return bytes;
    }

    public static void writeText(final String text, final DataOutput out) throws IOException
    {
        writeKey(text.getBytes(UTF_8), out);
    }

    public static String readText(final DataInput in) throws IOException
    {
        return new String(readBytes(in), UTF_8);
    }

    /** Reads the name of a shard. */
    public static String readShard(final DataInput in) throws IOException
    {
        final String shard = readText(in);
        require(isShard(shard));

        return shard;
    }

    /** Returns whether a text is {@link StoreFormat#FIRST_SHARD} or a valid market name. */
    public static boolean isShard(final String text)
    {
        return text.isEmpty() || MarketId.isName(text);
    }

    /** Writes the size of a list as an int32, and then its elements. */
    public static <T> void writeList(final List<T> list, final DataOutput out, final Encoder<T> encoder) throws IOException
    {
        out.writeInt(list.size());
        for (final T element : list)
        {
            encoder.write(element, out);
        }
    }

    public static <T> List<T> readList(final DataInput in, final Decoder<T> decoder) throws IOException
    {
        final List<T> list = new ArrayList<>();
        final int size = in.readInt();
        require(size >= 0);
        while (list.size() < size)
        {
            list.add(decoder.read(in));
        }

        return List.copyOf(list);
    }

    /** Reads the ordinal of a constant as a uint8. */
    public static <T> T readConstant(final DataInput in, final T[] constants) throws IOException
    {
        final int ordinal = in.readUnsignedByte();
        require(ordinal < constants.length);

        return constants[ordinal];
    }

    public static <T> void writeConstant(final T constant, final DataOutput out, final T[] constants) throws IOException
    {
        out.writeByte(List.of(constants).indexOf(constant));
    }

    /** Makes {@link #decode} return null unless a condition holds. */
    public static void require(final boolean isValid) throws IOException
    {
        if (!isValid)
        {
            throw new IOException("the record is malformed");
        }
    }
}
