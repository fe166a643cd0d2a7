package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.CycleSummary;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.StoredSnapshot;
import io.belay.node.internal.TaskProblem;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Names a market that could not get a new standby, because it has deleted frames and no snapshot. */
final class MissingSnapshotProbe implements TaskMonitor.Probe
{
    private final ChronicleJournal journal;
    private final Map<Long, String> replicated = new ConcurrentHashMap<>();
    private final Set<Long> withSnapshot = ConcurrentHashMap.newKeySet();

    MissingSnapshotProbe(final ChronicleJournal journal)
    {
        this.journal = journal;
    }

    /** Adds a market that has a standby, and is not a plain stream. */
    void add(final long marketId, final String name)
    {
        replicated.put(marketId, name);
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
