package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.CycleSummary;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.StoredSnapshot;
import io.belay.node.NodeConfig;
import io.belay.node.internal.TaskProblem;
import io.belay.replication.MarketDefinition;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Names a market that could not get a new standby, because it has deleted frames and no snapshot. */
final class MissingSnapshotProbe implements TaskMonitor.Probe
{
    private final ChronicleJournal journal;
    private final Map<Long, String> replicated;
    private final Set<Long> withSnapshot = ConcurrentHashMap.newKeySet();

    MissingSnapshotProbe(final ChronicleJournal journal, final NodeConfig config)
    {
        this.journal = journal;
        replicated = config.markets().stream()
            .filter((market) -> 2 == market.w() && !config.plainStreams().contains(market.name()))
            .collect(Collectors.toConcurrentMap(MarketDefinition::marketId, MarketDefinition::name, (first, second) -> first));
    }

    /** Stops watching a market whose standby needs no snapshot. */
    void ignore(final long marketId)
    {
        replicated.remove(marketId);
    }

    void onNewestSnapshot(final long marketId, final StoredSnapshot snapshot)
    {
        if (null != snapshot && !PlaceholderSnapshot.isPlaceholder(snapshot.sha256()))
        {
            withSnapshot.add(marketId);
        }
        else
        {
            withSnapshot.remove(marketId);
        }
    }

    @Override
    public TaskProblem poll(final long nowNs)
    {
        final CycleSummary oldest = journal.firstSequence() > 1 ? journal.cycles().get(0).summary() : null;

        return null == oldest ? null : oldest.markets().stream()
            .filter((market) -> market.lastTxid() > 0 && 1 != market.firstTxid()).map(CycleSummary.Market::marketId)
            .filter((id) -> replicated.containsKey(id) && !withSnapshot.contains(id)).findFirst()
            .map((id) -> new TaskProblem("snapshots", false, "market " + replicated.get(id) + " has deleted frames and no " +
                "snapshot, so a new standby could not catch up: store a snapshot, or declare the market a plain stream"))
            .orElse(null);
    }
}
