package io.belay.cli.watch;

import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.internal.MachineReport;
import io.belay.node.internal.TaskProblem;
import io.belay.node.runtime.NodeReport;

import java.util.List;
import java.util.stream.Stream;

/**
 * The state of one configured node.
 *
 * @param name         the node's name.
 * @param endpoint     the endpoint at which the node was queried.
 * @param report       the node's report, or null if it did not respond.
 * @param isOldVersion whether the node is reachable, but runs a version that cannot send a report.
 * @param site         the node's configured site, or empty.
 */
public record NodeView(String name, String endpoint, NodeReport report, boolean isOldVersion, String site)
{
    /** Creates the view of a node without a site. */
    public NodeView(final String name, final String endpoint, final NodeReport report, final boolean isOldVersion)
    {
        this(name, endpoint, report, isOldVersion, "");
    }

    /** Creates the view of a node that either sent a report or is unreachable. */
    public NodeView(final String name, final String endpoint, final NodeReport report)
    {
        this(name, endpoint, report, false);
    }

    /** Returns UP, or a status word that names the problem. */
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

    /**
     * Returns the markets in the node's report, or an empty list if there is no current information: the node did not respond, is
     * stalled or is starting.
     */
    List<NodeStatus.Market> markets()
    {
        return null == report || report.isStalled() || 0 == report.value(NodeField.STARTED) ? List.of() : report.markets();
    }

    Stream<TaskProblem> blockedTasks()
    {
        return null == report ? Stream.empty() : report.tasks().stream().filter(TaskProblem::isBlocked);
    }

    MachineReport machine()
    {
        return null == report ? MachineReport.NONE : report.machine();
    }

    /** Returns a message for each service that is configured beside the node, and is not known to be running. */
    Stream<String> serviceMessages()
    {
        return machine().serviceProblems().entrySet().stream()
            .map((problem) -> "node " + name + ": the service " + problem.getKey() + " " + problem.getValue() +
                "; see its log");
    }

    public long ownedCount()
    {
        return markets().stream().filter(NodeStatus.Market::isOwner).count();
    }
}
