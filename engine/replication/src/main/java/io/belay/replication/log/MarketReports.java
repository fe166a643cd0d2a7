package io.belay.replication.log;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Reports the conditions of markets. When a node fails, all its markets report the same one at once. A message for each would
 * delay their recovery and flood the error log, so only the first few of a burst get their own. Not thread-safe.
 */
final class MarketReports
{
    static final int SINGLE_REPORTS_MAX = 16;
    static final int NAMES_PER_REPORT = 100;

    private final BiConsumer<String, Boolean> reporter;
    private final Map<Condition, List<String>> combined = new LinkedHashMap<>();
    private int singleCount;

    private record Condition(String text, boolean isExpected)
    {
    }

    /** @param reporter receives each message, and whether its condition is expected. */
    MarketReports(final BiConsumer<String, Boolean> reporter)
    {
        this.reporter = reporter;
    }

    void report(final String market, final String text, final boolean isExpected)
    {
        final Condition condition = new Condition(text, isExpected);
        if (singleCount < SINGLE_REPORTS_MAX)
        {
            singleCount++;
            send(condition, List.of(market));
        }
        else
        {
            combined.computeIfAbsent(condition, (key) -> new ArrayList<>()).add(market);
        }
    }

    /** Reports the rest of a burst. Called periodically. */
    void flush()
    {
        if (combined.isEmpty())
        {
            singleCount = 0;
            return;
        }

        combined.forEach(this::send);
        combined.clear();
    }

    private void send(final Condition condition, final List<String> markets)
    {
        for (int i = 0; i < markets.size(); i += NAMES_PER_REPORT)
        {
            final List<String> names = markets.subList(i, Math.min(i + NAMES_PER_REPORT, markets.size()));
            reporter.accept((1 == names.size() ? "market " : "markets ") + String.join(", ", names) + ": " + condition.text,
                condition.isExpected);
        }
    }
}
