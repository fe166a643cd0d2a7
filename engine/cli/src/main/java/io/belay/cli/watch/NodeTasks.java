package io.belay.cli.watch;

import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.internal.TaskFile;
import io.belay.node.internal.TaskProblem;

import java.util.List;

/** Reads the problems of the background tasks of a node on this machine. */
public final class NodeTasks
{
    private NodeTasks()
    {
    }

    /** Returns the node's problems, or none if it is not running. */
    public static List<TaskProblem> of(final NodeStatus node)
    {
        return !node.alive() ? List.of() :
            new TaskFile(node.aeronDirectory(), node.nodeName(), node.instance()).read(node.value(NodeField.BLOCKED_TASKS));
    }
}
