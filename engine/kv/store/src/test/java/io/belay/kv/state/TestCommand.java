package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvBundleEncoder;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.KvPinEncoder;
import io.belay.sbe.kv.KvTimeEncoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes the frames of a shard. Each character of a key or value is one byte, so that strings sort as keys do. */
public final class TestCommand
{
    public static final long SESSION = 7;

    final List<Op> ops = new ArrayList<>();
    long previousSequence;
    long previousStart;

    record Op(Operation kind, String key, String value, long number)
    {
    }

    public static TestCommand putting(final String key, final String value)
    {
        return new TestCommand().put(key, value);
    }

    public TestCommand add(final OpKind kind, final String key, final String value, final long number)
    {
        return add(Operation.get(kind.value()), key, value, number);
    }

    public TestCommand add(final Operation kind, final String key, final String value, final long number)
    {
        ops.add(new Op(kind, key, value, number));
        return this;
    }

    public TestCommand put(final String key, final String value, final long ttlMs)
    {
        return add(Operation.PUT, key, value, ttlMs);
    }

    public TestCommand increment(final String key, final long addend)
    {
        return increment(key, addend, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public TestCommand increment(final String key, final long addend, final long min, final long max)
    {
        final UnsafeBuffer bounds = new UnsafeBuffer(new byte[StoreFormat.BOUNDS_LENGTH]);
        bounds.putLong(0, min, LITTLE_ENDIAN);
        bounds.putLong(Long.BYTES, max, LITTLE_ENDIAN);

        return add(Operation.ADD, key, text(bounds), addend);
    }

    /** Names the command that must be decided before this one. Only a KvTransaction can do that. */
    public TestCommand after(final long sequence, final long start)
    {
        previousSequence = sequence;
        previousStart = start;
        return this;
    }

    public TestCommand put(final String key, final String value)
    {
        return add(OpKind.PUT, key, value, 0);
    }

    public TestCommand delete(final String key)
    {
        return add(OpKind.DELETE, key, "", 0);
    }

    public TestCommand expect(final String key, final long timestamp)
    {
        return add(OpKind.EXPECT, key, "", timestamp);
    }

    public byte[] frame(final long sequence, final long start)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final KvCommandEncoder command = new KvCommandEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        final KvCommandEncoder.OpsEncoder rows =
            command.session(SESSION).ticket(sequence).client(SESSION).sequence(sequence).start(start).opsCount(ops.size());
        final StringBuilder bytes = new StringBuilder();
        for (final Op op : ops)
        {
            rows.next().number(op.number).valueLength(op.value.length()).keyLength(op.key.length())
                .kind(OpKind.get(op.kind.value()));
            bytes.append(op.key).append(op.value);
        }

        command.putBytes(bytes.toString().getBytes(ISO_8859_1), 0, bytes.length());

        return Arrays.copyOf(buffer.byteArray(), command.limit());
    }

    /** Encodes the first attempt of a KvTransaction. */
    public byte[] transaction(final long sequence, final long start, final long sent)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final KvTransactionEncoder command = new KvTransactionEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        final KvTransactionEncoder.OpsEncoder rows = command.session(SESSION).ticket(sequence).client(SESSION).sequence(sequence)
            .start(start).sent(sent).previousStart(previousStart).previousSequence(previousSequence).attempt(1)
            .opsCount(ops.size());
        final StringBuilder bytes = new StringBuilder();
        for (final Op op : ops)
        {
            rows.next().number(op.number).valueLength(op.value.length()).keyLength(op.key.length()).kind(op.kind);
            bytes.append(op.key).append(op.value);
        }

        command.putBytes(bytes.toString().getBytes(ISO_8859_1), 0, bytes.length());

        return Arrays.copyOf(buffer.byteArray(), command.limit());
    }

    /** Encodes a KvFormat that creates a store. */
    public static byte[] create(final int format, final long capacity)
    {
        return format(format, BooleanType.T, capacity);
    }

    /** Encodes a KvFormat that upgrades a store. */
    public static byte[] upgrade(final int format)
    {
        return format(format, BooleanType.F, 0);
    }

    private static byte[] format(final int format, final BooleanType creates, final long capacity)
    {
        final byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + KvFormatEncoder.BLOCK_LENGTH];
        new KvFormatEncoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
            .session(SESSION).capacity(capacity).format((short)format).creates(creates);

        return frame;
    }

    public static byte[] pin(final long id, final long timestamp, final long durationMs)
    {
        return pin(id, timestamp, durationMs, 0);
    }

    public static byte[] pin(final long id, final long timestamp, final long durationMs, final long sent)
    {
        final byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + KvPinEncoder.BLOCK_LENGTH];
        new KvPinEncoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
            .session(SESSION).pin(id).timestamp(timestamp).durationMs(durationMs).sent(sent);

        return frame;
    }

    public static byte[] time(final long ttlClock, final long basis, final long wallClock)
    {
        final byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + KvTimeEncoder.BLOCK_LENGTH];
        new KvTimeEncoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
            .session(SESSION).ttlClock(ttlClock).basis(basis).wallClock(wallClock);

        return frame;
    }

    public static byte[] upkeep(final UpkeepKind kind, final long number)
    {
        final byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + KvUpkeepEncoder.BLOCK_LENGTH];
        new KvUpkeepEncoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
            .session(SESSION).number(number).kind(kind);

        return frame;
    }

    /** Encodes a KvBundle, without validating the parts or their number. */
    public static byte[] bundle(final List<byte[]> parts)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final KvBundleEncoder bundle = new KvBundleEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        final KvBundleEncoder.PartsEncoder rows = bundle.partsCount(parts.size());
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (final byte[] part : parts)
        {
            rows.next().length(part.length);
            bytes.writeBytes(part);
        }

        bundle.putBytes(bytes.toByteArray(), 0, bytes.size());

        return Arrays.copyOf(buffer.byteArray(), bundle.limit());
    }

    public static DirectBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(ISO_8859_1));
    }

    public static String text(final DirectBuffer buffer)
    {
        return new String(Keys.copy(buffer), ISO_8859_1);
    }
}
