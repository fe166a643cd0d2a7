package io.belay.cli.doctor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.belay.driver.Check;
import io.belay.driver.Machine;
import io.belay.journal.JournalConfig;
import io.belay.journal.WriteMode;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.support.internal.CopyOnWrite;

/** Checks the disks that store this machine's journals. Journals on the same disk share its free space. */
final class DiskChecks
{
    private static final String FILE_SYSTEM = "file system";
    private static final String EXPECTED_FILE_SYSTEM = "on a local disk";
    private static final long BLOCK_BYTES_MAX = 64 << 10;
    /** The journal file that is being written, and the preallocated next file. */
    private static final long OPEN_FILES = 2;
    private static final long RECOMMENDED_FILE_COUNT = 16;

    private final SystemFiles files;
    private final FsyncChecks fsyncChecks;
    private final Map<String, Long> claimedBytesByDevice = new HashMap<>();

    DiskChecks(final SystemFiles files, final FsyncChecks fsyncChecks)
    {
        this.files = files;
        this.fsyncChecks = fsyncChecks;
    }

    List<Check> of(final ConfiguredNode node)
    {
        final JournalConfig journal = node.journal();
        final Path directory = node.config().directory().toAbsolutePath();
        final Path existing = realPath(Machine.nearestExisting(directory));
        final List<Check> checks = new ArrayList<>(List.of(directory(directory, existing)));
        if (!Files.isDirectory(existing))
        {
            return checks;
        }

        final Mount mount = Mount.of(files, existing).orElse(null);
        final String device = null == mount ? existing.toString() : mount.device();
        final long freeBytes = existing.toFile().getUsableSpace();
        checks.add(null == mount ?
            Check.unknown(FILE_SYSTEM, EXPECTED_FILE_SYSTEM, "the kernel lists no mount that contains " + existing) :
            fileSystem(mount));
        checks.add(blockSize(existing, journal.writeMode()));
        if (WriteMode.DIRECT == journal.writeMode())
        {
            checks.add(fallocate());
        }

        checks.add(0 == existing.toFile().getTotalSpace() ?
            Check.unknown("room", "-", "the file system does not report its size") :
            freeSpace(journal, node.config().readersKeepBytes(), freeBytes, device));
        checks.addAll(fsyncChecks.of(existing, device, journal, node.config().diskTimeoutNs()));

        return checks;
    }

    /** Returns the mount that contains a path, or that will contain it once it is created. */
    static Optional<Mount> mountOf(final SystemFiles files, final Path path)
    {
        return Mount.of(files, realPath(Machine.nearestExisting(path.toAbsolutePath())));
    }

    private static Path realPath(final Path existing)
    {
        try
        {
            return existing.toRealPath();
        }
        catch (final IOException ex)
        {
            return existing;
        }
    }

    private static Check directory(final Path directory, final Path existing)
    {
        final String expected = "writable";
        if (!Files.isDirectory(existing))
        {
            return Check.of("directory", "a file", expected).failure(existing + " is not a directory", "set belay.dir to a " +
                "different path");
        }

        return Files.isWritable(existing) ?
            Check.of("directory", Files.exists(directory) ? expected : "can be created", expected) :
            Check.of("directory", "not writable", expected).warning(
                "user " + System.getProperty("user.name") + " has no permission to write to " + existing,
                "run this command as the node's user (sudo -u belay belay doctor), or make that user the owner of " + directory +
                    "");
    }

    private static Check fileSystem(final Mount mount)
    {
        final Check check = Check.of(FILE_SYSTEM, mount.type(), EXPECTED_FILE_SYSTEM);
        final String moveAdvice = "put belay.dir on ext4 or XFS; in a container, put it on a volume";
        final String point = mount.point().toString();
        if (mount.isInMemory())
        {
            return check.failure(point + " is in memory: acknowledged data is lost on power failure", moveAdvice);
        }

        if (mount.options().contains("nobarrier") || mount.options().contains("barrier=0"))
        {
            return Check.of(FILE_SYSTEM, mount.type() + ", nobarrier", "with barriers")
                .failure("fsync on " + point + " does not flush the disk's write cache", "remove that option from /etc/fstab, " +
                    "and remount")
                .withFixCommand("mount", "-o", "remount,barrier", point);
        }

        if (mount.type().matches("overlay|nfs4?|cifs|smb3|9p|virtiofs|fuse.*"))
        {
            return check.warning(
                point + " is on " + mount.type() + ", which may lose fsynced data or may not support file locks", moveAdvice);
        }

        final Optional<String> risk = CopyOnWrite.risk(mount.point(), mount.type());
        if (risk.isPresent())
        {
            return check.warning(risk.get(), moveAdvice);
        }

        if (mount.options().contains("discard"))
        {
            final Check discarding = Check.of(FILE_SYSTEM, mount.type() + ", discard", "without discard").warning(
                "each gigabyte deleted on " + point + " delays all fsyncs by about 60 ms",
                "mount the file system without discard, update /etc/fstab, and use fstrim.timer instead");

            return "xfs".equals(mount.type()) ? discarding : // XFS does not accept this option on a remount.
                discarding.withFixCommand("mount", "-o", "remount,nodiscard", point)
                    .withFixCommand("systemctl", "enable", "--now", "fstrim.timer");
        }

        return check;
    }

    private static Check blockSize(final Path existing, final WriteMode mode)
    {
        final String expected = WriteMode.DIRECT == mode ? Check.size(BLOCK_BYTES_MAX) + " or less" : "any";
        try
        {
            final long bytes = Files.getFileStore(existing).getBlockSize();
            final Check check = Check.of("block size", Check.size(bytes), expected);

            return WriteMode.DIRECT != mode || bytes <= BLOCK_BYTES_MAX ? check : check.warning(
                "the journal is written through the page cache, which is equally safe but has higher tail latency",
                    "put belay.dir on a file system with a smaller block size");
        }
        catch (final IOException | UnsupportedOperationException ex)
        {
            return Check.unknown("block size", expected, "Java cannot identify the file system of " + existing);
        }
    }

    private Check fallocate()
    {
        final String expected = "installed";

        return files.hasProgram("fallocate") ? Check.of("fallocate", expected, expected) :
            Check.of("fallocate", "missing", expected).warning(
                "without this program the journal fills each file with zeros first, so it writes every byte twice",
                "install util-linux, and put fallocate on the node's PATH");
    }

    Check freeSpace(final JournalConfig journal, final long readerRetentionBytes, final long freeBytes, final String device)
    {
        final boolean isBounded = journal.retentionBytes() > 0;
        final long minimumBytes = journal.cycleBytes() + journal.reserveBytes();
        final long growthBytes = isBounded ?
            saturatedAdd(saturatedAdd(journal.retentionBytes(), readerRetentionBytes), OPEN_FILES * journal.cycleBytes()) -
            usedBytes(journal) : RECOMMENDED_FILE_COUNT * journal.cycleBytes();
        final long ownBytes = Math.max(minimumBytes, saturatedAdd(Math.max(0, growthBytes), journal.reserveBytes()));
        final long expectedBytes = claimedBytesByDevice.merge(device, ownBytes, DiskChecks::saturatedAdd);
        final Check check =
            Check.of("room", Check.size(freeBytes) + " free", Check.size(expectedBytes) + (isBounded ? "" : ", and more"));
        final String fix = "free up disk space, or " + (isBounded ? "lower" : "set") + " belay.journal.retention.bytes";
        if (freeBytes < minimumBytes)
        {
            return check.failure("the next journal file needs " + Check.size(minimumBytes), fix);
        }

        return freeBytes >= expectedBytes ? check : check.warning(
            (isBounded ? "the disk will fill up before retention deletes any file" : "the disk is nearly full, and the journal " +
                "has no size limit") +
            (expectedBytes > ownBytes ? "; another node on this machine uses the same disk" : ""), fix);
    }

    private static long saturatedAdd(final long one, final long other)
    {
        return one > Long.MAX_VALUE - other ? Long.MAX_VALUE : one + other;
    }

    /**
     * Returns the disk space that the journal uses, or 0 if it cannot be read. A file counts as at most one cycle long, because
     * the rest of it is a sparse hole.
     */
    private static long usedBytes(final JournalConfig journal)
    {
        try (Stream<Path> paths = Files.walk(journal.directory()))
        {
            return paths.filter(Files::isRegularFile)
                .mapToLong((path) -> Math.min(journal.cycleBytes(), path.toFile().length())).sum();
        }
        catch (final IOException | UncheckedIOException ex)
        {
            return 0;
        }
    }
}
