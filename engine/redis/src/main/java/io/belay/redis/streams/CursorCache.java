package io.belay.redis.streams;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Keeps cursors open between requests, because opening one can scan a whole journal file. Thread-safe. */
final class CursorCache
{
    static final int COUNT_MAX = 16;

    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(10);

    private final ArrayDeque<JournalCursor> cursors = new ArrayDeque<>();

    /** Removes and returns a cursor that meets a condition, or returns null. */
    synchronized JournalCursor take(final String market, final Predicate<JournalCursor> condition)
    {
        final JournalCursor found =
            cursors.stream().filter((cursor) -> market.equals(cursor.market) && condition.test(cursor)).findFirst().orElse(null);
        cursors.remove(found);
        return found;
    }

    synchronized void put(final JournalCursor cursor)
    {
        cursor.lastUseNs = System.nanoTime();
        cursors.addFirst(cursor);
        if (cursors.size() > COUNT_MAX)
        {
            cursors.removeLast().close();
        }
    }

    synchronized void closeIdle()
    {
        while (!cursors.isEmpty() && System.nanoTime() - cursors.peekLast().lastUseNs > IDLE_NS)
        {
            cursors.removeLast().close();
        }
    }

    synchronized void closeAll()
    {
        cursors.forEach(JournalCursor::close);
        cursors.clear();
    }
}
