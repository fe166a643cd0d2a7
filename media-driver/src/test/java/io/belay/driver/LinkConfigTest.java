package io.belay.driver;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LinkConfigTest
{
    @ParameterizedTest
    @ValueSource(strings = {"encrypted", "ENCRYPTED", "sealed", "Sealed"})
    void shouldRequireEncryptionForEitherValue(final String value)
    {
        assertEquals(new LinkConfig(LinkConfig.Mode.SEALED, null, ""), withMode(value));
    }

    @Test
    void shouldRecommendEncryptedForAnInvalidValue()
    {
        assertEquals("'belay.link=encrypt' is not valid: use encrypted (or sealed), or network",
            assertThrows(IllegalArgumentException.class, () -> withMode("encrypt")).getMessage());
    }

    @Test
    void shouldListAndPublishEncryptedAsSealed(@TempDir final Path directory) throws IOException
    {
        final DriverConfig config = DriverConfig.of(DriverProfile.DEV).with(LinkConfig.MODE_KEY, "encrypted", "test");
        PublishedConfig.write(directory, config);

        assertEquals("sealed", config.setting(LinkConfig.MODE_KEY).value());
        assertTrue(Files.readAllLines(directory.resolve(PublishedConfig.FILE_NAME)).contains("belay.link=sealed"));
    }

    @Test
    void shouldLeaveTheValuesOfOtherKeysUnchanged()
    {
        final DriverConfig config = DriverConfig.of(DriverProfile.DEV).with(LinkConfig.CLUSTER_KEY, "encrypted", "test");

        assertEquals("encrypted", config.link().cluster());
    }

    private static LinkConfig withMode(final String value)
    {
        return LinkConfig.from((key) -> LinkConfig.MODE_KEY.equals(key) ? value : "");
    }
}
