package io.belay.fanout;

import java.nio.file.Path;
import java.util.List;

/** Where the nodes of a machine keep their files. */
public final class NodeDirectories
{
    private NodeDirectories()
    {
    }

    /**
     * @param driverDirectory of a media driver.
     * @return of each node that has used it since it began, alive or not; none where no driver can be seen.
     */
    public static List<Path> at(final Path driverDirectory)
    {
        try
        {
            final List<LiveLog> logs = new LocalNodes(driverDirectory, null, List.of(), null).logs();
            final List<Path> directories =
                logs.stream().filter((log) -> !log.isCopy()).map((log) -> log.journal().getParent()).toList();
            logs.forEach(LiveLog::unmap);

            return directories;
        }
        catch (final ReaderException ex)
        {
            return List.of();
        }
    }
}
