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
import io.belay.support.api.PublicApi;

/**
 * The status of the backups of one node's markets, as reported by the {@code belay files run} process on the node's machine.
 *
 * @param hasStatusFile whether that process has ever written a status file there. Versions up to 4599dc31 write none.
 * @param markets       the backups by market name, for the markets of which the node is the owner or the standby; empty if there
 *                      is no cold tier.
 */
@PublicApi
public record NodeBackups(boolean hasStatusFile, Map<String, MarketBackup> markets)
{
    /** The status of a node that has no cold tier. */
    public static final NodeBackups NONE = new NodeBackups(false, Map.of());

    /** A status file is stale if its time differs from the clock by more than this, in either direction. */
    static final long STALE_MS = 30_000;

    private static final String REMEDY =
        ". If the cold tier is no longer used, delete " + ColdTierStatus.FILE + " in the node's directory";

    /**
     * Evaluates the cold tier's status file. The file is used even if the node lacks the setting, because the process may have
     * been configured separately. This also applies to a stale file; otherwise the death of that process would clear the alert
     * instead of raising it.
     *
     * @param isConfigured whether the node has {@code belay.files.cold} set.
     * @param isNodeAlive  whether the node is running, so that the rows are current.
     * @param nowMs        the current time by the clock of the node's machine.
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

        final RecoveryPoint missing = status.isComplete() ? RecoveryPoint.ofNewMarket(status.writtenMs()) : RecoveryPoint.unknown(
            status.problem().isEmpty() ? "'belay files run' has not checked the market's cold tier yet" : status.problem());

        return (name) -> MarketBackup.of(status.markets().getOrDefault(name, missing), status.intervalMs(), nowMs);
    }

    private static Function<String, MarketBackup> unknown(final String reason)
    {
        final MarketBackup backup = MarketBackup.unknown(reason);

        return (name) -> backup;
    }

    /** Returns the backups of the given markets, by market name. */
    public Map<String, MarketBackup> select(final List<NodeStatus.Market> rows)
    {
        final Map<String, MarketBackup> selected = new TreeMap<>();
        rows.stream().map(NodeStatus.Market::name).filter(markets::containsKey)
            .forEach((name) -> selected.put(name, markets.get(name)));

        return selected;
    }
}
