package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.belay.clock.Hlc;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.sbe.kv.KvAbortEncoder;
import io.belay.sbe.kv.KvAdvanceEncoder;
import io.belay.sbe.kv.KvCommitEncoder;
import io.belay.sbe.kv.KvForgetEncoder;
import io.belay.sbe.kv.KvImportEncoder;
import io.belay.sbe.kv.KvMapEncoder;
import io.belay.sbe.kv.KvPrepareEncoder;
import io.belay.sbe.kv.KvRangeStepEncoder;
import io.belay.sbe.kv.KvResolveEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.RangeStep;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.ToIntBiFunction;

/** Encodes the frames that only sharded stores have. As in {@link TestCommand}, a character of a key is one byte. */
public final class TestShardFrames
{
    /** The other shard of every transaction and transfer. */
    public static final String PEER = "stock-2";

    /** Identifies a transaction, together with {@link TestCommand#SESSION}. */
    public record CommandId(long start, long sequence)
    {
        public byte[] bytes()
        {
            return ByteBuffer.allocate(StoreFormat.ID_LENGTH).putLong(start).putLong(TestCommand.SESSION).putLong(sequence)
                .array();
        }
    }

    /** An item of a KvImport. */
    public record Row(String key, String value, long timestamp, long ttlMs, int valueOffset)
    {
        public Row(final String key, final String value, final long timestamp)
        {
            this(key, value, timestamp, 0, 0);
        }
    }

    private TestShardFrames()
    {
    }

    private static byte[] encode(final ToIntBiFunction<MutableDirectBuffer, MessageHeaderEncoder> encoding)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = encoding.applyAsInt(buffer, new MessageHeaderEncoder());

        return Arrays.copyOf(buffer.byteArray(), length);
    }

    public static byte[] key(final String text)
    {
        return text.getBytes(ISO_8859_1);
    }

    public static byte[] prepare(final CommandId id, final String primary, final byte[] command)
    {
        return encode((buffer, header) -> new KvPrepareEncoder().wrapAndApplyHeader(buffer, 0, header).primaryStart(id.start)
            .primarySequence(id.sequence).primary(primary).putCommand(command, 0, command.length).limit());
    }

    /** @param start the start of the part, which is also the time at which it is sent. */
    public static byte[] prepare(final CommandId id, final TestCommand part, final long start)
    {
        return prepare(id, PEER, part.transaction(id.sequence, start, start));
    }

    public static byte[] commit(final long floor, final String secondaries, final byte[] command)
    {
        return encode((buffer, header) -> new KvCommitEncoder().wrapAndApplyHeader(buffer, 0, header).floor(floor)
            .secondaries(secondaries).putCommand(command, 0, command.length).limit());
    }

    public static byte[] commit(final CommandId id, final TestCommand part, final long floor)
    {
        return commit(floor, PEER + "\n", part.transaction(id.sequence, id.start, id.start));
    }

    public static byte[] abort(final CommandId id)
    {
        return encode((buffer, header) -> new KvAbortEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(TestCommand.SESSION).start(id.start).client(TestCommand.SESSION).sequence(id.sequence).limit());
    }

    /** @param timestamp the commit timestamp, or 0 to discard the part. */
    public static byte[] resolve(final CommandId id, final long timestamp)
    {
        return encode((buffer, header) -> new KvResolveEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(TestCommand.SESSION).start(id.start).client(TestCommand.SESSION).sequence(id.sequence).timestamp(timestamp)
            .limit());
    }

    public static byte[] forget(final byte[] ids)
    {
        return encode((buffer, header) -> new KvForgetEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(TestCommand.SESSION).putIds(ids, 0, ids.length).limit());
    }

    public static byte[] advance(final long floor, final long sent)
    {
        return encode((buffer, header) -> new KvAdvanceEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(TestCommand.SESSION).floor(floor).sent(sent).limit());
    }

    public static byte[] step(final RangeStep step, final long transfer, final String from, final String to, final long timestamp)
    {
        return step(step, transfer, from, to, timestamp, UnroutableRanges.NONE.encode());
    }

    public static byte[] step(
        final RangeStep step, final long transfer, final String from, final String to, final long timestamp,
        final byte[] unroutable)
    {
        return encode((buffer, header) -> new KvRangeStepEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(TestCommand.SESSION).transfer(transfer).timestamp(timestamp).step(step).putFrom(key(from), 0, from.length())
            .putTo(key(to), 0, to.length()).peer(PEER).putUnroutable(unroutable, 0, unroutable.length).limit());
    }

    /** Encodes unroutable ranges, given the start and the end of each. */
    public static byte[] unroutable(final String... bounds)
    {
        RangeMap<Boolean> ranges = RangeMap.of(false);
        for (int i = 0; i < bounds.length; i += 2)
        {
            ranges = ranges.update(key(bounds[i]), key(bounds[i + 1]), (wasUnroutable) -> true);
        }

        return new UnroutableRanges(ranges).encode();
    }

    public static byte[] imports(final long transfer, final long number, final Row... rows)
    {
        return encode((buffer, header) ->
        {
            final KvImportEncoder frame = new KvImportEncoder().wrapAndApplyHeader(buffer, 0, header);
            final KvImportEncoder.ItemsEncoder items =
                frame.session(TestCommand.SESSION).transfer(transfer).number(number).itemsCount(rows.length);
            final StringBuilder bytes = new StringBuilder();
            for (final Row row : rows)
            {
                items.next().timestamp(row.timestamp).ttl(Hlc.of(row.ttlMs, 0)).valueOffset(row.valueOffset)
                    .partLength(row.value.length()).keyLength(row.key.length());
                bytes.append(row.key).append(row.value);
            }

            return frame.putBytes(key(bytes.toString()), 0, bytes.length()).limit();
        });
    }

    /** Encodes a KvMap. A shard reads only the version and the flag, so the rest can be any text. */
    public static byte[] map(final long version, final boolean hasOperation, final String rest)
    {
        final byte[] bytes = ByteBuffer.allocate(ShardRouting.MAP_HEAD_LENGTH + rest.length()).putLong(version)
            .put((byte)(hasOperation ? 1 : 0)).put(key(rest)).array();

        return encode((buffer, header) -> new KvMapEncoder().wrapAndApplyHeader(buffer, 0, header).session(TestCommand.SESSION)
            .putShardMap(bytes, 0, bytes.length).limit());
    }
}
