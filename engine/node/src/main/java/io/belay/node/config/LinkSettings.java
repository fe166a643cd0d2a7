package io.belay.node.config;

import io.belay.driver.LinkConfig;
import io.belay.node.ConfigException;
import io.belay.node.Settings;

/** The keys of links, as nodes, coordinators and commands read them. */
public final class LinkSettings
{
    private LinkSettings()
    {
    }

    /**
     * @param settings to read.
     * @return the links.
     * @throws ConfigException naming what is wrong, also a key that is misspelled: that must not leave them plain.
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
