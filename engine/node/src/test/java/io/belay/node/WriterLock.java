package io.belay.node;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Holds a journal's lock, as a running node does.
 *
 * @param lock the lock, which must stay reachable or the JVM forgets it.
 */
public record WriterLock(FileLock lock) implements AutoCloseable
{
    public static WriterLock hold(final Path nodeDirectory)
    {
        try
        {
            final Path journal = Files.createDirectories(NodeConfig.journalIn(nodeDirectory));

            return new WriterLock(FileChannel.open(
                journal.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE).lock());
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Override
    public void close()
    {
        try
        {
            lock.acquiredBy().close();
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
