package io.belay.bench.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Shell scripts stand in for the servers. */
@Timeout(120)
final class ValkeyTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldSayHowToInstallAServerUntilOneWithWaitAofIsOnThePath() throws IOException, InterruptedException
    {
        final String path = directory.resolve("old") + "::" + directory.resolve("new");
        assertRefused(null, path, "neither valkey-server nor redis-server is on the PATH");

        script("old/redis-server", "echo Redis server v=7.0.15 sha=00000000:0");
        assertRefused(null, path, "is Redis 7.0.15, which has no WAITAOF");

        final Path redis = script("new/redis-server", "echo Redis server v=7.2.0 sha=00000000:0");
        assertEquals(new ValkeyProgram(redis, "Redis 7.2.0"), ValkeyProgram.find(null, path));

        final Path valkey = script("new/valkey-server", "echo Valkey server v=10.0.1 sha=00000000:0");
        assertEquals(new ValkeyProgram(valkey, "Valkey 10.0.1"), ValkeyProgram.find(null, path));
    }

    @Test
    void shouldUseOnlyTheFileThatIsGiven() throws IOException, InterruptedException
    {
        final Path valkey = script("valkey-server", "echo Server v=7.2.5 sha=00000000:0");

        assertEquals(new ValkeyProgram(valkey, "Valkey 7.2.5"), ValkeyProgram.find(valkey, ""));
        assertRefused(directory.resolve("none"), directory.toString(), "is not an executable file");
        assertRefused(script("other", "echo other 9.1"), directory.toString(), "did not print the version");
    }

    @Test
    void shouldShowTheOutputOfAServerThatExits() throws IOException, RunException
    {
        final ValkeyProgram program = new ValkeyProgram(script("valkey-server", "echo bad directive; exit 1"), "Valkey 9.1.0");
        try (LocalCluster cluster = new LocalCluster(directory.resolve("run"), false))
        {
            final String message = assertThrows(RunException.class, () -> new Valkey(program, cluster, 1).close()).getMessage();

            assertTrue(message.contains("exited with status 1") && message.contains("bad directive"), message);
        }
    }

    private static void assertRefused(final Path given, final String path, final String reason)
    {
        final String message = assertThrows(LoadException.class, () -> ValkeyProgram.find(given, path)).getMessage();

        assertTrue(message.contains(reason) && message.contains("apt install valkey-server"), message);
    }

    private Path script(final String name, final String line) throws IOException
    {
        final Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, "#!/bin/sh\n" + line + "\n").toFile().setExecutable(true));

        return file;
    }
}
