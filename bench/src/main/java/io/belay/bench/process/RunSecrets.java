package io.belay.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Keyring;

/** A secret file of a run. It lies in memory, and goes with the run. */
public final class RunSecrets
{
    private final Path file;

    /** Writes it, with these lines. */
    public RunSecrets(final RunDirectories directories, final String name, final String... lines) throws IOException
    {
        file = Files.createFile(directories.shared().resolve(name),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        write(lines);
    }

    /** Answers what drivers will make of the lines. */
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

    /** Of a node's file. */
    public List<String> nodeLines()
    {
        return List.of(LinkConfig.MODE_KEY + "=sealed", LinkConfig.FILE_KEY + "=" + file);
    }
}
