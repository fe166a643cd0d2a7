package io.belay.cli.watch;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.belay.node.MarketBackup;
import io.belay.node.NodeStatus;

/**
 * Combines the nodes' reports of each market's backup. Both nodes of a market upload the same objects, so one healthy uploader is
 * enough. However, a BROKEN or CONFLICT report from either node takes precedence, because the other node may not have detected
 * the problem yet.
 */
final class ClusterBackups
{
    private ClusterBackups()
    {
    }

    static Map<String, MarketBackup> combine(final List<NodeView> nodes, final List<MarketView> markets)
    {
        final Map<String, String> owners = markets.stream().collect(Collectors.toMap(MarketView::name, MarketView::owner));
        final Map<String, MarketBackup> combined = new TreeMap<>();
        for (final NodeView node : nodes)
        {
            for (final NodeStatus.Market row : node.markets())
            {
                final MarketBackup backup = node.report().backups().markets().get(row.name());
                if (null != backup && owners.containsKey(row.name()) &&
                    !(row.isJustCreated() && MarketBackup.State.UNKNOWN == backup.state()))
                {
                    final boolean isDeposed = row.isOwner() && !node.name().equals(owners.get(row.name()));
                    combined.merge(row.name(), attributedTo(node.name(), backup, isDeposed), ClusterBackups::choose);
                }
            }
        }

        return Collections.unmodifiableMap(combined);
    }

    /**
     * Adds the node's name to the reason. A deposed owner's OK becomes UNKNOWN: that node has nothing pending only because it
     * receives no commits.
     */
    private static MarketBackup attributedTo(final String node, final MarketBackup backup, final boolean isDeposed)
    {
        if (backup.isOk())
        {
            return !isDeposed ? backup : backup.with(MarketBackup.State.UNKNOWN,
                "at " + node + ", which is no longer the owner, so the cold tier may lack newer entries");
        }

        return backup.with(backup.state(), "at " + node + ": " + backup.reason());
    }

    private static MarketBackup choose(final MarketBackup one, final MarketBackup other)
    {
        if (one.state() == other.state())
        {
            return other.txid() > one.txid() ? other : one;
        }

        final MarketBackup better = one.state().compareTo(other.state()) < 0 ? one : other;
        final MarketBackup worse = one.state().compareTo(other.state()) < 0 ? other : one;

        return worse.state().describesContents() ? worse : better;
    }
}
