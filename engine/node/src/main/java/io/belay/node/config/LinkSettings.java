package io.belay.node.config;

import io.belay.driver.LinkConfig;
import io.belay.node.ConfigException;
import io.belay.node.Settings;

/** Reads the {@code belay.link} settings for nodes, coordinators and commands. */
public final class LinkSettings
{
    private LinkSettings()
    {
    }

    /**
     * Reads and validates the link settings.
     *
     * @param settings the settings to read.
     * @return the link configuration.
     * @throws ConfigException if a value is invalid or a key is misspelled. A typo must not silently disable encryption.
     */
    public static LinkConfig from(final Settings settings)
    {
        try
        {
            final LinkConfig config = LinkConfig.from((key) -> settings.text(key, ""));
            settings.refuseUnknown(LinkConfig.MODE_KEY);
            settings.find(LinkConfig.FILE_KEY);

            return config;
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ConfigException(ex.getMessage());
        }
    }
}
