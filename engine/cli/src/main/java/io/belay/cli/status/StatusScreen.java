package io.belay.cli.status;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.watch.BackupProblem;
import io.belay.cli.watch.MarketLifecycle;
import io.belay.cli.watch.NodeTasks;
import io.belay.node.MarketBackup;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.status.LinkStatus;
import io.belay.node.status.ObservedReplica;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders one update of {@code belay status --watch}, with abbreviated numbers, within a given number of columns and rows.
 */
final class StatusScreen
{
    private static final int NAME_LENGTH = 14;
    private static final int STATE_LENGTH = 10;
    private static final int VALUE_LENGTH = 5;
    private static final int STATE_AND_RATE_LENGTH = STATE_LENGTH + 1 + VALUE_LENGTH;
    /** The width of a market's row, excluding the market name. */
    private static final int ROW_LENGTH_WITHOUT_NAME = 65;
    private static final int ERRORS_MAX = 3;
    private static final int READERS_MAX = 5;
    private static final int FAILOVER_LINES_MAX = 3;
    private static final int ROWS_MIN = 3;

    private final List<String> lines = new ArrayList<>();
    private final NodeStatus status;
    private final StatusRates rates;
    private final int columns;
    private final int rows;

    private StatusScreen(final NodeStatus status, final StatusRates rates, final int columns, final int rows)
    {
        this.status = status;
        this.rates = rates;
        this.columns = columns;
        this.rows = rows;
    }

    /**
     * Renders one update.
     *
     * @param status   the status of the node.
     * @param markets  the markets to show, in order.
     * @param replicas the node's replicas of state machines.
     * @param rates    the node's rates.
     * @param order    the sort order of the markets, which is mentioned if some markets are omitted.
     * @param columns  the maximum line length; below 79, the market table is truncated.
     * @param rows     the maximum number of lines, which is exceeded if necessary to show a minimum number of markets.
     * @return the lines to display.
     */
    static List<String> of(
        final NodeStatus status,
        final List<NodeStatus.Market> markets,
        final List<ObservedReplica> replicas,
        final StatusRates rates,
        final MarketOrder order,
        final int columns,
        final int rows)
    {
        final StatusScreen screen = new StatusScreen(status, rates, columns, rows);
        screen.node();
        screen.metrics();
        NodeTasks.of(status).forEach((task) -> screen.line(StatusText.oneLine(task.message())));
        screen.failoverCandidates(markets);
        FollowerTable.screenLines(markets).forEach(screen::line);
        screen.backups(status.backups().select(markets));
        final List<String> replicaLines = ReplicaTable.screenLines(replicas);
        screen.markets(markets, order, replicaLines.size());
        screen.readers();
        replicaLines.forEach(screen::line);
        screen.errors();

        return screen.lines;
    }

    private void node()
    {
        final boolean isUp = status.alive() || status.starting();
        line(Instant.ofEpochMilli(System.currentTimeMillis()).toString().substring(11, 19) + "Z  node " +
            status.nodeName() + "  pid " + status.pid() + "  " + StatusText.state(status) +
            (isUp ? "  up " + CompactNumbers.time((System.currentTimeMillis() - status.startMs()) * 1_000_000) :
                ": waiting for a restart"));
    }

    private void metrics()
    {
        line(String.format(Locale.ROOT, "appends  %5s/s  acks %5s/s  refused %5s/s  unknown %5s/s  clients %s",
            rate(NodeField.APPENDS), rate(NodeField.ACKS), rate(NodeField.APPENDS_REFUSED), rate(NodeField.UNKNOWN),
            CompactNumbers.count(status.clients())));
        line(String.format(Locale.ROOT, "acks     p50 %5s  p99 %5s  p99.9 %5s  max %5s  (owner, last second)",
            time(NodeField.ACK_P50_NS), time(NodeField.ACK_P99_NS), time(NodeField.ACK_P999_NS),
            time(NodeField.ACK_MAX_NS)));
        line(String.format(Locale.ROOT, "forces   p50 %5s  p99 %5s  max   %5s  %5s/s",
            time(NodeField.FORCE_P50_NS), time(NodeField.FORCE_P99_NS), time(NodeField.FORCE_MAX_NS),
            rate(NodeField.FORCES)));
        line(String.format(Locale.ROOT, "journal  %5s entries/s  %5s bytes/s  durable %,d%s",
            rate(NodeField.JOURNAL_SEQUENCE), rate(NodeField.JOURNAL_BYTES), status.journalDurableSequence(),
            StatusText.journalState(status)));
        line(String.format(Locale.ROOT, "heap     owner thread %5s bytes/s  journal thread %5s bytes/s",
            rate(NodeField.OWNER_ALLOCATED), rate(NodeField.JOURNAL_ALLOCATED)));
        line(String.format(Locale.ROOT, "errors   %5s  %5s/s  unreadable messages %s  %s",
            CompactNumbers.count(status.errorCount()),
            rate(NodeField.ERRORS), CompactNumbers.count(status.defects()), StatusText.metrics(status)));
        if (null != LinkStatus.of(status))
        {
            line("links    " + StatusText.link(status) + "  refused " + CompactNumbers.count(
                Stream.of(NodeField.LINK_PLAIN, NodeField.LINK_FOREIGN, NodeField.LINK_REPEATED, NodeField.LINK_STALE,
                    NodeField.LINK_FORBIDDEN).mapToLong(status::value).sum()));
        }
    }

    /**
     * Adds the coordinators' state and the failover candidates. Markets with the same failover behaviour share a line, and the
     * largest group comes first.
     */
    private void failoverCandidates(final List<NodeStatus.Market> markets)
    {
        if (!status.coordinators().names().isEmpty())
        {
            line(StatusText.coordinators(status.coordinators()));
        }

        final Map<String, List<String>> marketsByFailover = markets.stream().collect(Collectors.groupingBy(
            StatusScreen::failover, TreeMap::new, Collectors.mapping(NodeStatus.Market::name, Collectors.toList())));
        marketsByFailover.entrySet().stream()
            .sorted(Comparator.comparingInt((failover) -> -failover.getValue().size()))
            .limit(FAILOVER_LINES_MAX)
            .forEach((failover) -> line(String.format(Locale.ROOT, "heir     %s  (%s)", failover.getKey(),
                failover.getValue().size() == markets.size() && markets.size() > 1 ?
                    "all markets" : String.join(", ", failover.getValue()))));
        if (marketsByFailover.size() > FAILOVER_LINES_MAX)
        {
            line("heir     run without --watch to see the remaining markets");
        }
    }

    private static String failover(final NodeStatus.Market market)
    {
        return (market.heir().isEmpty() ? "none" : market.heir() + " after " + StatusText.failoverTimeout(market)) +
            ", alone: " + market.mayGoAlone();
    }

    /** Adds the number of markets in each backup state, and the worst problem. */
    private void backups(final Map<String, MarketBackup> backups)
    {
        if (!backups.isEmpty())
        {
            final Map<MarketBackup.State, Long> counts = backups.values().stream()
                .collect(Collectors.groupingBy(MarketBackup::state, TreeMap::new, Collectors.counting()));
            line("backup   " + counts.entrySet().stream().map((count) -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", ")) + "  longest pending " + BackupTable.longestPending(backups.values()));
            BackupProblem.messages(backups).stream().limit(1).forEach((sentence) -> line("         " + sentence));
        }
    }

    private String rate(final NodeField field)
    {
        return CompactNumbers.count(rates.perSecond(field));
    }

    private String time(final NodeField field)
    {
        return CompactNumbers.time(status.value(field));
    }

    private void markets(final List<NodeStatus.Market> markets, final MarketOrder order, final int replicaLines)
    {
        if (markets.isEmpty())
        {
            return;
        }

        final int longest = markets.stream().mapToInt((market) -> market.name().length()).max().orElse(0);
        final int nameLength = Math.max(NAME_LENGTH, Math.min(longest, columns - ROW_LENGTH_WITHOUT_NAME));
        final int availableRows =
            rows - lines.size() - 4 - Math.min(ERRORS_MAX, status.errors().size()) - readerLines() - replicaLines;
        final int visibleCount = Math.min(markets.size(), Math.max(ROWS_MIN, availableRows));
        line(String.format("%-" + (nameLength + 18) + "s|-- own journal -|---- standby ----|--- acks --",
            status.alive() ? "" : "AS LAST SEEN"));
        marketTable(markets.subList(0, visibleCount), nameLength).lines().forEach(this::line);
        if (visibleCount < markets.size())
        {
            line(String.format(Locale.ROOT, "and %,d more of %,d, sorted by %s (--sort, --market, --rows)",
                markets.size() - visibleCount, markets.size(), order.name().toLowerCase(Locale.ROOT)));
        }
    }

    private TextTable<NodeStatus.Market> marketTable(final List<NodeStatus.Market> markets, final int nameLength)
    {
        final TextTable<NodeStatus.Market> table = new TextTable<>(markets, 1);
        table.left("MARKET", (market) -> abbreviate(market.name(), nameLength)).width(nameLength);
        table.left(stateAndRate("STATE", "/s"), (market) ->
            stateAndRate(MarketLifecycle.stateOf(market), CompactNumbers.count(rates.framesPerSecond(market))))
            .width(STATE_AND_RATE_LENGTH);
        valueColumn(table, "LAG", (market) -> lag(market.isOwner(), true, market.ownLag()));
        valueColumn(table, "BYTES", (market) -> lag(market.isOwner(), true, market.ownLagBytes()));
        valueColumn(table, "TIME", (market) -> CompactNumbers.time(market.ownLagNs()));
        valueColumn(table, "LAG", (market) -> standbyLag(market, market.standbyLag()));
        valueColumn(table, "BYTES", (market) -> standbyLag(market, market.standbyLagBytes()));
        valueColumn(table, "TIME", (market) -> CompactNumbers.time(market.standbyLagNs()));
        valueColumn(table, "P50", (market) -> CompactNumbers.time(market.ackP50Ns()));
        valueColumn(table, "P99", (market) -> CompactNumbers.time(market.ackP99Ns()));

        return table;
    }

    private static <T> void valueColumn(final TextTable<T> table, final String heading, final Function<T, String> cell)
    {
        table.right(heading, cell).width(VALUE_LENGTH);
    }

    /** Formats the state and the rate. A long state replaces the rate, because a market in such a state accepts no appends. */
    private static String stateAndRate(final String state, final String rate)
    {
        return state.length() > STATE_LENGTH ?
            abbreviate(state, STATE_AND_RATE_LENGTH) : String.format(Locale.ROOT, "%-10s %5s", state, rate);
    }

    private static String standbyLag(final NodeStatus.Market market, final long lag)
    {
        return lag(market.isOwner() && 2 == market.w(), market.isLagKnown(), lag);
    }

    private static String lag(final boolean isApplicable, final boolean isKnown, final long lag)
    {
        if (!isApplicable)
        {
            return "-";
        }

        return isKnown ? CompactNumbers.count(lag) : "?";
    }

    /** Returns the number of lines that the readers need, including the heading and the line that counts omitted readers. */
    private int readerLines()
    {
        final int count = status.readers().size();

        return 0 == count ? 0 : 1 + Math.min(READERS_MAX + 1, count);
    }

    /** Adds the table of readers, largest lag first. */
    private void readers()
    {
        final List<NodeStatus.Reader> readers = status.readers();
        if (readers.isEmpty())
        {
            return;
        }

        final TextTable<NodeStatus.Reader> table = new TextTable<>(readers.stream()
            .sorted(Comparator.comparingLong(NodeStatus.Reader::lagFrames).reversed()).limit(READERS_MAX).toList(), 1);
        table.left("READER", (reader) -> abbreviate(StatusText.oneLine(reader.name()), 20)).width(20);
        table.left("STATE", (reader) -> reader.state().toString()).width(11);
        valueColumn(table, "/s", (reader) -> CompactNumbers.count(reader.framesPerSecond()));
        valueColumn(table, "LAG", (reader) -> CompactNumbers.count(reader.lagFrames()));
        valueColumn(table, "TIME", (reader) -> CompactNumbers.time(reader.lagNs()));
        table.right("RECONNECTS", (reader) -> CompactNumbers.count(reader.reconnectCount()));
        valueColumn(table, "KEPT", StatusText::retainedBytes);
        table.left("", (reader) -> StatusText.oneLine(reader.error())).gap(2);
        table.lines().forEach(this::line);
        if (readers.size() > READERS_MAX)
        {
            line(String.format(Locale.ROOT, "and %,d more readers with less lag", readers.size() - READERS_MAX));
        }
    }

    private void errors()
    {
        status.errors().stream()
            .sorted(Comparator.comparingLong(NodeStatus.ObservedError::lastMs).reversed())
            .limit(ERRORS_MAX)
            .forEach((error) -> line((error.isNotice() ? "notice " : "error ") +
                Instant.ofEpochMilli(error.lastMs()).toString().substring(0, 19) +
                "Z " + CompactNumbers.count(error.count()) + "x " + TerminalText.of(error.firstLine())));
    }

    private void line(final String text)
    {
        lines.add(abbreviate(text.stripTrailing(), columns));
    }

    static String abbreviate(final String text, final int length)
    {
        return text.length() <= length ? text : text.substring(0, length - 1) + "~";
    }
}
