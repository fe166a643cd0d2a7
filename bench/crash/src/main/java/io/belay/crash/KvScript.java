package io.belay.crash;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.MutableDirectBuffer;

/**
 * A synthetic log for a store. Each frame is derived from the seed and its txid, and is one millisecond later than the previous.
 */
record KvScript(long seed)
{
    /** Number of recent frames whose old versions are kept by compaction. */
    static final int HISTORY = 400;

    private static final int COMPACTION_PERIOD = 50;
    private static final int KEY_COUNT = 4000;
    private static final int OPS_MAX = 8;
    private static final int SHORT_BYTES_MAX = 300;
    /** Long values span several consecutive pages. */
    private static final int LONG_BYTES_MAX = 20_000;

    /** One operation. For a range, {@code value} is the end key. EXPECT requires the key to have no value. */
    record Op(OpKind kind, String key, String value, long lifeMs)
    {
    }

    static long timestampOf(final long txid)
    {
        return Hlc.of(txid, 0);
    }

    /** Returns the operations of a frame; none for a compaction frame. */
    List<Op> ops(final long txid)
    {
        final SplittableRandom random = new SplittableRandom(new SplittableRandom(seed).nextLong() + txid);

        return 0 == txid % COMPACTION_PERIOD ? List.of() :
            Stream.generate(() -> op(random)).limit(1 + random.nextInt(OPS_MAX)).toList();
    }

    private static Op op(final SplittableRandom random)
    {
        final int number = random.nextInt(KEY_COUNT);
        final String key = keyOf(number);
        final int percent = random.nextInt(100);
        if (percent < 15)
        {
            return percent < 1 ? new Op(OpKind.DELETE_RANGE, key, keyOf(number + 1 + random.nextInt(20)), 0) :
                new Op(percent < 4 ? OpKind.EXPECT : OpKind.DELETE, key, "", 0);
        }

        final String word = Long.toHexString(random.nextLong());
        final int length = random.nextInt(0 == random.nextInt(30) ? LONG_BYTES_MAX : SHORT_BYTES_MAX);

        return new Op(OpKind.PUT, key, word.repeat(length / word.length()), percent < 25 ? 1 + random.nextInt(2 * HISTORY) : 0);
    }

    /** Returns a fixed-length key, so that keys sort in numeric order. */
    private static String keyOf(final int number)
    {
        return "key-" + (10_000 + number);
    }

    /** Encodes a frame at offset 0 and returns its length. */
    int encode(final long txid, final MutableDirectBuffer buffer)
    {
        final List<Op> ops = ops(txid);
        if (ops.isEmpty())
        {
            return new KvUpkeepEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).session(1).ticket(txid)
                .number(timestampOf(Math.max(0, txid - HISTORY))).kind(UpkeepKind.COMPACT).limit();
        }

        final KvCommandEncoder command = new KvCommandEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(1).ticket(txid).client(1).sequence(txid).start(timestampOf(txid - 1));
        final KvCommandEncoder.OpsEncoder rows = command.opsCount(ops.size());
        final StringBuilder text = new StringBuilder();
        for (final Op op : ops)
        {
            rows.next().number(op.lifeMs()).valueLength(op.value().length()).keyLength(op.key().length()).kind(op.kind());
            text.append(op.key()).append(op.value());
        }

        return command.putBytes(text.toString().getBytes(US_ASCII), 0, text.length()).limit();
    }
}
