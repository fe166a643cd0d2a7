package io.belay.cli.common;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DevDefaultsTest
{
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {
        "append --to alpha=h:1", "append --aeron-dir=/d", "read --from h:1", "kv get k --from=h:1", "kv put --config f k v",
        "cluster status --members c@h:1", "cluster status -Dbelay.markets=A", "append @options", "kv serve", "driver", "redis",
        "restore", "rebuild", "up"})
    void shouldNotApplyToAServiceOrToACommandThatNamesACluster(final String command)
    {
        assertFalse(DevDefaults.appliesTo(List.of(command.split(" ")), Map.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "append --market A", "handover --to beta", "dump --from txid:1", "kv get serve", "site switch", "rejoin"})
    void shouldApplyUnlessTheEnvironmentNamesACluster(final String command)
    {
        assertTrue(DevDefaults.appliesTo(List.of(command.split(" ")), Map.of("BELAY_HOME", "/opt")));
        for (final String variable : List.of("BELAY_AERON_DIR", "BELAY_DIR", "BELAY_NODE_ALPHA_KV", "BELAY_LINK_SECRET_FILE"))
        {
            assertFalse(DevDefaults.appliesTo(List.of(command.split(" ")), Map.of(variable, "x")), variable);
        }
    }

    @Test
    void shouldGiveWayToAnyClusterButTheUnusedSample() throws IOException
    {
        final Path none = directory.resolve("none");
        final Path installed = directory.resolve("belay.properties");
        final String sample = Files.readString(Path.of("../../scripts/package/belay.properties"))
            .replace("=/dev/shm/belay", "=" + directory.resolve("aeron"));

        assertNotNull(DevDefaults.otherCluster(Files.writeString(installed, sample), none));
        assertNotNull(DevDefaults.otherCluster(none, Files.writeString(installed, sample.replace("localhost", "db1"))));
        assertNotNull(DevDefaults.otherCluster(none, Files.writeString(installed, sample + "belay.node.beta.kv=db2:1")));
        assertNull(DevDefaults.otherCluster(none, Files.writeString(installed, sample)));
        Files.createDirectory(directory.resolve("aeron"));
        assertNotNull(DevDefaults.otherCluster(none, installed));
    }
}
