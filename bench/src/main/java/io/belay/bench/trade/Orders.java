package io.belay.bench.trade;

import java.util.SplittableRandom;

import io.belay.bench.flow.MarketFlows;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.flow.Pace;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a trading process appends, one after the other, and when each is due. Of one thread.
 */
final class Orders
{
    private final MarketFlows flows;
    private final Pace pace;
    private final long lateNsMax;
    private final SplittableRandom random;
    private final UnsafeBuffer bytes;
    private int length;
    private boolean isReady;
    private long startNs = System.nanoTime();
    private long count;
    private long dueNs;

    /**
     * @param flows     of the markets.
     * @param pace      of them.
     * @param lateNsMax by which they may come late; what would be later moves all that follow. 0 when none may move.
     * @param lengthMax of an append. Where there is room behind an event some have an attachment: most none, a few a long one.
     * @param seed      of the attachments.
     */
    Orders(final MarketFlows flows, final Pace pace, final long lateNsMax, final int lengthMax, final long seed)
    {
        this.flows = flows;
        this.pace = pace;
        this.lateNsMax = lateNsMax;
        random = new SplittableRandom(seed);
        bytes = new UnsafeBuffer(new byte[lengthMax]);
    }

    /**
     * Has the next one ready.
     *
     * @param nowNs  the present time.
     * @param isNow  whether it is due now in any case; those behind it keep their distance.
     * @param isLong whether it shall be as long as one may be.
     * @return whether it is due.
     */
    boolean isDue(final long nowNs, final boolean isNow, final boolean isLong)
    {
        if (!isReady)
        {
            take(isLong);
        }

        final long lateNs = nowNs - dueNs;
        final long moveNs = isNow ? lateNs : 0 == lateNsMax ? 0 : Math.max(0, lateNs - lateNsMax);
        startNs += moveNs;
        dueNs += moveNs;

        return dueNs - nowNs <= 0;
    }

    private void take(final boolean isLong)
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

        dueNs = startNs + pace.dueNs(count++, flows.timeNs());
        isReady = true;
    }

    /** The one that is ready was sent. */
    void sent()
    {
        isReady = false;
    }

    /** From when its time counts: where none may move, that is when it was due, however late it was sent. */
    long sinceNs(final long nowNs)
    {
        return 0 == lateNsMax && pace.isOpenLoop() ? dueNs : nowNs;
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
