package io.belay.crash;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The disk of one machine: a file system in an image file, mounted through a loop device, on which power loss can be simulated.
 */
final class Volume implements AutoCloseable
{
    /** Size of the sparse image file. XFS needs at least 300 MiB. */
    private static final long BYTES = 1L << 30;
    private static final long STALL_LIMIT_MS = 60_000;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final String SWITCH = "power-switch";
    private static final String BALLAST = "ballast";
    private static final int FILL_ATTEMPTS = 5;

    private final Path image;
    private final Path mountPoint;
    private boolean isMounted;
    private boolean isClosed;

    /** A file system type. */
    enum Kind
    {
        /** The ext4 file system. */
        EXT4("mkfs.ext4", "-F"),
        /** The XFS file system, which journals differently. */
        XFS("mkfs.xfs", "-f");

        private final String program;
        private final String force;

        Kind(final String program, final String force)
        {
            this.program = program;
            this.force = force;
        }

        /** Returns whether this machine can create such a file system. */
        boolean exists()
        {
            return SystemProgram.exists(program);
        }
    }

    private Volume( final Path image, final Path mountPoint)
    {
        this.image = image;
        this.mountPoint = mountPoint;
    }

    /** Returns the reason why volumes cannot be created on this machine, or null if they can. */
    static String whyNot()
    {
        final String whyNot = SystemProgram.whyNotAsRoot(Kind.EXT4.program, "mount", "umount", "perl");

        return null != whyNot || Files.exists(Path.of("/dev/loop-control")) ? whyNot : "no loop devices";
    }

    static Volume create(final Kind kind, final Path directory, final String name) throws IOException
    {
        final Path image = directory.resolve(name + ".image").toAbsolutePath();
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw"))
        {
            file.setLength(BYTES);
        }

        SystemProgram.run(kind.program, "-q", kind.force, image.toString());
        final Volume volume = new Volume( image, Files.createDirectories(directory.resolve(name)).toAbsolutePath());
        volume.mount();

        return volume;
    }

    Path root()
    {
        return mountPoint;
    }

    private void mount() throws IOException
    {
        if (isClosed)
        {
            throw new IOException(image + " is closed");
        }

        SystemProgram.run("mount", "-o", "loop", image.toString(), mountPoint.toString());
        isMounted = true;
        final Path power = mountPoint.resolve(SWITCH);
        if (!Files.exists(power))
        {
            Files.writeString(power, "a file to open when the file system is to be stopped\n");
        }
    }

    /** Cuts the power of the volumes, one immediately after the other. */
    static void cutPower(final List<Volume> volumes) throws IOException
    {
        PowerCut.of(volumes.stream().map((volume) -> volume.mountPoint.resolve(SWITCH)).toList());
    }

    /** Remounts the file system after a power cut, once no process uses it. */
    synchronized void powerUp() throws IOException
    {
        unmount();
        mount();
    }

    /** Allocates every free block, including those that a node releases when it fails to allocate its next file. */
    void fill() throws IOException
    {
        final Path ballast = mountPoint.resolve(BALLAST);
        for (int attempt = 1; ; attempt++)
        {
            final long free = Files.getFileStore(mountPoint).getUsableSpace();
            try (RandomAccessFile file = new RandomAccessFile(ballast.toFile(), "rw"))
            {
                final long length = file.length() + Math.max(4096, free - (1 << 20));
                SystemProgram.run("fallocate", "-l", String.valueOf(length), ballast.toString());
                final byte[] block = new byte[4096];
                file.seek(file.length());
                while (true)
                {
                    file.write(block);
                }
            }
            catch (final IOException ex)
            {
                if (Files.getFileStore(mountPoint).getUsableSpace() < (1 << 20))
                {
                    return;
                }

                if (FILL_ATTEMPTS == attempt)
                {
                    throw ex; // The failure was not caused by a full disk.
                }
            }
        }
    }

    /** Frees the space and fsyncs the deletion, which a power cut could otherwise undo. */
    void free() throws IOException
    {
        if (Files.deleteIfExists(mountPoint.resolve(BALLAST)))
        {
            try (FileChannel directory = FileChannel.open(mountPoint))
            {
                directory.force(true);
            }
        }
    }

    private void unmount() throws IOException
    {
        if (!isMounted)
        {
            return;
        }

        final ProgressWatch watch = new ProgressWatch(STALL_LIMIT_MS);
        IOException failure = null;
        while (true)
        {
            try
            {
                if (isMounted)
                {
                    SystemProgram.run("umount", mountPoint.toString());
                    isMounted = false;
                }
            }
            catch (final IOException ex)
            {
                failure = ex; // A killed process may take a moment to exit.
            }

            final Path device = loopDevice();
            if (!isMounted && null == device)
            {
                return; // Mounting while the old device exists would reuse the shut-down file system.
            }

            if (watch.hasFailed(ioCounters(device).hashCode()))
            {
                throw new IOException("cannot release " + image + " (" + watch.failure() + "): " + (isMounted ?
                    "it cannot be unmounted; see 'fuser -m " + mountPoint + "'" :
                    "it is unmounted, but " + device + " stays attached; see 'lsns -t mnt' for namespaces that may hold it"),
                    failure);
            }

            LockSupport.parkNanos(RETRY_NS);
        }
    }

    /** Returns the directory in sysfs of the device that the image is attached to, or null. */
    private Path loopDevice() throws IOException
    {
        try (Stream<Path> devices = Files.list(Path.of("/sys/block")))
        {
            return devices.filter(this::isAttachedTo).findAny().orElse(null);
        }
    }

    private boolean isAttachedTo(final Path device)
    {
        try
        {
            return Files.readString(device.resolve("loop/backing_file")).strip().equals(image.toString());
        }
        catch (final FileSystemException ignore)
        {
            return false; // The device has no backing file.
        }
        catch (final IOException ex)
        {
            return true; // Unknown, so the caller checks again.
        }
    }

    /**
     * Returns the device's I/O counters, which change while requests are in flight or completing; empty if there is no device.
     */
    private static String ioCounters(final Path device)
    {
        try
        {
            return null == device ? "" : Files.readString(device.resolve("stat"));
        }
        catch (final IOException ignore)
        {
            return ""; // The device has just been removed.
        }
    }

    /** Unmounts the file system in any state. The image is kept for inspection. */
    @Override
    public synchronized void close() throws IOException
    {
        isClosed = true;
        try
        {
            unmount();
        }
        catch (final IOException ex)
        {
            if (isMounted)
            {
                SystemProgram.run("umount", "-l", mountPoint.toString());
                isMounted = false;
            }
        }
    }
}
