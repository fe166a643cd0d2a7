package io.belay.crash;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.belay.clock.Hlc;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.KvPinEncoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.MutableDirectBuffer;

/**
 * A synthetic log for a store. Each frame is derived from the seed and its txid, and is one millisecond later than the previous.
 * The first frame sets the newest format. Each compaction frame is followed by a pin, and all other frames are commands.
 */
record KvScript(long seed)
{
    /** Number of recent frames whose old versions are kept by compaction. */
    static final int HISTORY = 400;

    private static final int COMPACTION_PERIOD = 50;
    private static final long CAPACITY_BYTES = 16L << 20;
    private static final int KEY_COUNT = 4000;
    private static final int COUNTER_COUNT = 20;
    private static final int OPS_MAX = 8;
    private static final int SHORT_BYTES_MAX = 300;
    /** Long values span several consecutive pages. */
    private static final int LONG_BYTES_MAX = 20_000;

    /**
     * One operation. {@code value} is the end key of a range, and the number of an add. EXPECT requires the key to have no value.
     */
    record Op(Operation kind, String key, String value, long lifeMs)
    {
    }

    static long timestampOf(final long txid)
    {
        return Hlc.of(txid, 0);
    }

    /** Returns the operations of a frame; none unless it is a command. */
    List<Op> ops(final long txid)
    {
        final SplittableRandom random = new SplittableRandom(new SplittableRandom(seed).nextLong() + txid);

        return txid % COMPACTION_PERIOD <= 1 ? List.of() :
            Stream.generate(() -> op(random)).limit(1 + random.nextInt(OPS_MAX)).toList();
    }

    private static Op op(final SplittableRandom random)
    {
        final int number = random.nextInt(KEY_COUNT);
        final String key = keyOf(number);
        final int percent = random.nextInt(100);
        if (percent < 15)
        {
            return percent < 1 ? new Op(Operation.DELETE_RANGE, key, keyOf(number + 1 + random.nextInt(20)), 0) :
                new Op(percent < 4 ? Operation.EXPECT : Operation.DELETE, key, "", 0);
        }
        if (percent >= 95)
        {
            return new Op(Operation.ADD, "counter-" + number % COUNTER_COUNT, Integer.toString(random.nextInt(-100, 100)), 0);
        }

        final String word = Long.toHexString(random.nextLong());
        final int length = random.nextInt(0 == random.nextInt(30) ? LONG_BYTES_MAX : SHORT_BYTES_MAX);
        final long lifeMs = percent < 25 ? 1 + random.nextInt(2 * HISTORY) : 0;

        return new Op(Operation.PUT, key, word.repeat(length / word.length()), lifeMs);
    }

    /** Returns a fixed-length key, so that keys sort in numeric order. */
    private static String keyOf(final int number)
    {
        return "key-" + (10_000 + number);
    }

    /** Encodes a frame at offset 0 and returns its length. */
    int encode(final long txid, final MutableDirectBuffer buffer)
    {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        if (1 == txid)
        {
            return new KvFormatEncoder().wrapAndApplyHeader(buffer, 0, header).session(1).ticket(txid).capacity(CAPACITY_BYTES)
                .format((short)StoreFormat.NEWEST).creates(BooleanType.T).limit();
        }
        if (0 == txid % COMPACTION_PERIOD)
        {
            return new KvUpkeepEncoder().wrapAndApplyHeader(buffer, 0, header).session(1).ticket(txid)
                .number(timestampOf(Math.max(0, txid - HISTORY))).kind(UpkeepKind.COMPACT).limit();
        }
        if (1 == txid % COMPACTION_PERIOD)
        {
            return new KvPinEncoder().wrapAndApplyHeader(buffer, 0, header).session(1).ticket(txid).pin(txid)
                .timestamp(timestampOf(txid - 1)).durationMs(HISTORY).sent(0).limit();
        }

        return encodeOps(txid, new KvTransactionEncoder().wrapAndApplyHeader(buffer, 0, header));
    }

    private int encodeOps(final long txid, final KvTransactionEncoder command)
    {
        final List<Op> ops = ops(txid);
        command.session(1).ticket(txid).client(1).sequence(txid).start(timestampOf(txid - 1)).sent(timestampOf(txid - 1))
            .attempt(1).previousStart(0).previousSequence(0);
        final KvTransactionEncoder.OpsEncoder rows = command.opsCount(ops.size());
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (final Op op : ops)
        {
            final boolean isAdd = Operation.ADD == op.kind();
            final byte[] value = isAdd ? widestBounds() : op.value().getBytes(US_ASCII);
            rows.next().number(isAdd ? Long.parseLong(op.value()) : op.lifeMs()).valueLength(value.length)
                .keyLength(op.key().length()).kind(op.kind());
            bytes.writeBytes(op.key().getBytes(US_ASCII));
            bytes.writeBytes(value);
        }

        return command.putBytes(bytes.toByteArray(), 0, bytes.size()).limit();
    }

    private static byte[] widestBounds()
    {
        return ByteBuffer.allocate(StoreFormat.BOUNDS_LENGTH).order(ByteOrder.LITTLE_ENDIAN)
            .putLong(Long.MIN_VALUE).putLong(Long.MAX_VALUE).array();
    }
}
