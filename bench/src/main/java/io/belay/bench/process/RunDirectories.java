package io.belay.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import org.agrona.IoUtil;

/**
 * The directories of one run. Results and journals are in the output directory, on a real disk. Files shared between the
 * processes are in a temporary directory in shared memory.
 */
public final class RunDirectories
{
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final Path out;
    private final Path shared;

    private RunDirectories(final Path out, final Path shared)
    {
        this.out = out;
        this.shared = shared;
    }

    /**
     * Creates the directories.
     *
     * @param out the output directory, on the disk that the journals are to use. It must be empty or not exist.
     * @return the directories.
     * @throws RunException if the directories cannot be created, or the output directory is not empty.
     */
    public static RunDirectories create(final Path out) throws RunException
    {
        try
        {
            requireEmpty(out);
            Files.createDirectories(out.resolve("log"));
            final Path parent = Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY :
                Path.of(System.getProperty("java.io.tmpdir"));

            return new RunDirectories(
                out.toAbsolutePath().normalize(),
                Files.createTempDirectory(parent, "belay-run-" + ProcessHandle.current().pid() + "-"));
        }
        catch (final IOException ex)
        {
            throw new RunException(ExitCodes.PRECONDITION, "cannot create the directories for the run: " + ex, ex);
        }
    }

    /**
     * Checks that an output directory is empty or does not exist.
     *
     * @param out the output directory.
     * @throws RunException if the directory is not empty.
     * @throws IOException if the directory cannot be read.
     */
    public static void requireEmpty(final Path out) throws RunException, IOException
    {
        if (Files.isDirectory(out) && !isEmpty(out))
        {
            throw new RunException(ExitCodes.PRECONDITION,
                out + " is not empty: specify another directory, so that earlier results are not overwritten");
        }
    }

    private static boolean isEmpty(final Path directory) throws IOException
    {
        try (Stream<Path> entries = Files.list(directory))
        {
            return entries.findAny().isEmpty();
        }
    }

    /**
     * Returns the directory for results and journals.
     */
    public Path out()
    {
        return out;
    }

    /**
     * Returns the directory in shared memory, which is deleted at the end of the run.
     */
    public Path shared()
    {
        return shared;
    }

    /**
     * Returns the directory of the shared media driver.
     */
    public Path aeron()
    {
        return shared.resolve("aeron");
    }

    /** Returns the directory of a machine's own media driver. The initial owner uses the shared driver's directory. */
    public Path aeron(final String machine)
    {
        return ClusterConfig.ALPHA.equals(machine) ? aeron() : shared.resolve("aeron-" + machine);
    }

    /** Returns the directory for other data, such as the files of a system that Belay is compared with. */
    public Path data()
    {
        return out.resolve("data");
    }

    /**
     * Returns the directory of a node.
     */
    public Path node(final String name)
    {
        return out.resolve(name);
    }

    /**
     * Returns the journal directory of a node.
     */
    public Path journal(final String node)
    {
        return node(node).resolve("journal");
    }

    /**
     * Returns the log file for the output of a process.
     */
    public Path log(final String process)
    {
        return logs().resolve(process + ".log");
    }

    /** Returns the directory of all logs. */
    public Path logs()
    {
        return out.resolve("log");
    }

    /** Deletes the directory in shared memory. */
    public void deleteShared()
    {
        IoUtil.delete(shared.toFile(), true);
    }

    /**
     * Deletes the directory of a node.
     */
    public void deleteNode(final String name)
    {
        IoUtil.delete(node(name).toFile(), true);
    }
}
