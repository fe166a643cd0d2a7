package io.belay.node;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.RecoveryPoint;
import io.belay.node.status.ColdTierFile;

/**
 * The backups of one node's markets, according to the {@code belay files run} process on its machine.
 *
 * @param hasStatusFile whether such a process has ever reported there. Versions up to 4599dc31 do not report.
 * @param markets       by name, for the markets that the node owns or stands by for; empty without a cold tier.
 */
public record NodeBackups(boolean hasStatusFile, Map<String, MarketBackup> markets)
{
    /** Of a node without a cold tier. */
    public static final NodeBackups NONE = new NodeBackups(false, Map.of());

    /** A status file is stale if its time differs from the clock by more than this, in either direction. */
    static final long STALE_MS = 30_000;

    private static final String REMEDY =
        ". If the cold tier is no longer used, delete " + ColdTierStatus.FILE + " in the node's directory";

    /**
     * A status file counts even if the node lacks the setting, since the process may have been given it separately. It then
     * also counts when it is stale: otherwise the death of that process would remove the alert instead of raising it.
     *
     * @param isConfigured whether the node has {@code belay.files.cold} set.
     * @param isNodeAlive  whether the rows are current.
     * @param nowMs        by the clock of the node's machine.
     */
    public static NodeBackups of(
        final ColdTierFile file,
        final boolean isConfigured,
        final boolean isNodeAlive,
        final List<NodeStatus.Market> rows,
        final long nowMs)
    {
        if (!isConfigured && !file.exists())
        {
            return NONE;
        }

        final Function<String, MarketBackup> reported = reportedIn(file, isConfigured ? "" : REMEDY, nowMs);
        final Map<String, MarketBackup> markets = new TreeMap<>();
        for (final NodeStatus.Market row : rows)
        {
            if (!"-".equals(row.role()))
            {
                markets.put(row.name(), withNodeState(reported.apply(row.name()), isNodeAlive, row));
            }
        }

        return new NodeBackups(file.exists(), Collections.unmodifiableMap(markets));
    }

    private static MarketBackup withNodeState(final MarketBackup backup, final boolean isNodeAlive, final NodeStatus.Market row)
    {
        if (!isNodeAlive && MarketBackup.State.OLD == backup.state())
        {
            return backup.with(backup.state(), "the node is not running, and the cold tier may lack its last entries");
        }

        final boolean seesCommits = isNodeAlive && (row.isOwner() || row.isWell());

        return !backup.isOk() || seesCommits ? backup : backup.with(MarketBackup.State.UNKNOWN,
            "the node does not receive the market's commits, so the cold tier may lack newer entries");
    }

    private static Function<String, MarketBackup> reportedIn(final ColdTierFile file, final String remedy, final long nowMs)
    {
        if (!file.exists())
        {
            return unknown("'belay files run' has not reported on the cold tier; start it, or restart it after an upgrade");
        }

        if (ColdTierFile.Kind.UNREADABLE == file.kind())
        {
            return unknown(file.text() + remedy);
        }

        final ColdTierStatus status;
        try
        {
            status = ColdTierStatus.parse(file.text());
        }
        catch (final IllegalArgumentException ex)
        {
            return unknown(ColdTierStatus.FILE + " is corrupt; a running 'belay files run' replaces it within seconds" + remedy);
        }

        final Instant written = Instant.ofEpochMilli(status.writtenMs()).truncatedTo(ChronoUnit.SECONDS);
        if (!status.isRunning())
        {
            return unknown("'belay files run' stopped at " + written + (status.problem().isEmpty() ? "" :
                " (" + status.problem() + ")") + "; start it to continue writing the cold tier" + remedy);
        }

        if (status.writtenMs() < nowMs - STALE_MS || status.writtenMs() > nowMs + STALE_MS)
        {
            return unknown("'belay files run' last reported on the cold tier at " + written +
                (status.writtenMs() > nowMs ? ", which is in the future" : "") + "; check that it runs" + remedy);
        }

        final RecoveryPoint missing = RecoveryPoint.unknown(
            status.problem().isEmpty() ? "'belay files run' has not checked the market's cold tier yet" : status.problem());

        return (name) -> MarketBackup.of(status.markets().getOrDefault(name, missing), status.intervalMs(), nowMs);
    }

    private static Function<String, MarketBackup> unknown(final String reason)
    {
        final MarketBackup backup = MarketBackup.unknown(reason);

        return (name) -> backup;
    }

    /** Returns the backups of these markets only, by name. */
    public Map<String, MarketBackup> select(final List<NodeStatus.Market> rows)
    {
        final Map<String, MarketBackup> selected = new TreeMap<>();
        rows.stream().map(NodeStatus.Market::name).filter(markets::containsKey)
            .forEach((name) -> selected.put(name, markets.get(name)));

        return selected;
    }
}
