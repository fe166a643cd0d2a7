package io.belay.cli.watch;

import java.util.List;

import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.runtime.NodeReport;

/**
 * A node of the configuration.
 *
 * @param name         of it.
 * @param endpoint     where it was asked.
 * @param report       null when it has not answered.
 * @param isOldVersion whether it is reachable, but runs a version that cannot send a report.
 */
public record NodeView(String name, String endpoint, NodeReport report, boolean isOldVersion)
{
    /** A node that has sent a report, or is unreachable. */
    public NodeView(final String name, final String endpoint, final NodeReport report)
    {
        this(name, endpoint, report, false);
    }

    /** UP, or what is wrong. */
    public String state()
    {
        if (null == report)
        {
            return isOldVersion ? "OLD VERSION" : "NO ANSWER";
        }

        if (report.isStalled() || 0 != report.value(NodeField.JOURNAL_FAILED))
        {
            return report.isStalled() ? "STALLED" : "DISK FAILED";
        }

        return 0 == report.value(NodeField.STARTED) ? "STARTING" :
            0 != report.value(NodeField.JOURNAL_WAITS) ? "DISK FULL" : "UP";
    }

    public boolean isUp()
    {
        return "UP".equals(state());
    }

    /** What it shows of its markets, as long as that is of now. */
    List<NodeStatus.Market> markets()
    {
        return null == report || report.isStalled() || 0 == report.value(NodeField.STARTED) ? List.of() : report.markets();
    }

    public long ownedCount()
    {
        return markets().stream().filter(NodeStatus.Market::isOwner).count();
    }
}
