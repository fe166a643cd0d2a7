package io.belay.redis.keys;

import io.belay.redis.command.CommandException;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;

/** Maps the cursors of {@code SCAN}, which clients parse as integers, to the keys at which the scans continue. Thread-safe. */
final class ScanCursors
{
    static final int COUNT_MAX = 16_384;

    private static final byte[] FIRST_KEY = {};

    private final Map<Long, Position> positions = new LinkedHashMap<>();

    /** Random, so that the cursor of another gateway is rejected, and small enough for the numbers of JavaScript. */
    private long lastCursor = new SecureRandom().nextLong(1L << 40, 1L << 52);

    private record Position(Key key, long previousCursor)
    {
    }

    static long parse(final String text)
    {
        try
        {
            return Long.parseUnsignedLong(text);
        }
        catch (final NumberFormatException ex)
        {
            throw new CommandException("ERR invalid cursor");
        }
    }

    /** Returns the first key of the next page. The cursor stays valid until its successor is used, so a call can be repeated. */
    synchronized byte[] resume(final long cursor)
    {
        if (0 == cursor)
        {
            return FIRST_KEY;
        }

        final Position position = positions.get(cursor);
        if (null == position)
        {
            throw new CommandException("ERR invalid cursor: it has expired or is from another gateway. Start again from 0");
        }

        positions.remove(position.previousCursor());
        return position.key().bytes();
    }

    synchronized long add(final byte[] key, final long previousCursor)
    {
        if (positions.size() >= COUNT_MAX)
        {
            positions.remove(positions.keySet().iterator().next());
        }

        positions.put(++lastCursor, new Position(new Key(key), previousCursor));
        return lastCursor;
    }
}
