package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.belay.kv.wire.StoreFormat;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/** Imitates what a version with the next format would store. */
public final class FutureFormat
{
    private static final int FORMAT = StoreFormat.NEWEST + 1;

    private FutureFormat()
    {
    }

    /** Commits a state entry of that format. */
    public static void commit(final TestShard shard)
    {
        shard.state.format = FORMAT;
        shard.store.commit();
    }

    /** Returns a snapshot of that format, up to the end of its state entry. */
    public static byte[] snapshot()
    {
        final ShardState state = new ShardState();
        state.format = FORMAT;
        final UnsafeBuffer value = new UnsafeBuffer(new byte[1024]);
        final int length = state.store(value);

        final byte[] snapshot = new byte[16 + length];
        ByteBuffer.wrap(snapshot).put(("BELAYKV" + FORMAT).getBytes(US_ASCII)).put((byte)Table.STATE.number())
            .putShort((short)1).putInt(length).put((byte)FORMAT).put(value.byteArray(), 0, length);

        return snapshot;
    }
}
