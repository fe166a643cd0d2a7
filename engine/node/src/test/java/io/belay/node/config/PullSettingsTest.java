package io.belay.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.files.pull.DownloadConfig;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PullSettingsTest
{
    /** Only text: nothing listens or connects. */
    private static final String ADDRESS = "alpha.example:20128";

    @TempDir
    private Path directory;

    private static DownloadConfig read(final Map<String, String> values)
    {
        final Properties properties = new Properties();
        values.forEach((key, value) -> properties.put("belay.files.pull." + key, value));

        return PullSettings.from(Settings.of(properties));
    }

    @Test
    void shouldRejectValuesThatPreventDownloads()
    {
        Map.of("workers", "0", "queue", "0", "attempts", "0", "backoff", "1h", "timeout", "1ms").forEach((key, value) ->
            assertTrue(assertThrows(ConfigException.class, () -> read(Map.of(key, value))).getMessage().contains(key)));
    }

    @Test
    void shouldReadEachSetting()
    {
        assertEquals(DownloadConfig.DEFAULT, read(Map.of()));
        assertEquals(new DownloadConfig(8, 10, 5, 2_000_000, 3_000_000_000L),
            read(Map.of("workers", "8", "queue", "10", "attempts", "5", "backoff", "2ms", "timeout", "3s")));
    }

    @Test
    void shouldWarnOnlyIfOtherMachinesAreServedWithoutEncryption() throws IOException
    {
        assertTrue(PullSettings.plaintextWarning(ADDRESS, LinkConfig.PLAIN).contains("without encryption"));
        assertTrue(PullSettings.plaintextWarning(ADDRESS, secret("\nplain\n")).contains("Remove 'plain'"));

        assertNull(PullSettings.plaintextWarning(ADDRESS, secret("\n")));
        assertNull(PullSettings.plaintextWarning(ADDRESS, new LinkConfig(LinkConfig.Mode.NETWORK, null, "")));
        assertNull(PullSettings.plaintextWarning("127.0.0.1:20128", LinkConfig.PLAIN));
        assertNull(PullSettings.plaintextWarning(null, LinkConfig.PLAIN));
    }

    private LinkConfig secret(final String moreLines) throws IOException
    {
        return LinkConfig.of(
            Files.writeString(Files.createTempFile(directory, "secret", ""), SecretFile.newSecret() + moreLines));
    }
}
