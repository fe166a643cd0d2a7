package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.belay.kv.wire.Keys;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Serialises the contents of a replica. This is the snapshot format, and is independent of the storage engine.
 * <p>
 * A stream begins with an 8-byte magic that includes the format version. The entries follow, the state first. Each consists of
 * the table number, the key length and the value length (1, 2 and 4 bytes, big-endian), the key and the value. The byte 255 ends
 * the stream. Writing, loading and verifying all recompute the digest and compare it with the state.
 */
public final class StoreStream
{
    /** The magic without its last character, which is the digit of the format. */
    private static final byte[] MAGIC = "BELAYKV".getBytes(US_ASCII);
    private static final int END = 0xFF;
    /** Leaves room for the state of later formats, so that they can be recognized. */
    private static final int STATE_BYTES_MAX = 4096;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final List<Table> IN_ORDER = Stream.of(Table.values()).sorted(Comparator.comparingInt(Table::number)).toList();

    /** Receives the entries of a stream. The buffers are valid only during the call. */
    @FunctionalInterface
    public interface EntryHandler
    {
        void onEntry(Table table, DirectBuffer key, DirectBuffer value);
    }

    private StoreStream()
    {
    }

    /**
     * Returns the state stored in the tables, or an initial state if there is none.
     *
     * @throws UnknownFormatException if a newer version has written the tables.
     */
    public static ShardState stateOf(final Tables tables, final long marketId)
    {
        final Tables.Cursor cursor = tables.cursor(Table.STATE);
        if (cursor.first())
        {
            return stateIn(cursor.key(), cursor.value(), marketId);
        }

        final ShardState state = new ShardState();
        state.marketId = marketId;

        return state;
    }

    private static ShardState stateIn(final DirectBuffer key, final DirectBuffer value, final long marketId)
    {
        final ShardState state = ShardState.decode(key.getByte(0), value);
        if (null == state || marketId != state.marketId)
        {
            throw new CorruptStoreException(null == state ? "the state entry is corrupt" : "the data belongs to another market");
        }

        return state;
    }

    /**
     * Reads all entries and checks them against the state.
     *
     * @throws CorruptStoreException if the entries do not match the state's digest and size.
     */
    public static void verify(final Tables tables, final long marketId) throws IOException
    {
        walk(tables, marketId, null);
    }

    /**
     * Writes the tables to a stream.
     *
     * @return the state that was written.
     * @throws CorruptStoreException as for {@link #verify}; the stream then lacks its end marker.
     */
    public static ShardState write(final Tables tables, final long marketId, final OutputStream target) throws IOException
    {
        final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
        out.write(MAGIC);
        out.write('0' + stateOf(tables, marketId).format);
        final ShardState state = walk(tables, marketId, out);
        out.write(END);
        out.flush();

        return state;
    }

    private static ShardState walk(final Tables tables, final long marketId, final DataOutputStream out) throws IOException
    {
        final ShardState state = stateOf(tables, marketId);
        final ShardState sum = new ShardState();
        final byte[] bytes = new byte[ScratchBuffer.KEY_BYTES + ScratchBuffer.VALUE_BYTES];
        final UnsafeBuffer key = new UnsafeBuffer(bytes);
        final UnsafeBuffer value = new UnsafeBuffer(bytes);
        for (final Table table : IN_ORDER)
        {
            final Tables.Cursor cursor = tables.cursor(table);
            for (boolean isAtKey = cursor.first(); isAtKey && sum.used <= state.used; isAtKey = cursor.next())
            {
                final int keyLength = cursor.key().capacity();
                final int valueLength = cursor.value().capacity();
                requireLengths(keyLength, valueLength);
                cursor.key().getBytes(0, bytes, 0, keyLength);
                cursor.value().getBytes(0, bytes, keyLength, valueLength);
                key.wrap(bytes, 0, keyLength);
                value.wrap(bytes, keyLength, valueLength);
                sum.count(Table.STATE == table ? 0 : 1, table, key, value);
                if (null != out)
                {
                    out.write(table.number());
                    out.writeShort(keyLength);
                    out.writeInt(valueLength);
                    out.write(bytes, 0, keyLength + valueLength);
                }
            }
        }

        requireEqual(state, sum);

        return state;
    }

    private static void requireLengths(final int keyLength, final int valueLength)
    {
        if (keyLength < 1 || keyLength >= ScratchBuffer.KEY_BYTES || valueLength < 0 || valueLength > ScratchBuffer.VALUE_BYTES)
        {
            throw new CorruptStoreException("an entry has a key of " + keyLength + " and a value of " + valueLength + " bytes");
        }
    }

    private static void requireEqual(final ShardState state, final ShardState sum)
    {
        if (state.digest != sum.digest || state.used != sum.used)
        {
            throw new CorruptStoreException("the entries do not match the stored digest");
        }
    }

    /** Returns the state of a stream, reading only its beginning. */
    public static ShardState stateOf(final InputStream source, final long marketId) throws IOException
    {
        return read(source, marketId, null);
    }

    /**
     * Loads the entries of a stream into empty tables, without committing.
     *
     * @throws CorruptStoreException if the stream is corrupt, incomplete, or not from this market's store.
     */
    public static void load(final InputStream source, final long marketId, final OrderedStore target) throws IOException
    {
        read(source, marketId, target::put);
    }

    /**
     * Passes the entries of a stream to a handler, and returns its state.
     *
     * @param target null to read only the state.
     * @throws CorruptStoreException as for {@link #load}.
     */
    public static ShardState read(final InputStream source, final long marketId, final EntryHandler target) throws IOException
    {
        final DataInputStream in = new DataInputStream(new BufferedInputStream(source, BUFFER_BYTES));
        if (!Arrays.equals(MAGIC, in.readNBytes(MAGIC.length)))
        {
            throw new CorruptStoreException("the file is not a store snapshot");
        }

        try
        {
            final int format = in.readUnsignedByte() - '0';
            final ShardState state = readEntries(in, marketId, target);
            if (format != state.format)
            {
                throw new CorruptStoreException("the snapshot's magic does not match the format of its state");
            }

            return state;
        }
        catch (final EOFException ex)
        {
            throw new CorruptStoreException("the snapshot is truncated");
        }
    }

    private static ShardState readEntries(final DataInputStream in, final long marketId, final EntryHandler target)
        throws IOException
    {
        final ShardState sum = new ShardState();
        final ScratchBuffer keyBuffer = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
        ScratchBuffer valueBuffer = new ScratchBuffer(STATE_BYTES_MAX);
        byte[] bytes = new byte[valueBuffer.buffer.capacity() + ScratchBuffer.KEY_BYTES];
        final ScratchBuffer lastKeyBuffer = new ScratchBuffer(1 + ScratchBuffer.KEY_BYTES);
        final ScratchBuffer sortKeyBuffer = new ScratchBuffer(1 + ScratchBuffer.KEY_BYTES);
        DirectBuffer last = lastKeyBuffer.first(0);
        ShardState state = null;
        for (int number = in.readUnsignedByte(); END != number || null == state; number = in.readUnsignedByte())
        {
            final int keyLength = in.readUnsignedShort();
            final int valueLength = in.readInt();
            requireLengths(keyLength, valueLength);
            if (null != target && valueLength > valueBuffer.buffer.capacity())
            {
                valueBuffer = new ScratchBuffer(ScratchBuffer.VALUE_BYTES);
                bytes = new byte[ScratchBuffer.VALUE_BYTES + ScratchBuffer.KEY_BYTES];
            }

            final int lastNumber = null != state && state.isUpgraded() ? IN_ORDER.size() - 1 : Table.ANSWERS.number();
            if (number > lastNumber || (null == state) != (0 == number) || valueLength > valueBuffer.buffer.capacity())
            {
                throw new CorruptStoreException("an entry of table " + number + " is invalid at this position");
            }

            in.readFully(bytes, 0, keyLength + valueLength);
            keyBuffer.buffer.putBytes(0, bytes, 0, keyLength);
            valueBuffer.buffer.putBytes(0, bytes, keyLength, valueLength);
            state = null == state ? stateIn(keyBuffer.first(keyLength), valueBuffer.first(valueLength), marketId) : state;
            if (null == target)
            {
                return state;
            }

            sortKeyBuffer.buffer.putByte(0, (byte)number);
            final DirectBuffer sortKey = sortKeyBuffer.copy(1, keyBuffer.first(keyLength));
            if (Keys.compare(sortKey, last) <= 0)
            {
                throw new CorruptStoreException("an entry of table " + number + " is out of order");
            }

            last = lastKeyBuffer.copy(0, sortKey);
            sum.count(0 == number ? 0 : 1, IN_ORDER.get(number), keyBuffer.first(keyLength), valueBuffer.first(valueLength));
            target.onEntry(IN_ORDER.get(number), keyBuffer.first(keyLength), valueBuffer.first(valueLength));
        }

        requireEqual(state, sum);

        return state;
    }
}
