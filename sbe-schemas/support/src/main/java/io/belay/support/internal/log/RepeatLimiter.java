package io.belay.support.internal.log;

import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Passes on the first few identical messages of a period, and counts the others. Not thread-safe. */
final class RepeatLimiter
{
    static final int REPEATS_MAX = 10;
    static final int MESSAGES_MAX = 1_000;

    private final Consumer<LogEvent> out;
    /** In the order of last occurrence, so that the last report about a flapping condition gives its current state. */
    private final Map<Key, Long> counts = new LinkedHashMap<>();

    private record Key(Level level, String logger, String text)
    {
    }

    RepeatLimiter(final Consumer<LogEvent> out)
    {
        this.out = out;
    }

    void accept(final LogEvent event)
    {
        final Key key = new Key(event.level(), event.logger(), event.text());
        final long count = Objects.requireNonNullElse(counts.remove(key), 0L) + 1;
        if (counts.size() >= MESSAGES_MAX)
        {
            endPeriod();
        }

        counts.put(key, count);
        if (count <= REPEATS_MAX)
        {
            out.accept(event);
        }
    }

    /** Reports the suppressed messages, each at its own level, and forgets all messages. */
    void endPeriod()
    {
        counts.forEach((key, count) ->
        {
            if (count > REPEATS_MAX)
            {
                out.accept(LogEvent.of(key.level, key.logger, Loggers.withSuppressedCount(key.text, count - REPEATS_MAX)));
            }
        });
        counts.clear();
    }
}
