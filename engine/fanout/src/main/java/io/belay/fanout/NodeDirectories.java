package io.belay.fanout;

import java.nio.file.Path;
import java.util.List;

import io.belay.support.api.Internal;

/** Finds the data directories of the nodes on this machine. */
@Internal
public final class NodeDirectories
{
    private NodeDirectories()
    {
    }

    /**
     * Returns the directory of every node that has used a media driver since that driver started, whether or not it still runs.
     *
     * @param driverDirectory the media driver's directory.
     * @return the nodes' directories; empty if the driver's directory cannot be read.
     */
    public static List<Path> at(final Path driverDirectory)
    {
        try
        {
            final List<LiveLog> logs = new LocalNodes(driverDirectory, null, List.of(), null).logs();
            final List<Path> directories =
                logs.stream().filter((log) -> !log.isDropCopy()).map((log) -> log.journal().getParent()).toList();
            logs.forEach(LiveLog::unmap);

            return directories;
        }
        catch (final ReaderException ex)
        {
            return List.of();
        }
    }
}
