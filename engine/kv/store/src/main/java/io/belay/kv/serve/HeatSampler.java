package io.belay.kv.serve;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.belay.kv.state.CommandResult;
import io.belay.kv.state.WriteListener;
import io.belay.kv.wire.HeatSeries;
import io.belay.kv.wire.HeatSummary;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Samples the reads, writes and conflicts of one replica by key and minute. It is not part of the replicated state. Counting
 * allocates nothing; summarising does, once a minute and for each report. Not thread-safe.
 */
final class HeatSampler implements WriteListener
{
    /** A longer time between two duty cycles means that the process was paused. */
    private static final long CYCLE_GAP_MS_MAX = 2_000;

    private final boolean isEnabled;
    private final KeySample reads = new KeySample();
    private final KeySample readBytes = new KeySample();
    private final KeySample writes = new KeySample();
    private final KeySample writtenBytes = new KeySample();
    private final KeySample conflicts = new KeySample();
    /** The encoded summaries of past minutes, by their ids. */
    private final NavigableMap<Long, byte[]> history = new TreeMap<>();
    private boolean isCountingFrames;
    private long lastCycleMs;
    /** The end of the current minute, or 0 before the first duty cycle. */
    private long minuteEndMs;
    private long missedMs;

    HeatSampler(final boolean isEnabled)
    {
        this.isEnabled = isEnabled;
    }

    /** @param isFollowing whether the next frames are new ones, rather than ones that the replica replays to catch up. */
    void beginCycle(final boolean isFollowing, final long nowMs)
    {
        final boolean hasMissed = !isCountingFrames || Math.abs(nowMs - lastCycleMs) > CYCLE_GAP_MS_MAX;
        missedMs += hasMissed ? Math.max(0, Math.min(nowMs, minuteEndMs) - lastCycleMs) : 0;
        // If the clock is set back by less than a minute, the current minute lasts longer.
        if (isEnabled && (nowMs >= minuteEndMs || nowMs < minuteEndMs - 2 * HeatSeries.MINUTE_MS))
        {
            beginMinute(nowMs / HeatSeries.MINUTE_MS);
            missedMs = hasMissed ? nowMs % HeatSeries.MINUTE_MS : 0;
        }

        isCountingFrames = isEnabled && isFollowing;
        lastCycleMs = nowMs;
    }

    private void beginMinute(final long minute)
    {
        addCurrentMinute(history);
        history.headMap(HeatSeries.firstIdIn(minute + 1 - HeatSeries.MINUTES_MAX)).clear();
        history.tailMap(HeatSeries.firstIdIn(minute)).clear();
        Stream.of(HeatSeries.values()).map(this::sampleOf).forEach(KeySample::clear);
        minuteEndMs = (minute + 1) * HeatSeries.MINUTE_MS;
    }

    private void addCurrentMinute(final Map<Long, byte[]> summaries)
    {
        if (0 == minuteEndMs)
        {
            return;
        }

        for (final HeatSeries series : HeatSeries.values())
        {
            summaries.put(series.idIn(minuteEndMs / HeatSeries.MINUTE_MS - 1),
                new HeatSummary(missedMs, SampleReducer.reduce(sampleOf(series).estimates())).encode());
        }
    }

    private KeySample sampleOf(final HeatSeries series)
    {
        return switch (series)
        {
            case READS -> reads;
            case READ_BYTES -> readBytes;
            case WRITES -> writes;
            case WRITTEN_BYTES -> writtenBytes;
            case CONFLICTS -> conflicts;
        };
    }

    /**
     * Counts a key of a response.
     *
     * @param count 1, or 0 for a further part of a long value.
     */
    void onRead(final DirectBuffer buffer, final int keyOffset, final int keyLength, final int count, final int bytes)
    {
        if (isEnabled)
        {
            reads.add(buffer, keyOffset, keyLength, count);
            readBytes.add(buffer, keyOffset, keyLength, bytes);
        }
    }

    @Override
    public void onWrite(final DirectBuffer key, final int valueLength)
    {
        if (isCountingFrames)
        {
            writes.add(key, 0, key.capacity(), 1);
            writtenBytes.add(key, 0, key.capacity(), (long)key.capacity() + valueLength);
        }
    }

    void onResult(final CommandResult result)
    {
        if (isCountingFrames && ResultCode.CONFLICT == result.code() && result.isCommand() && !result.isDuplicate())
        {
            conflicts.add(result.key(), 0, result.key().capacity(), 1);
        }
    }

    /** Adds the summaries from an id on to a page, until that is full. There are none if the sampler is disabled. */
    void addSummaries(final DirectBuffer from, final PageWriter page)
    {
        final long firstId = Long.BYTES == from.capacity() ? from.getLong(0, BIG_ENDIAN) : 0;
        if (addAll(history.tailMap(firstId), page))
        {
            final NavigableMap<Long, byte[]> current = new TreeMap<>();
            addCurrentMinute(current);
            addAll(current.tailMap(firstId), page);
        }
    }

    private static boolean addAll(final Map<Long, byte[]> summaries, final PageWriter page)
    {
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
        for (final Map.Entry<Long, byte[]> summary : summaries.entrySet())
        {
            key.putLong(0, summary.getKey(), BIG_ENDIAN);
            if (!page.addEntry(key, 0, new UnsafeBuffer(summary.getValue())))
            {
                return false;
            }
        }

        return true;
    }
}
