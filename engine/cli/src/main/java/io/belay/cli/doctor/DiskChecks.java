package io.belay.cli.doctor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.driver.Check;
import io.belay.driver.Machine;
import io.belay.journal.JournalConfig;
import io.belay.journal.WriteMode;
import io.belay.node.runtime.ConfiguredNode;

/** Checks the disks that store this machine's journals. Journals on the same disk share its free space. */
final class DiskChecks
{
    private static final String FILE_SYSTEM = "file system";
    private static final String DURABLE = "on a local disk";
    private static final long BLOCK_BYTES_MAX = 64 << 10;
    /** The journal file that is being written, and the preallocated next file. */
    private static final long OPEN_FILES = 2;
    private static final long FILES_ADVISED = 16;

    private final SystemFiles files;
    private final SyncChecks syncs;
    private final Map<String, Long> claimedBytesByDevice = new HashMap<>();

    DiskChecks(final SystemFiles files, final SyncChecks syncs)
    {
        this.files = files;
        this.syncs = syncs;
    }

    List<Check> of(final ConfiguredNode node)
    {
        final JournalConfig journal = node.journal();
        final Path directory = node.config().directory().toAbsolutePath();
        final Path existing = real(Machine.nearestExisting(directory));
        final List<Check> checks = new ArrayList<>(List.of(directory(directory, existing)));
        if (!Files.isDirectory(existing))
        {
            return checks;
        }

        final Mount mount = Mount.of(files, existing).orElse(null);
        final String device = null == mount ? existing.toString() : mount.device();
        final long freeBytes = existing.toFile().getUsableSpace();
        checks.add(null == mount ?
            Check.unknown(FILE_SYSTEM, DURABLE, "the kernel lists no mount that contains " + existing) : fileSystem(mount));
        checks.add(blockSize(existing, journal.writeMode()));
        if (WriteMode.DIRECT == journal.writeMode())
        {
            checks.add(fallocate());
        }

        checks.add(0 == existing.toFile().getTotalSpace() ?
            Check.unknown("room", "-", "the file system does not report its size") :
            room(journal, node.config().readersKeepBytes(), freeBytes, device));
        checks.addAll(syncs.of(existing, device, journal, node.config().diskTimeoutNs()));

        return checks;
    }

    private static Path real(final Path existing)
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
        final String wanted = "writable";
        if (!Files.isDirectory(existing))
        {
            return Check.of("directory", "a file", wanted).failure(existing + " is not a directory", "set belay.dir to a " +
                "different path");
        }

        return Files.isWritable(existing) ? Check.of("directory", Files.exists(directory) ? wanted : "can be created", wanted) :
            Check.of("directory", "not writable", wanted).warning(
                "user " + System.getProperty("user.name") + " has no permission to write to " + existing,
                "run this command as the node's user (sudo -u belay belay doctor), or make that user the owner of " + directory +
                    "");
    }

    private static Check fileSystem(final Mount mount)
    {
        final Check check = Check.of(FILE_SYSTEM, mount.type(), DURABLE);
        final String elsewhere = "put belay.dir on ext4 or XFS; in a container, put it on a volume";
        final String point = mount.point().toString();
        if (mount.type().matches("tmpfs|ramfs|devtmpfs"))
        {
            return check.failure(point + " is in memory: acknowledged data is lost on power failure", elsewhere);
        }

        if (mount.options().contains("nobarrier") || mount.options().contains("barrier=0"))
        {
            return Check.of(FILE_SYSTEM, mount.type() + ", nobarrier", "with barriers")
                .failure("fsync on " + point + " does not flush the disk's write cache", "remove that option from /etc/fstab, " +
                    "and remount")
                .mendedBy("mount", "-o", "remount,barrier", point);
        }

        if (mount.type().matches("overlay|nfs4?|cifs|smb3|9p|virtiofs|fuse.*"))
        {
            return check.warning(
                point + " is on " + mount.type() + ", which may lose fsynced data or may not support file locks", elsewhere);
        }

        if (mount.options().contains("discard"))
        {
            final Check discarding = Check.of(FILE_SYSTEM, mount.type() + ", discard", "without discard").warning(
                "each gigabyte deleted on " + point + " delays all fsyncs by about 60 ms",
                "mount the file system without discard, update /etc/fstab, and use fstrim.timer instead");

            return "xfs".equals(mount.type()) ? discarding : // XFS does not accept this option on a remount.
                discarding.mendedBy("mount", "-o", "remount,nodiscard", point)
                    .mendedBy("systemctl", "enable", "--now", "fstrim.timer");
        }

        return check;
    }

    private static Check blockSize(final Path existing, final WriteMode mode)
    {
        final String wanted = WriteMode.DIRECT == mode ? Check.size(BLOCK_BYTES_MAX) + " or less" : "any";
        try
        {
            final long bytes = Files.getFileStore(existing).getBlockSize();
            final Check check = Check.of("block size", Check.size(bytes), wanted);

            return WriteMode.DIRECT != mode || bytes <= BLOCK_BYTES_MAX ? check : check.warning(
                "the journal is written through the page cache, which is equally safe but has higher tail latency",
                    "put belay.dir on a file system with a smaller block size");
        }
        catch (final IOException | UnsupportedOperationException ex)
        {
            return Check.unknown("block size", wanted, "Java cannot identify the file system of " + existing);
        }
    }

    private Check fallocate()
    {
        final String wanted = "installed";

        return files.hasProgram("fallocate") ? Check.of("fallocate", wanted, wanted) :
            Check.of("fallocate", "missing", wanted).warning(
                "without this program the journal fills each file with zeros first, so it writes every byte twice",
                "install util-linux, and put fallocate on the node's PATH");
    }

    Check room(final JournalConfig journal, final long keptBytes, final long freeBytes, final String device)
    {
        final boolean isBounded = journal.retentionBytes() > 0;
        final long leastBytes = journal.cycleBytes() + journal.reserveBytes();
        final long growthBytes = isBounded ? sum(sum(journal.retentionBytes(), keptBytes), OPEN_FILES * journal.cycleBytes()) -
            heldBytes(journal) : FILES_ADVISED * journal.cycleBytes();
        final long ownBytes = Math.max(leastBytes, sum(Math.max(0, growthBytes), journal.reserveBytes()));
        final long wantedBytes = claimedBytesByDevice.merge(device, ownBytes, DiskChecks::sum);
        final Check check =
            Check.of("room", Check.size(freeBytes) + " free", Check.size(wantedBytes) + (isBounded ? "" : ", and more"));
        final String mend = "free up disk space, or " + (isBounded ? "lower" : "set") + " belay.journal.retention.bytes";
        if (freeBytes < leastBytes)
        {
            return check.failure("the next journal file needs " + Check.size(leastBytes), mend);
        }

        return freeBytes >= wantedBytes ? check : check.warning(
            (isBounded ? "the disk will fill up before retention deletes any file" : "the disk is nearly full, and the journal " +
                "has no size limit") +
            (wantedBytes > ownBytes ? "; another node on this machine uses the same disk" : ""), mend);
    }

    private static long sum(final long one, final long other)
    {
        return one > Long.MAX_VALUE - other ? Long.MAX_VALUE : one + other;
    }

    /**
     * Returns the disk space that the journal uses, or 0 if it cannot be read. A file counts as at most one cycle long, because
     * the rest of it is a sparse hole.
     */
    private static long heldBytes(final JournalConfig journal)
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
