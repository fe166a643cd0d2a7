package io.belay.node.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The file in the media driver's directory in which a node lists the problems of its background tasks. */
public final class TaskFile
{
    private final InstanceFile file;
    private List<TaskProblem> written = List.of();

    public TaskFile(final String aeronDirectory, final String nodeName, final long instance)
    {
        file = new InstanceFile(Path.of(aeronDirectory, "belay-node-" + nodeName + ".tasks"), instance);
    }

    /** Reads the problems; see {@link TaskProblem#parse}. */
    public List<TaskProblem> read(final long blockedCount)
    {
        return TaskProblem.parse(text(), blockedCount);
    }

    private String text()
    {
        try
        {
            return file.read();
        }
        catch (final IOException ex)
        {
            return ""; // The node's counter shows whether a blocked task is missing from the result.
        }
    }

    /** Writes the problems if they have changed. */
    public void publish(final List<TaskProblem> problems)
    {
        try
        {
            if (!problems.equals(written))
            {
                file.write(TaskProblem.format(problems));
                written = problems;
            }
        }
        catch (final IOException ignore)
        {
            // The next call retries. Meanwhile the counter, the node's log and its reports show a blocked task.
        }
    }
}
