package io.belay.bench.flow;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * Reads the arrival times from a file of order events.
 */
public final class OrderTimes
{
    private OrderTimes()
    {
    }

    /**
     * Returns the timestamps of all events in a file.
     *
     * @param orders a LOBSTER message file.
     * @return the timestamps in nanoseconds, in ascending order.
     * @throws UncheckedIOException if the file cannot be read, is malformed, or has no two events with different times.
     */
    public static long[] of(final Path orders)
    {
        try
        {
            final LobsterFile file = LobsterFile.read(orders);
            if (file.count() < 2 || 0 == file.durationNs())
            {
                throw new LobsterFormatException(orders + ": must contain at least two events with different times");
            }

            final OrderEvent event = new OrderEvent();
            final long[] timesNs = new long[file.count()];
            for (int i = 0; i < timesNs.length; i++)
            {
                timesNs[i] = file.event(i, event).timeNs();
            }

            return timesNs;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
