package io.belay.simulator;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvTimeDecoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.KvUpkeepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the TTL clock of a store against the true time of the world. Invariant: no key expires before its TTL has passed, except
 * as the guide's section "Expiry" allows for format 4, and every key expires soon afterwards once all faults are healed.
 */
final class SimExpiry
{
    static final int TTL_MS_MAX = 3_000;

    private static final long MS = 1_000_000L;
    /** A step of the owner's wall clock that is shorter than this may go unnoticed. */
    private static final long UNNOTICED_STEP_NS = 1_000 * MS;
    /** How far timestamps may jump without the owner's mark. */
    private static final long UNMARKED_JUMP_NS = 3 * MS;
    /** How far timestamps jump at a failover between nodes whose clocks agree. */
    private static final long FAILOVER_JUMP_NS = 3_000 * MS;
    /** How long a key may outlive its TTL in a healed world, in which owners may still change. */
    private static final long LATE_NS_MAX = 1_500 * MS;

    private final SimWorld world;
    private final Map<String, Life> lives = new TreeMap<>();
    private final List<WallClockReading> trustedReadings = new ArrayList<>();
    private SimEntry previous;
    private boolean allowsExceptions = true;

    /** The value of the TTL clock according to the wall clock of a starting replica, and the true time. */
    private record WallClockReading(long ttlNow, long timeNs)
    {
    }

    /** The TTL of one key. */
    private static final class Life
    {
        private final long ttlNs;
        private final long startNs;
        /** The value of the TTL clock at which the key expires. */
        private final long expiry;
        /** By how much the exceptions allow the TTL to be shortened. */
        private long allowanceNs;

        private Life(final long ttlNs, final long startNs, final long expiry)
        {
            this.ttlNs = ttlNs;
            this.startNs = startNs;
            this.expiry = expiry;
        }
    }

    SimExpiry(final SimWorld world)
    {
        this.world = world;
    }

    void allowExceptions(final boolean isAllowed)
    {
        allowsExceptions = isAllowed;
    }

    /** Records the TTLs of a command that has taken effect. In format 3 a TTL is not a minimum. */
    void onCommitted(final SimEntry frame, final SimCommand command, final SimKeys keys, final boolean isUpgraded)
    {
        for (final SimCommand.Op op : command.ops())
        {
            final SimKeys.Item item = keys.get(op.key(), SimKeys.NEVER);
            if (op.hasAbsoluteExpiry())
            {
                lives.remove(op.key());
            }
            else if (op.setsExpiry() && null != item)
            {
                final Life life = new Life(op.number() * MS, frame.sentNs, item.expiry());
                life.allowanceNs = isUpgraded ? 0 : life.ttlNs;
                trustedReadings.stream().filter((reading) -> reading.timeNs >= life.startNs)
                    .forEach((reading) -> allow(life, reading));
                lives.put(op.key(), life);
            }
        }

        lives.keySet().retainAll(
            keys.scan("", "", SimKeys.NEVER).stream().filter(SimKeys.Item::hasTtl).map(SimKeys.Item::key).toList());
    }

    /** Grants the exception for a step of the owner's wall clock that a message reveals before a KvTime frame corrects it. */
    void onMessage(final SimEntry frame, final byte[] message)
    {
        final long jumpNs =
            null == previous ? 0 : (Hlc.millis(frame.hlc) - Hlc.millis(previous.hlc)) * MS - (frame.sentNs - previous.sentNs);
        if (jumpNs > MS)
        {
            final long allowanceNs = allowanceNs(jumpNs, frame.epoch != previous.epoch, new UnsafeBuffer(message));
            lives.values().forEach((life) -> life.allowanceNs += allowanceNs);
        }

        previous = frame;
    }

    private long allowanceNs(final long jumpNs, final boolean isNewEpoch, final DirectBuffer message)
    {
        final int templateId = Entry.templateId(message, 0);
        if (KvCommandDecoder.TEMPLATE_ID == templateId)
        {
            return Math.max(0, jumpNs - (isNewEpoch ? FAILOVER_JUMP_NS : 0));
        }

        if (isNewEpoch || KvTimeDecoder.TEMPLATE_ID == templateId)
        {
            return 0;
        }

        if (KvTransactionDecoder.TEMPLATE_ID != templateId && !isTickWithSendTime(message))
        {
            return jumpNs;
        }

        // A replica with a fast clock underestimates a step by what that clock has gained.
        final long gainedNs = byFastestClock(TTL_MS_MAX * MS) - TTL_MS_MAX * MS;

        return jumpNs > UNNOTICED_STEP_NS + gainedNs ? 0 : Math.min(jumpNs, UNNOTICED_STEP_NS);
    }

    private static boolean isTickWithSendTime(final DirectBuffer message)
    {
        if (KvUpkeepDecoder.TEMPLATE_ID != Entry.templateId(message, 0))
        {
            return false;
        }

        final KvUpkeepDecoder upkeep = new KvUpkeepDecoder().wrapAndApplyHeader(message, 0, new MessageHeaderDecoder());

        return UpkeepKind.TICK == upkeep.kind() && 0 != upkeep.number();
    }

    /**
     * Grants the exception for a replica that is starting, and so must trust its wall clock.
     *
     * @param ttlNow the value of the TTL clock according to that wall clock.
     */
    void onWallClockTrusted(final long ttlNow)
    {
        final WallClockReading reading = new WallClockReading(ttlNow, world.nowNs());
        trustedReadings.add(reading); // It also concerns TTLs that have begun, but are not committed yet.
        lives.values().forEach((life) -> allow(life, reading));
    }

    private void allow(final Life life, final WallClockReading reading)
    {
        final long usedNs = life.ttlNs - (Hlc.millis(life.expiry) - Hlc.millis(reading.ttlNow)) * MS;
        life.allowanceNs = Math.max(life.allowanceNs, usedNs - byFastestClock(reading.timeNs - life.startNs));
    }

    void onExpired(final String key, final SimEntry frame)
    {
        final Life life = lives.remove(key);
        if (null != life)
        {
            life.allowanceNs = allowsExceptions ? life.allowanceNs : UNMARKED_JUMP_NS;
            final long livedNs = byFastestClock(world.nowNs() - life.startNs);
            world.tally().onStoreAnswer(life.allowanceNs < life.ttlNs ? "expiry checked" : "expiry excepted");
            Property.LASTS.check(livedNs + life.allowanceNs + MS >= life.ttlNs, () -> frame + " expires key " + key + " after " +
                livedNs / MS + " ms, but its TTL is " + life.ttlNs / MS + " ms, less an allowance of " + life.allowanceNs / MS);
        }
    }

    /** No algorithm can tell that a clock runs fast, so durations are counted by the fastest monotonic clock if one does. */
    private long byFastestClock(final long durationNs)
    {
        final int perMille = world.nodes().stream().mapToInt(SimNode::driftPerMille).max().orElseThrow();

        return durationNs + durationNs * Math.max(0, perMille) / 1_000;
    }

    /** Checks that all keys with a TTL expire in time without the help of any client. The store must have format 4. */
    void checkAllExpire()
    {
        final long healedNs = world.nowNs();
        while (!lives.isEmpty())
        {
            lives.forEach((key, life) ->
            {
                final long waitedNs = world.nowNs() - Math.max(healedNs, life.startNs);
                Property.EXPIRES.check(waitedNs < life.ttlNs * 1_000 / (1_000 - SimLeases.DRIFT_PER_MILLE_MAX) + LATE_NS_MAX,
                    () -> "key " + key + " has a TTL of " + life.ttlNs / MS + " ms, but exists after " + waitedNs / MS + " ms");
            });
            world.passChecked(SimNode.HEARTBEAT_NS);
        }
    }
}
