package io.belay.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Keyring;

/** A secret file for one run. The file is in shared memory, and is deleted at the end of the run. */
public final class RunSecrets
{
    private final Path file;

    /** Creates the file with the given lines, readable only by its owner. */
    public RunSecrets(final RunDirectories directories, final String name, final String... lines) throws IOException
    {
        file = Files.createFile(directories.shared().resolve(name),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        write(lines);
    }

    /** Replaces the file's content, and returns the keyring that media drivers will load from it. */
    public Keyring write(final String... lines) throws IOException
    {
        Files.write(file, List.of(lines));

        return keyring();
    }

    public Keyring keyring()
    {
        return new SecretFile(config()).read();
    }

    public LinkConfig config()
    {
        return LinkConfig.of(file);
    }

    /** Returns the node settings that enable encryption with this file. */
    public List<String> nodeLines()
    {
        return List.of(LinkConfig.MODE_KEY + "=sealed", LinkConfig.FILE_KEY + "=" + file);
    }
}
