package io.belay.transport;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BacklogLimitTest
{
    private static final int WINDOW = 1 << 20;
    private static final int LENGTH = 320;

    private final BacklogLimit limit = new BacklogLimit();
    private long position;
    private long sentPosition;
    private long bulkBytes;

    /** Runs a second, in which other messages keep a backlog of their own, and the sender runs once per period. */
    private void run(final int bytesPerMs, final int periodMs, final int otherBacklog)
    {
        limit.onWindow(WINDOW);
        for (int ms = 1; ms <= 1_000; ms++)
        {
            sentPosition = Math.min(position, sentPosition + (0 == ms % periodMs ? (long)bytesPerMs * periodMs : 0));
            position = Math.max(position, sentPosition + otherBacklog);
            while (position < sentPosition + WINDOW && limit.admits(LENGTH, position, sentPosition + WINDOW, ms * 1_000_000L))
            {
                position += LENGTH;
                bulkBytes += LENGTH;
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1250, 1, 17000", "25000, 1, 101000", "25000, 5, 251000", "500000, 1, 1100000"})
    void shouldKeepTheLinkBusyWithAShortBacklog(final int bytesPerMs, final int periodMs, final int backlogMax)
    {
        run(bytesPerMs, periodMs, 0);

        assertTrue(sentPosition > 950L * bytesPerMs, "sent " + sentPosition);
        assertTrue(position - sentPosition < backlogMax, "backlog " + (position - sentPosition));
    }

    @ParameterizedTest
    @CsvSource({"1250, 8160", "25000, 25000", "125000, 125000"})
    void shouldAllowLongMessagesOnlyOnAFastLink(final int bytesPerMs, final int length)
    {
        run(bytesPerMs, 1, 0);

        assertEquals(length, limit.messageLength());
    }

    @Test
    void shouldGiveBulkDataAShareOfALinkThatOtherMessagesFill()
    {
        run(25_000, 1, WINDOW / 2);

        assertTrue(bulkBytes > sentPosition / 8 && bulkBytes < sentPosition / 4, bulkBytes + " of " + sentPosition);
    }
}
