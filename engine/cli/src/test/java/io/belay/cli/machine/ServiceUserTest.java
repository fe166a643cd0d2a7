package io.belay.cli.machine;

import io.belay.node.Settings;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class ServiceUserTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldShareOnlyTheFilesThatClientsNeedWithTheGroup() throws IOException
    {
        assumeTrue("root".equals(Files.getOwner(directory).getName()), "only root can change the owner of a file");
        InitCommandTest.init(directory, "alpha=192.0.2.1 beta=192.0.2.2 --backup s3://bucket --redis");
        final Path file = directory.resolve("belay.properties");
        final List<String> credentials = List.of("files.s3.keys.file", "redis.password.file", "redis.tls.key");
        final List<String> certificates = List.of("files.s3.ca.file", "redis.tls.cert");
        for (final String key : Stream.concat(credentials.stream(), certificates.stream()).toList())
        {
            NewFiles.create(directory.resolve(key), "", "rw-------");
            Files.writeString(file, "belay." + key + "=" + directory.resolve(key) + "\n", StandardOpenOption.APPEND);
        }
        final ServicePlan plan = new ServicePlan(file, Settings.load(List.of(file), Map.of(), new Properties()),
            new ServicePlan.Selection("alpha", directory.resolve("data"), Map.of(), 0));

        new ServiceUser("daemon").grantAccess(plan, file, (change) -> { });

        assertAccess("daemon:root rw-------", credentials);
        assertAccess("root:daemon rw-r-----", certificates);
        assertAccess("root:daemon rw-r-----", List.of("secret"));
        assertAccess("daemon:daemon rwxr-x---", List.of("data"));
        new ServiceUser("daemon").grantAccess(plan, file, (change) -> Assertions.fail("a second run has changed: " + change));
    }

    private void assertAccess(final String expected, final List<String> names) throws IOException
    {
        for (final String name : names)
        {
            final PosixFileAttributes file = Files.readAttributes(directory.resolve(name), PosixFileAttributes.class);
            assertEquals(expected,
                file.owner().getName() + ":" + file.group().getName() + " " + PosixFilePermissions.toString(file.permissions()),
                name);
        }
    }
}
