package io.belay.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.support.process.ShutdownHook;
import org.agrona.IoUtil;

/**
 * The temporary directory of one run, in {@code /dev/shm} if that is available. It is created on first use and deleted when the
 * run ends.
 */
final class SimTempDirectory implements AutoCloseable
{
    private static final Path IN_MEMORY = Path.of("/dev/shm");
    private static final int EXIT_TRIES = 100;

    private Path root;
    /** Deletes the directory if the run is interrupted, because its files would keep using memory. */
    private ShutdownHook onExit;
    private int count;

    /** Creates and returns a new subdirectory. */
    Path next()
    {
        try
        {
            if (null == root)
            {
                root = Files.isWritable(IN_MEMORY) ?
                    Files.createTempDirectory(IN_MEMORY, "belay-sim-") : Files.createTempDirectory("belay-sim-");
                final Path made = root;
                onExit = new ShutdownHook("belay-sim-exit", () -> deleteAtLast(made));
                onExit.register();
            }

            return Files.createDirectory(root.resolve("disk-" + ++count));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    static void delete(final Path directory)
    {
        IoUtil.delete(directory.toFile(), false);
    }

    /** Deletes with retries, because the simulation may still be creating files. */
    private static void deleteAtLast(final Path directory)
    {
        for (int i = 0; i < EXIT_TRIES && Files.exists(directory); i++)
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    @Override
    public void close()
    {
        if (null != root)
        {
            delete(root);
            root = null;
            onExit.close();
        }
    }
}
