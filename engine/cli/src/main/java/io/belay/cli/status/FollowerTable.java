package io.belay.cli.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.common.CompactNumbers;
import io.belay.node.MarketFollower;
import io.belay.node.NodeStatus;
import io.belay.support.text.TextTable;

/** Formats the followers of markets, unhealthy ones first. */
public final class FollowerTable
{
    private static final int MARKETS_UNGROUPED_MAX = 12;
    private static final int SCREEN_LINES_MAX = 3;

    /** Each row has one follower in one state, for one or several markets. */
    private final List<List<Entry>> rows;

    private record Entry(String market, MarketFollower follower)
    {
    }

    /**
     * Creates the table.
     *
     * @param byMarket  the followers by market name.
     * @param isGrouped whether the markets in which a follower has the same state share a row, which shows their highest values.
     */
    public FollowerTable(final Map<String, List<MarketFollower>> byMarket, final boolean isGrouped)
    {
        final Map<List<Object>, List<Entry>> groups = new LinkedHashMap<>();
        byMarket.forEach((market, followers) -> followers.forEach((follower) -> groups
            .computeIfAbsent(List.of(follower.name(), follower.state(), isGrouped ? "" : market), (key) -> new ArrayList<>())
            .add(new Entry(market, follower))));
        rows = groups.values().stream().sorted(Comparator.comparing((List<Entry> row) -> first(row).isWell())
            .thenComparing((row) -> first(row).name())).toList();
    }

    static FollowerTable of(final List<NodeStatus.Market> markets)
    {
        return new FollowerTable(byMarket(markets), markets.size() > MARKETS_UNGROUPED_MAX);
    }

    private static Map<String, List<MarketFollower>> byMarket(final List<NodeStatus.Market> markets)
    {
        return markets.stream().collect(
            Collectors.toMap(NodeStatus.Market::name, NodeStatus.Market::followers, (one, other) -> one, LinkedHashMap::new));
    }

    /** Returns the lines for {@code --watch}. */
    static List<String> screenLines(final List<NodeStatus.Market> markets)
    {
        return new FollowerTable(byMarket(markets), true).rows.stream().limit(SCREEN_LINES_MAX)
            .map((row) -> "follower " + StatusText.oneLine(first(row).name()) + " " + first(row).state() + "  lag " +
                highest(row, MarketFollower::lag, CompactNumbers::count) + "  time " + time(row, MarketFollower::lagNs) +
                "  (" + StatusText.oneLine(marketsOf(row)) + ")").toList();
    }

    public boolean isEmpty()
    {
        return rows.isEmpty();
    }

    /** Returns the table. The function makes a name fit for display. */
    public TextTable<?> table(final UnaryOperator<String> display)
    {
        final TextTable<List<Entry>> table = new TextTable<>(rows);
        table.left("FOLLOWER", (row) -> display.apply(first(row).name()));
        if (rows.stream().anyMatch((row) -> !first(row).site().isEmpty()))
        {
            table.left("SITE", (row) -> first(row).site().isEmpty() ? "-" : display.apply(first(row).site()));
        }

        table.left("MARKET", (row) -> display.apply(marketsOf(row)));
        table.left("STATE", (row) -> first(row).state().name());
        table.right("TXID", (row) -> row.size() > 1 ? "-" : highest(row, MarketFollower::txid, StatusText::number));
        table.right("LAG", (row) -> highest(row, MarketFollower::lag, CompactNumbers::count));
        table.right("TIME", (row) -> time(row, MarketFollower::lagNs));
        table.right("SILENT", (row) -> time(row, MarketFollower::silentNs));

        return table;
    }

    /** Returns each distinct problem and its remedy. */
    Stream<String> problems()
    {
        return rows.stream().map((row) -> first(row).problem()).filter((problem) -> !problem.isEmpty()).distinct();
    }

    private static MarketFollower first(final List<Entry> row)
    {
        return row.get(0).follower;
    }

    private static String marketsOf(final List<Entry> row)
    {
        return row.size() > 1 ? row.size() + " markets" : row.get(0).market;
    }

    private static String time(final List<Entry> row, final ToLongFunction<MarketFollower> ns)
    {
        return highest(row, ns, (value) -> 0 == value ? "0" : CompactNumbers.time(value));
    }

    private static String highest(
        final List<Entry> row, final ToLongFunction<MarketFollower> value, final LongFunction<String> format)
    {
        final LongSummaryStatistics values = row.stream().map(Entry::follower).mapToLong(value).summaryStatistics();

        return MarketFollower.UNKNOWN == values.getMin() ? "?" : format.apply(values.getMax());
    }
}
