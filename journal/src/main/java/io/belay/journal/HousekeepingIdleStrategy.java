package io.belay.journal;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

import io.belay.support.api.PublicApi;
import org.agrona.concurrent.IdleStrategy;

/**
 * The idle strategy for {@link JournalHousekeeping}. It continues immediately after urgent work, pauses for 10 ms after other
 * work, and backs off to 20 ms when there is no work. Not thread-safe. {@link ChronicleJournal} has an example.
 */
@PublicApi
public final class HousekeepingIdleStrategy implements IdleStrategy
{
    /** Long compared with one unit of housekeeping work, because each unit slows down concurrent fsyncs of the journal. */
    static final long PAUSE_NS = 10_000_000;
    static final long PARK_NS_MIN = PAUSE_NS;
    static final long PARK_NS_MAX = 20_000_000;

    private final LongConsumer parker;
    private long parkNs = PARK_NS_MIN;

    /** Creates the strategy. */
    public HousekeepingIdleStrategy()
    {
        this(LockSupport::parkNanos);
    }

    HousekeepingIdleStrategy(final LongConsumer parker)
    {
        this.parker = parker;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount >= JournalHousekeeping.URGENT)
        {
            reset();
        }
        else if (workCount > 0)
        {
            reset();
            parker.accept(PAUSE_NS);
        }
        else
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        parker.accept(parkNs);
        parkNs = Math.min(2 * parkNs, PARK_NS_MAX);
    }

    @Override
    public void reset()
    {
        parkNs = PARK_NS_MIN;
    }

    @Override
    public String alias()
    {
        return "housekeeping";
    }
}
