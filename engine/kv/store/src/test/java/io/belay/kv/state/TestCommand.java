package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvBundleEncoder;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Makes the frames of a shard. A character of a key or a value is one byte, so that text sorts as keys do. */
public final class TestCommand
{
    public static final long SESSION = 7;

    final List<Op> ops = new ArrayList<>();

    record Op(OpKind kind, String key, String value, long number)
    {
    }

    public static TestCommand putting(final String key, final String value)
    {
        return new TestCommand().put(key, value);
    }

    public TestCommand add(final OpKind kind, final String key, final String value, final long number)
    {
        ops.add(new Op(kind, key, value, number));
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
            rows.next().number(op.number).valueLength(op.value.length()).keyLength(op.key.length()).kind(op.kind);
            bytes.append(op.key).append(op.value);
        }

        command.putBytes(bytes.toString().getBytes(ISO_8859_1), 0, bytes.length());

        return Arrays.copyOf(buffer.byteArray(), command.limit());
    }

    public static byte[] upkeep(final UpkeepKind kind, final long number)
    {
        final byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + KvUpkeepEncoder.BLOCK_LENGTH];
        new KvUpkeepEncoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
            .session(SESSION).number(number).kind(kind);

        return frame;
    }

    /** Of any parts, and any number of them. */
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
