package io.belay.cli.status;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import io.belay.cli.common.CompactNumbers;
import io.belay.node.MarketBackup;
import io.belay.support.text.TextTable;

/** Prints the recovery point of each market as a table, worst state first. */
public final class BackupTable
{
    /** The width that the other columns leave for the market name in an 80-column line. */
    public static final int MARKET_LENGTH_MAX = 22;

    private record Row(String market, List<MarketBackup> backups)
    {
        MarketBackup first()
        {
            return backups.get(0);
        }

        String txid()
        {
            return backups.size() > 1 || !first().hasRecoveryPoint() ? "-" : String.format(Locale.ROOT, "%,d", first().txid());
        }

        String time()
        {
            return backups.size() > 1 || 0 == first().timeMs() ? "-" :
                Instant.ofEpochMilli(first().timeMs()).truncatedTo(ChronoUnit.SECONDS).toString();
        }
    }

    private BackupTable()
    {
    }

    /**
     * Prints the table.
     *
     * @param isGrouped whether markets in the same state share a row.
     * @param shorten  shortens a market name to fit its column.
     * @param width    the maximum line width; a wider table is split.
     */
    public static void print(
        final Map<String, MarketBackup> backups,
        final boolean isGrouped,
        final UnaryOperator<String> shorten,
        final int width,
        final PrintWriter out)
    {
        final Map<String, Row> rows = new LinkedHashMap<>();
        backups.forEach((name, backup) -> rows.computeIfAbsent(
            isGrouped ? backup.state().name() : name, (key) -> new Row(name, new ArrayList<>())).backups.add(backup));
        final TextTable<Row> table = new TextTable<>(
            rows.values().stream().sorted(Comparator.comparing((Row row) -> row.first().state()).reversed()).toList());
        // The state is the first column, so that a script that searches for a line starting with a market name finds only the row
        // in the market table.
        table.left("BACKUP", (row) -> row.first().state().name());
        table.left("MARKET", (row) -> row.backups.size() > 1 ? row.backups.size() + " markets" : shorten.apply(row.market));
        table.right("TXID", Row::txid);
        table.left("TIME", Row::time);
        table.right("PENDING", (row) -> longestPending(row.backups));
        table.print(width, out);
    }

    static String longestPending(final Collection<MarketBackup> backups)
    {
        final long pendingMs = backups.stream().mapToLong(MarketBackup::pendingMs).max().orElse(0);

        return 0 == pendingMs && !backups.stream().allMatch(MarketBackup::isPendingKnown) ? "?" :
            CompactNumbers.time(TimeUnit.MILLISECONDS.toNanos(pendingMs));
    }
}
