package io.belay.bench.trade;

import java.util.SplittableRandom;

import io.belay.bench.flow.EventSchedule;
import io.belay.bench.flow.MarketFlows;
import io.belay.bench.flow.OrderEvent;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Supplies the payloads that a trading process appends, and the scheduled time of each. Not thread-safe.
 */
final class Orders
{
    private final MarketFlows flows;
    private final EventSchedule schedule;
    private final long lateNsMax;
    private final SplittableRandom random;
    private final UnsafeBuffer bytes;
    private int length;
    private boolean isReady;
    private long startNs = System.nanoTime();
    private long count;
    private long dueNs;

    /**
     * Creates the supplier.
     *
     * @param flows     the order flows of the markets.
     * @param schedule      the schedule of the events.
     * @param lateNsMax the maximum lag. If an event is later than this, the rest of the schedule is shifted. With 0, the schedule
     *                  is never shifted.
     * @param lengthMax the maximum payload length. If this exceeds the length of an event, one payload in eight is padded to a
     *                  random length.
     * @param seed      the seed for the padding lengths.
     */
    Orders(final MarketFlows flows, final EventSchedule schedule, final long lateNsMax, final int lengthMax, final long seed)
    {
        this.flows = flows;
        this.schedule = schedule;
        this.lateNsMax = lateNsMax;
        random = new SplittableRandom(seed);
        bytes = new UnsafeBuffer(new byte[lengthMax]);
    }

    /**
     * Prepares the next payload if necessary, and returns whether it is due.
     *
     * @param nowNs  the current time.
     * @param isNow  whether to make it due immediately. The rest of the schedule is shifted by the same amount.
     * @param isLong whether to pad a newly prepared payload to the maximum length.
     */
    boolean isDue(final long nowNs, final boolean isNow, final boolean isLong)
    {
        if (!isReady)
        {
            prepareNext(isLong);
        }

        final long lateNs = nowNs - dueNs;
        final long moveNs = isNow ? lateNs : 0 == lateNsMax ? 0 : Math.max(0, lateNs - lateNsMax);
        startNs += moveNs;
        dueNs += moveNs;

        return dueNs - nowNs <= 0;
    }

    private void prepareNext(final boolean isLong)
    {
        flows.advance();
        flows.event().copyTo(bytes, 0);
        final int lengthMax = bytes.capacity();
        length = isLong ? lengthMax : lengthMax > OrderEvent.LENGTH && 0 == random.nextInt(8) ?
            random.nextInt(OrderEvent.LENGTH, lengthMax) : OrderEvent.LENGTH;
        for (int i = OrderEvent.LENGTH; i < length; i++)
        {
            bytes.putByte(i, (byte)(number() * 31 + i));
        }

        dueNs = startNs + schedule.dueNs(count++, flows.timeNs());
        isReady = true;
    }

    /** Marks the prepared payload as sent. */
    void sent()
    {
        isReady = false;
    }

    /**
     * Returns the time from which latency is measured. On a fixed schedule this is the scheduled time, however late the event is
     * sent, which avoids coordinated omission.
     */
    long latencyStartNs(final long nowNs)
    {
        return 0 == lateNsMax && schedule.isOpenLoop() ? dueNs : nowNs;
    }

    long dueNs()
    {
        return dueNs;
    }

    int market()
    {
        return flows.market();
    }

    long number()
    {
        return flows.event().number();
    }

    DirectBuffer bytes()
    {
        return bytes;
    }

    int length()
    {
        return length;
    }
}
