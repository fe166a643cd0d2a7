package io.belay.node;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The lock that a node holds while it lives, without the node.
 *
 * @param lock that Java forgets when nobody refers to it.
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
