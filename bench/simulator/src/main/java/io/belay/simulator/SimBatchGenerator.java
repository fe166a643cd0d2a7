package io.belay.simulator;

import static io.belay.simulator.SimKeys.bytes;

import io.belay.clock.Hlc;
import io.belay.kv.Batch;
import io.belay.kv.SimulatedStoreClient;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/** Generates random keys and commands for the clients of a store. */
final class SimBatchGenerator
{
    /** Few keys, so that commands conflict. Some are prefixes of others, and some contain bytes that are escaped or negative. */
    static final List<String> KEYS = List.of("00", "61", "6100", "610001", "6101", "6162", "62", "62ff", "80", "ff");

    /** The keys that mostly hold numbers. */
    private static final List<String> COUNTERS = KEYS.subList(0, 3);
    /** Numbers at the limits, and values that only resemble numbers. */
    private static final List<String> ODD_NUMBERS = List.of(
        "9223372036854775807", "-9223372036854775808", "9223372036854775808", "-9223372036854775809", "", "-", "-0", "+1", "01");
    private static final int NUMBER_MAX = 100;
    private static final int OLD_KINDS = 12;
    private static final int ALL_KINDS = 19;

    private final SimRandom random;
    private final SimShard shard;

    SimBatchGenerator(final SimRandom random, final SimShard shard)
    {
        this.random = random;
        this.shard = shard;
    }

    String anyKey()
    {
        return random.any(KEYS);
    }

    String anyBound()
    {
        return random.oneIn(3) ? "" : anyKey();
    }

    /**
     * @param start       the timestamp at which the command has read its keys.
     * @param isUpgraded  whether the operations of format 4 may be used.
     * @param readsRanges whether the command may depend on its start timestamp.
     */
    Batch next(final long start, final boolean isUpgraded, final boolean readsRanges)
    {
        final Batch batch = new Batch();
        for (int i = random.nextInt(4); i >= 0; i--)
        {
            final int kind = random.nextInt(isUpgraded ? ALL_KINDS : OLD_KINDS);
            final String key = anyKey();
            final SimKeys.Item item = shard.keys.get(key, start);
            switch (kind < 2 && !readsRanges ? OLD_KINDS - 1 : kind)
            {
                case 0, 1 -> SimulatedStoreClient.readRange(batch, bytes(anyBound()), bytes(anyBound()));
                case 2, 3 -> batch.expect(bytes(key), null == item ? 0 : item.timestamp());
                case 4 -> batch.expire(bytes(key), anyTtl());
                case 5 -> batch.delete(bytes(key));
                case 6 -> SimulatedStoreClient.deleteRange(batch, bytes(anyBound()), bytes(anyBound()));
                case 12 -> batch.putKeepingTtl(bytes(key), anyValue(key));
                case 13 -> batch.putUntil(bytes(key), anyValue(key), anyExpiry());
                case 14 -> batch.expireAt(bytes(key), anyExpiry());
                case 15, 16 -> batch.add(bytes(random.oneIn(8) ? key : random.any(COUNTERS)), anyAddend());
                case 17, 18 -> addWithBounds(batch);
                default -> batch.put(bytes(key), anyValue(key), anyTtl());
            }
        }

        return batch;
    }

    private void addWithBounds(final Batch batch)
    {
        batch.add(bytes(random.any(COUNTERS)), anyAddend(), random.nextBoolean() ? Long.MIN_VALUE : -random.nextInt(NUMBER_MAX),
            random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(NUMBER_MAX));
    }

    private long anyAddend()
    {
        return random.oneIn(10) ? random.any(List.of(Long.MIN_VALUE, Long.MAX_VALUE)) : random.nextLong(-NUMBER_MAX, NUMBER_MAX);
    }

    private byte[] anyValue(final String key)
    {
        if (COUNTERS.contains(key))
        {
            return (random.oneIn(4) ? random.any(ODD_NUMBERS) : Long.toString(anyAddend())).getBytes(StandardCharsets.US_ASCII);
        }

        final int count = random.oneIn(3) ? random.nextInt(SimShard.VALUE_LENGTH_MAX / Long.BYTES) : 1;

        return bytes(HexFormat.of().toHexDigits(random.nextLong()).repeat(count));
    }

    private Duration anyTtl()
    {
        return random.nextBoolean() ? Duration.ofMillis(1 + random.nextInt(SimExpiry.TTL_MS_MAX)) : null;
    }

    /** Returns an absolute expiry, which has sometimes passed. */
    private long anyExpiry()
    {
        return shard.clock() + random.nextLong(-Hlc.of(SimExpiry.TTL_MS_MAX / 4, 0), Hlc.of(SimExpiry.TTL_MS_MAX, 0));
    }
}
