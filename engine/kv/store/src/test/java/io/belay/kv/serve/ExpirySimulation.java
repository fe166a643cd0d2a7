package io.belay.kv.serve;

import io.belay.clock.Hlc;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.sbe.kv.KvTimeDecoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Two machines with a replica each, one log, and a client, in simulated true time. Each machine has its own wall clock. The
 * timestamps follow the owner's, jump ahead at a failover, and stall while that clock is behind them.
 */
final class ExpirySimulation
{
    static final long HOUR_MS = 3_600_000;

    private static final long STEP_MS = 5;
    private static final long SLEEP_MS = 50;
    /** A replica sends another frame after RETRY_MS. The standby's replica acts for the owner's after STANDBY_DELAY_MS. */
    private static final long RETRY_MS = 250 + SLEEP_MS;
    private static final long STANDBY_DELAY_MS = 1_000 + SLEEP_MS;
    private static final long STATUS_INTERVAL_MS = 100;
    private static final long CEILING_MS = 3_000;

    final Machine[] machines = { new Machine(), new Machine() };
    /** Applies each frame at the moment that it gets its timestamp. */
    final TestShard reference = new TestShard(new MemoryStore());
    final List<Key> expired = new ArrayList<>();
    final Map<String, Key> living = new LinkedHashMap<>();
    /** The share of the replicas' frames that are lost, the share that are delayed, and the share that arrive twice. */
    int faultPercent;
    long nowMs;
    private final Random random;
    private final StoreConfig config;
    private final List<LogEntry> log = new ArrayList<>();
    private final Queue<Append> appends = new PriorityQueue<>(Comparator.comparingLong(Append::arrivalMs));
    private final NavigableSet<Long> pauseEndsMs = new TreeSet<>(Set.of(0L));
    /** When frames that had to set the TTL clock were lost or delayed, and when outdated ones arrive, which pause it. */
    private final List<Long> clockFaultsMs = new ArrayList<>();
    private int ownerIndex;
    private long epoch = 1;
    private long ownerlessUntilMs;
    private long hlc;
    /** When a frame last advanced the TTL clock, and whether one has done so since the clock was paused. */
    private long lastAdvanceMs;
    private boolean hasMeasuredPause;
    private long sequence;
    private long reportedPresent;

    private record Append(long arrivalMs, DirectBuffer frame, Key key)
    {
        Append(final long arrivalMs, final byte[] frame, final Key key)
        {
            this(arrivalMs, new UnsafeBuffer(frame), key);
        }
    }

    private record LogEntry(long receivedMs, long committedMs, long epoch, long hlc, DirectBuffer frame)
    {
    }

    /** A key with a TTL. Its life is measured between the arrivals of two frames at the owner. */
    static final class Key
    {
        final String name;
        final long ttlMs;
        long writtenMs;
        long expiredMs;
        /** How much of the TTL the exceptions in the guide allow to be lost. */
        long excusedMs;
        /** The duration of the failovers that began while the TTL clock was paused, and the time that no replica has observed. */
        long outageMs;
        /** The faults of frames that have concerned the TTL clock during this key's life, or its expiry. */
        private long frameFaultCount;
        /** Whether the owner's replica was missing while the TTL clock was paused, and while this key was due. */
        private boolean wasClockAbandoned;
        private boolean wasExpiryAbandoned;

        Key(final String name, final long ttlMs)
        {
            this.name = name;
            this.ttlMs = ttlMs;
        }

        long lateMs()
        {
            return expiredMs - writtenMs - ttlMs;
        }

        /**
         * Returns how long replicas may have waited for frames that did not come. The waits add up, because a TTL that begins
         * while the paused clock is overdue sets that clock back for all keys.
         */
        long waitsMs()
        {
            return frameFaultCount * RETRY_MS + (wasClockAbandoned ? STANDBY_DELAY_MS : 0) +
                (wasExpiryAbandoned ? STANDBY_DELAY_MS : 0);
        }

        private boolean isDue(final long timeMs)
        {
            return timeMs >= writtenMs + ttlMs;
        }

        @Override
        public String toString()
        {
            return name + " with a TTL of " + ttlMs + " ms lived from " + writtenMs + " to " + expiredMs;
        }
    }

    /** Runs a replica in the order of {@link ReplicaCycle#doWork}. */
    final class Machine
    {
        long wallOffsetMs;
        /** Until then the replica runs, but receives no frames. */
        long cutOffUntilMs;
        private final TestShard shard = new TestShard(new MemoryStore());
        private final TestLog outbox = new TestLog();
        private StoreMaintenance maintenance;
        private boolean hasCaughtUp;
        private long wakeMs;

        void start()
        {
            maintenance = new StoreMaintenance(config, shard.store, shard.applier, outbox, -++sequence, nowNs());
            shard.setListener(maintenance::onResult);
            hasCaughtUp = false;
            allowUncountedTime();
        }

        void stop()
        {
            maintenance = null;
        }

        boolean isRunning()
        {
            return null != maintenance;
        }

        /** Makes a linearizable read without a lease. */
        void read()
        {
            if (isRunning())
            {
                maintenance.requestReadBarrier();
                wakeMs = nowMs;
            }
        }

        private long wallMs()
        {
            return Hlc.millis(TestShard.FIRST_HLC) + nowMs + wallOffsetMs;
        }

        private boolean hasFrame()
        {
            return nowMs >= cutOffUntilMs && shard.state.txid() < log.size() &&
                log.get((int)shard.state.txid()).committedMs <= nowMs;
        }

        private void cycle()
        {
            if (!isRunning() || (nowMs < wakeMs && !hasFrame()))
            {
                return;
            }

            maintenance.beginCycle(hasCaughtUp, nowNs(), wallMs());
            wakeMs = hasFrame() || !hasCaughtUp ? nowMs : nowMs + SLEEP_MS;
            while (hasFrame())
            {
                final LogEntry entry = log.get((int)shard.state.txid());
                shard.epoch(entry.epoch);
                shard.apply(entry.frame.byteArray(), entry.hlc);
            }

            hasCaughtUp = true;
            maintenance.doWork(this == owner() && nowMs >= Math.max(ownerlessUntilMs, cutOffUntilMs));
            while (!outbox.frames.isEmpty())
            {
                transmit(outbox.frames.remove());
            }
        }
    }

    ExpirySimulation(final Random random, final int format)
    {
        this.random = random;
        config = new StoreConfig("stock", "stock", 1L << 30, TimeUnit.DAYS.toNanos(365), 1, format);
        Stream.of(machines).forEach(Machine::start);
        run(100);
    }

    private long nowNs()
    {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    Machine owner()
    {
        return machines[ownerIndex];
    }

    Machine standby()
    {
        return machines[1 - ownerIndex];
    }

    /** The other machine takes over after a pause, and begins above the clock ceiling. */
    void failOver(final long pauseMs)
    {
        living.values().forEach((key) -> key.outageMs += reference.store.ttlClock().isPaused() ? pauseMs : 0);
        jumpToCeiling();
        ownerIndex = 1 - ownerIndex;
        ownerlessUntilMs = nowMs + pauseMs;
        pauseEndsMs.add(ownerlessUntilMs);
        epoch++;
    }

    /** Returns when the last failover up to a time ended. No key can expire while there is no owner. */
    long lastPauseEndMs(final long timeMs)
    {
        return pauseEndsMs.floor(timeMs);
    }

    /** This alone happens when the owner takes over another market, because all its markets share one clock. */
    void jumpToCeiling()
    {
        hlc = Math.max(hlc, Hlc.of(owner().wallMs() + CEILING_MS, 0));
    }

    /** Sends a put with the timestamp that a replica has last reported to the client. */
    Key put(final String name, final long ttlMs)
    {
        final Key key = new Key(name, ttlMs);
        appends.add(new Append(
            nowMs + STEP_MS, new TestCommand().put(name, "", ttlMs).transaction(++sequence, 0, reportedPresent), key));

        return key;
    }

    private void transmit(final byte[] frame)
    {
        final int fate = random.nextInt(100);
        final boolean isTimeFrame = KvTimeDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(frame), 0);
        if (fate < 2 * faultPercent && (isTimeFrame || reference.store.ttlClock().isPaused()))
        {
            clockFaultsMs.add(nowMs);
        }
        else if (fate < 2 * faultPercent)
        {
            living.values().forEach((key) -> key.frameFaultCount += key.isDue(nowMs) ? 1 : 0);
        }

        if (fate >= 2 * faultPercent)
        {
            appends.add(new Append(nowMs, frame, null));
        }

        if (fate >= faultPercent && (fate < 2 * faultPercent || fate >= 100 - faultPercent))
        {
            final long arrivalMs = nowMs + random.nextInt(2_000);
            appends.add(new Append(arrivalMs, frame, null));
            if (isTimeFrame)
            {
                clockFaultsMs.add(arrivalMs);
            }
        }
    }

    void run(final long ms)
    {
        for (final long endMs = nowMs + ms; nowMs < endMs;)
        {
            nowMs += STEP_MS;
            while (!appends.isEmpty() && appends.peek().arrivalMs <= nowMs)
            {
                receive(appends.remove());
            }

            for (final Machine machine : machines)
            {
                machine.cycle();
            }

            if (!owner().isRunning())
            {
                living.values().forEach(this::noteMissingReplica);
            }

            final Machine selected = owner().isRunning() ? owner() : standby();
            if (0 == nowMs % STATUS_INTERVAL_MS && selected.isRunning() && selected.maintenance.time().isLive())
            {
                reportedPresent = selected.maintenance.time().presentTimestamp();
            }
        }
    }

    private void noteMissingReplica(final Key key)
    {
        key.wasClockAbandoned |= reference.store.ttlClock().isPaused();
        key.wasExpiryAbandoned |= key.isDue(nowMs);
    }

    private void receive(final Append append)
    {
        if (nowMs < ownerlessUntilMs)
        {
            return;
        }

        hlc = Math.max(hlc + 1, Hlc.of(owner().wallMs(), 0));
        onTimestamp();
        log.add(new LogEntry(nowMs, nowMs + STEP_MS * random.nextInt(3), epoch, hlc, append.frame));
        reference.epoch(epoch);
        final long before = reference.store.ttlClock().now();
        reference.apply(append.frame.byteArray(), hlc);
        lastAdvanceMs = reference.store.ttlClock().now() > before ? nowMs : lastAdvanceMs;
        if (null != append.key && reference.store.ttlClock().isPaused() && !hasMeasuredPause)
        {
            allowUncountedTime();
        }

        hasMeasuredPause = reference.store.ttlClock().isPaused() && (hasMeasuredPause || lastAdvanceMs == nowMs);
        for (final Iterator<Key> keys = living.values().iterator(); keys.hasNext();)
        {
            final Key key = keys.next();
            if (null == reference.get(key.name))
            {
                key.expiredMs = nowMs;
                key.frameFaultCount += clockFaultsMs.stream().filter((ms) ->
                    ms > key.writtenMs - RETRY_MS && ms <= nowMs).count();
                expired.add(key);
                keys.remove();
            }
        }

        if (null != append.key)
        {
            append.key.writtenMs = nowMs;
            living.put(append.key.name, append.key);
        }
    }

    /** The owner marks jumps within an epoch. In format 4, the guide allows those of less than a second to shorten TTLs. */
    private void onTimestamp()
    {
        final LogEntry last = log.isEmpty() ? null : log.get(log.size() - 1);
        final long jumpMs = null == last || epoch != last.epoch ? 0 :
            Hlc.millis(hlc) - Hlc.millis(last.hlc) - (nowMs - last.receivedMs);
        hlc = 0 == jumpMs ? hlc : hlc | Hlc.AFTER_JUMP;
        excuse(jumpMs > 0 && jumpMs <= 1_000 ? jumpMs : 0);
    }

    /** In format 5, the guide allows a replica's start, and a TTL right after a jump, to lose the time since the last frame. */
    private void allowUncountedTime()
    {
        living.values().forEach((key) -> key.outageMs += reference.state.hasStrictTtls() ? nowMs - lastAdvanceMs : 0);
    }

    void excuse(final long ms)
    {
        living.values().forEach((key) -> key.excusedMs += reference.state.hasStrictTtls() ? 0 : ms);
    }
}
