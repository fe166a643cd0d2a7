package io.belay.journal.powercut;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** An image file that is formatted and mounted through a loop device. */
final class Volume implements AutoCloseable
{
    private static final String POWER = "power";
    private static final long DETACH_TIMEOUT_S = 60;

    private final Path image;
    private final Path mountPoint;
    private boolean isMounted;

    private Volume(final Path image, final Path mountPoint)
    {
        this.image = image.toAbsolutePath();
        this.mountPoint = mountPoint;
    }

    /** Creates, formats and mounts a sparse image. */
    static Volume create(
        final FileSystem fileSystem, final Path image, final long bytes, final Path mountPoint) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw"))
        {
            file.setLength(bytes);
        }

        fileSystem.format(image);
        final Volume volume = new Volume(image, Files.createDirectories(mountPoint));
        volume.mount();

        return volume;
    }

    void mount() throws IOException
    {
        Command.run("mount", "-o", "loop", image.toString(), mountPoint.toString());
        isMounted = true;
        Files.writeString(power(), "a file to open when the file system is to be stopped\n", StandardCharsets.UTF_8);
    }

    /**
     * Unmounts the volume, and waits until the loop device is detached. A process that has copied the mount into its own
     * namespace can delay that. Until then, mounting the image again would return the file system that was shut down.
     */
    void unmount() throws IOException
    {
        if (!isMounted)
        {
            return;
        }

        Command.run("umount", mountPoint.toString());
        isMounted = false;
        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(DETACH_TIMEOUT_S);
        while (isAttached())
        {
            if (System.nanoTime() - endNs > 0)
            {
                throw new IOException("another mount namespace keeps " + image + " in use after it was unmounted here");
            }

            LockSupport.parkNanos(1_000_000);
        }
    }

    private boolean isAttached() throws IOException
    {
        try (Stream<Path> devices = Files.list(Path.of("/sys/block")))
        {
            for (final Path device : devices.toList())
            {
                if (String.valueOf(device.getFileName()).startsWith("loop") && backs(device))
                {
                    return true;
                }
            }

            return false;
        }
    }

    private boolean backs(final Path device) throws IOException
    {
        try
        {
            return Files.readString(device.resolve("loop").resolve("backing_file")).strip().equals(image.toString());
        }
        catch (final FileSystemException ignore)
        {
            // The device has no backing file.
            return false;
        }
    }

    Path image()
    {
        return image;
    }

    Path root()
    {
        return mountPoint;
    }

    Path power()
    {
        return mountPoint.resolve(POWER);
    }

    /** Removes the mount, even if it is busy, and deletes the image. */
    @Override
    public void close() throws IOException
    {
        try
        {
            unmount();
        }
        catch (final IOException ex)
        {
            if (isMounted)
            {
                // A file is still open, so unmount lazily.
                Command.run("umount", "-l", mountPoint.toString());
                isMounted = false;
            }
        }

        Files.deleteIfExists(image);
    }
}
