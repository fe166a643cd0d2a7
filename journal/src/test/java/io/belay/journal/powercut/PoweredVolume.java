package io.belay.journal.powercut;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real file system on a disk with a volatile cache, whose power a test cuts at a step of its choice. */
public final class PoweredVolume implements AutoCloseable
{
    private final Path directory;
    private final Storage storage;

    /** Mounts a new EXT4 or XFS file system, or skips the test if this machine cannot. */
    public PoweredVolume(final String fileSystem, final Path directory) throws IOException
    {
        final String missing = Prerequisites.missing(FileSystem.valueOf(fileSystem), directory.resolve("trial"));
        assumeTrue(null == missing, missing);
        this.directory = directory;
        storage = Storage.create(FileSystem.valueOf(fileSystem), true, directory);
    }

    public Path root()
    {
        return storage.journal().getParent();
    }

    public void sync() throws IOException
    {
        Command.run("sync", "-f", root().toString());
    }

    public void cut() throws IOException
    {
        try (SharedProgress progress = SharedProgress.create(Files.createTempDirectory(directory, "cut"));
            PowerSwitch power = PowerSwitch.open(progress, storage.power()))
        {
            power.cut(List.of());
        }
    }

    /** Restores the power. All files must be closed. */
    public void restart() throws IOException
    {
        storage.restart();
    }

    @Override
    public void close() throws IOException
    {
        storage.close();
    }
}
