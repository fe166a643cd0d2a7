package io.belay.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.support.text.StrictProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterConfigTest
{
    private final ClusterConfig common = ClusterConfig.pair().withMarkets(List.of("A", "B")).withCoordinators(3);

    @TempDir
    private Path directory;

    @Test
    void shouldWriteValidNodeFileWithoutChangingCommonSettings() throws IOException
    {
        final ClusterConfig beta = common.forNode(ClusterConfig.BETA, directory.resolve("a \\b"));

        final Properties written = load(beta.write(directory.resolve("beta.properties"), List.of()));

        assertEquals(beta.properties(), written);
        assertEquals(ClusterConfig.BETA, NodeConfig.from(Settings.of(written)).self().name());
        assertNull(common.properties().getProperty("belay.node"));
    }

    @Test
    void shouldNotLetAnExtraLineOverrideASetting() throws IOException
    {
        final Path file = common.write(directory.resolve("node.properties"), List.of("belay.markets=C"));

        assertThrows(IllegalArgumentException.class, () -> load(file));
    }

    private static Properties load(final Path file) throws IOException
    {
        final Properties properties = new StrictProperties();
        properties.load(new StringReader(Files.readString(file)));

        return properties;
    }
}
