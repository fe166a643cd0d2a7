package io.belay.bench.flow;

/**
 * Determines the scheduled send time of each event in a flow.
 */
public final class EventSchedule
{
    private final double intervalNs;
    private final double speed;

    private EventSchedule(final double intervalNs, final double speed)
    {
        this.intervalNs = intervalNs;
        this.speed = speed;
    }

    /**
     * Returns a schedule with a fixed rate, which ignores the events' own timestamps.
     *
     * @param ratePerSecond the number of events per second; must be positive.
     */
    public static EventSchedule fixedRate(final double ratePerSecond)
    {
        return new EventSchedule(1_000_000_000.0 / ratePerSecond, 0);
    }

    /**
     * Returns a schedule that follows the events' own timestamps, preserving bursts and pauses.
     *
     * @param speed the speed-up factor; must be positive.
     */
    public static EventSchedule recordedTimes(final double speed)
    {
        return new EventSchedule(0, speed);
    }

    /**
     * Returns a closed-loop schedule, in which each event is sent as soon as the client accepts it.
     */
    public static EventSchedule asap()
    {
        return new EventSchedule(0, 0);
    }

    /**
     * Returns whether events have scheduled times. Otherwise each event is due as soon as it can be sent.
     */
    public boolean isOpenLoop()
    {
        return intervalNs > 0 || speed > 0;
    }

    /**
     * Returns the scheduled time of an event, in nanoseconds from the start of the run.
     *
     * @param index  the index of the event, from 0.
     * @param timeNs the event's timestamp, relative to that of the first event.
     */
    public long dueNs(final long index, final long timeNs)
    {
        return intervalNs > 0 ? (long)(index * intervalNs) : speed > 0 ? (long)(timeNs / speed) : 0;
    }
}
