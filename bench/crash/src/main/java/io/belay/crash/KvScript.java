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
 * Stands in for the log of a store: each frame follows from the seed and its txid, and comes a millisecond after the last.
 */
record KvScript(long seed)
{
    /** Of frames, whose old versions compaction leaves. */
    static final int HISTORY = 400;

    private static final int COMPACTION_PERIOD = 50;
    private static final int KEY_COUNT = 4000;
    private static final int OPS_MAX = 8;
    private static final int SHORT_BYTES_MAX = 300;
    /** Several pages in a row. */
    private static final int LONG_BYTES_MAX = 20_000;

    /** The value of a range is its end. EXPECT wants the key to have no value. */
    record Op(OpKind kind, String key, String value, long lifeMs)
    {
    }

    static long timestampOf(final long txid)
    {
        return Hlc.of(txid, 0);
    }

    /** None for a frame of compaction. */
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

    /** All have one length, so they sort as their numbers do. */
    private static String keyOf(final int number)
    {
        return "key-" + (10_000 + number);
    }

    /** From 0 on; answers the length. */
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
