package io.belay.cli.doctor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.belay.driver.Check;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;

/** Checks that a cold tier in a directory is on other storage than the journal. Two file systems may still share a disk. */
final class BackupCheck
{
    private static final String NAME = "backup";
    private static final String EXPECTED = "other storage";
    private static final String MOVE_ADVICE =
        "mount a shared file system there, or set " + FilesKeys.COLD + " to s3://bucket/prefix";

    private BackupCheck()
    {
    }

    /** Returns nothing if no cold tier is configured, or if it is in S3. */
    static Optional<Check> of(final SystemFiles files, final Settings settings, final Path nodeDirectory)
    {
        final String location = settings.text(FilesKeys.COLD, "");
        if (location.isEmpty() || location.startsWith("s3:"))
        {
            return Optional.empty();
        }

        return Optional.of(!location.contains("://") ? ofDirectory(files, settings.path(FilesKeys.COLD), nodeDirectory) :
            Check.of(NAME, "invalid", EXPECTED).failure("'belay files run' cannot write to this kind of URL",
                "set " + FilesKeys.COLD + " to a directory or to s3://bucket/prefix"));
    }

    private static Check ofDirectory(final SystemFiles files, final Path backup, final Path nodeDirectory)
    {
        if (!backup.isAbsolute())
        {
            return Check.unknown(NAME, EXPECTED, backup + " depends on the working directory of 'belay files run'");
        }

        if (Files.notExists(backup))
        {
            return Check.of(NAME, "missing", EXPECTED).warning(backup + " does not exist", "create it, or mount its disk");
        }

        if (!Files.exists(backup))
        {
            return Check.unknown(NAME, EXPECTED, "user " + System.getProperty("user.name") + " cannot access " + backup);
        }

        if (!Files.isDirectory(backup))
        {
            return Check.of(NAME, "a file", EXPECTED)
                .warning(backup + " is not a directory", "set " + FilesKeys.COLD + " to a different path");
        }

        final Mount journal = DiskChecks.mountOf(files, nodeDirectory).orElse(null);
        final Mount mount = DiskChecks.mountOf(files, backup).orElse(null);

        return null != journal && null != mount ? ofMount(backup, mount, journal) :
            Check.unknown(NAME, EXPECTED, "the kernel lists no mount for the journal or for " + backup);
    }

    private static Check ofMount(final Path backup, final Mount mount, final Mount journal)
    {
        if (mount.device().equals(journal.device()))
        {
            return Check.of(NAME, "journal's disk", EXPECTED)
                .warning(backup + " would be lost together with the journal", MOVE_ADVICE);
        }

        if (mount.isInMemory())
        {
            return Check.of(NAME, mount.type(), EXPECTED).warning(backup + " is in memory, and is lost at a reboot", MOVE_ADVICE);
        }

        return 0 != mount.point().getNameCount() ? Check.of(NAME, "other file system", EXPECTED) :
            Check.of(NAME, "root file system", EXPECTED)
                .warning(backup + " would be lost together with this machine", MOVE_ADVICE);
    }
}
