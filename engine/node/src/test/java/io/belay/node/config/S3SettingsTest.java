package io.belay.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Properties;

import io.belay.node.ConfigException;
import io.belay.node.Settings;
import org.junit.jupiter.api.Test;

class S3SettingsTest
{
    private static Settings settings(final Map<String, String> values)
    {
        final Properties properties = new Properties();
        properties.putAll(values);

        return Settings.of(properties);
    }

    @Test
    void shouldRefuseInvalidValuesWithoutOpeningTheColdTier()
    {
        for (final String name : new String[]{"role", "addressing", "encryption", "kms.key"})
        {
            final String key = "belay.files.s3." + name;
            final ConfigException refusal =
                assertThrows(ConfigException.class, () -> new FilesKeys(settings(Map.of(key, "odd"))));

            assertTrue(refusal.getMessage().contains(key + "=odd"), refusal::getMessage);
        }
    }

    @Test
    void shouldPassOnEverySetting()
    {
        final Map<String, String> values = Map.of(
            "belay.files.s3.endpoint", "https://host", "belay.files.s3.region", "eu-west-1", "belay.files.s3.keys.file", "/keys",
            "belay.files.s3.profile", "p", "belay.files.s3.role", "INSTANCE", "belay.files.s3.ca.file", "/ca.pem",
            "belay.files.s3.addressing", "VIRTUAL", "belay.files.s3.encryption", "aws:kms", "belay.files.s3.kms.key", "alias/a");

        assertEquals(values, S3Settings.read(settings(values)));
    }
}
