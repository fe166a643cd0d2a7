package io.belay.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes secret files with the recommended permissions. */
final class SecretFiles
{
    private SecretFiles()
    {
    }

    static LinkConfig write(final Path file, final String... lines) throws IOException
    {
        return write(file, (String.join("\n", lines) + "\n").getBytes(UTF_8));
    }

    static LinkConfig write(final Path file, final byte[] bytes) throws IOException
    {
        Files.setPosixFilePermissions(Files.write(file, bytes), PosixFilePermissions.fromString("rw-r-----"));

        return LinkConfig.of(file);
    }
}
