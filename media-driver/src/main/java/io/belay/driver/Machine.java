package io.belay.driver;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.belay.support.api.PublicApi;

/**
 * The resources of the machine on which a driver is started.
 *
 * @param cores              the number of CPUs available to this process.
 * @param mountPoint         the mount point of the file system that contains the driver's directory.
 * @param fileSystem         the type of that file system, for example {@code tmpfs}, or {@link #UNKNOWN_FILE_SYSTEM}.
 * @param usedBytes          the used space of that file system.
 * @param freeBytes          the space on it that is available to this process.
 * @param sendBufferMaxBytes the kernel's limit for a socket send buffer, {@code net.core.wmem_max}.
 * @param recvBufferMaxBytes the kernel's limit for a socket receive buffer, {@code net.core.rmem_max}.
 */
@PublicApi
public record Machine(
    int cores,
    Path mountPoint,
    String fileSystem,
    long usedBytes,
    long freeBytes,
    int sendBufferMaxBytes,
    int recvBufferMaxBytes)
{
    /** The type reported if Java cannot identify the file system, as in a chroot whose root is not a mount point. */
    public static final String UNKNOWN_FILE_SYSTEM = "";

    /** Inspects the machine that this process runs on. The driver's directory need not exist yet. */
    public static Machine probe(final Path directory)
    {
        final Path existing = nearestExisting(directory.toAbsolutePath().normalize());
        final Optional<FileStore> store = store(existing);
        final File file = existing.toFile();
        try (DatagramChannel channel = DatagramChannel.open())
        {
            // The kernel caps an oversized request at its limit, so reading the option back yields the effective limit. The files
            // under /proc/sys are not available in every container.
            channel.setOption(StandardSocketOptions.SO_SNDBUF, Integer.MAX_VALUE);
            channel.setOption(StandardSocketOptions.SO_RCVBUF, Integer.MAX_VALUE);

            return new Machine(
                Runtime.getRuntime().availableProcessors(),
                store.isPresent() ? mountPoint(existing, store.get()) : existing,
                store.map(FileStore::type).orElse(UNKNOWN_FILE_SYSTEM),
                file.getTotalSpace() - file.getFreeSpace(),
                file.getUsableSpace(),
                channel.getOption(StandardSocketOptions.SO_SNDBUF),
                channel.getOption(StandardSocketOptions.SO_RCVBUF));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot determine the resources of this machine: " + ex.getMessage(), ex);
        }
    }

    boolean isFileSystemKnown()
    {
        return !fileSystem.equals(UNKNOWN_FILE_SYSTEM);
    }

    private static Optional<FileStore> store(final Path existing)
    {
        try
        {
            return Optional.of(Files.getFileStore(existing));
        }
        catch (final IOException ex)
        {
            return Optional.empty();
        }
    }

    /** Returns an absolute path if it exists, and otherwise its nearest existing ancestor. */
    public static Path nearestExisting(final Path directory)
    {
        Path path = directory;
        while (!Files.exists(path) && path.getParent() != null)
        {
            path = path.getParent();
        }

        return path;
    }

    /** Returns the highest ancestor directory that is on the same file system. */
    private static Path mountPoint(final Path existing, final FileStore store) throws IOException
    {
        Path path = existing.toRealPath();
        while (path.getParent() != null && store(path.getParent()).filter(store::equals).isPresent())
        {
            path = path.getParent();
        }

        return path;
    }
}
