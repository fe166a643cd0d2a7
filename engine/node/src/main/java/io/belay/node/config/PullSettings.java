package io.belay.node.config;

import java.util.concurrent.TimeUnit;

import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.files.pull.DownloadConfig;
import io.belay.node.Settings;

/** Reads and validates the settings for downloading published files. */
public final class PullSettings
{
    private static final String PREFIX = "belay.files.pull.";

    private PullSettings()
    {
    }

    static DownloadConfig from(final Settings settings)
    {
        return new DownloadConfig(
            settings.count(PREFIX + "workers", "4", 1, 32),
            settings.count(PREFIX + "queue", "1024", 1, 1_000_000),
            settings.count(PREFIX + "attempts", "3", 1, 100),
            settings.durationNs(PREFIX + "backoff", "500ms", TimeUnit.MILLISECONDS.toNanos(1), DownloadConfig.BACKOFF_NS_MAX),
            settings.durationNs(PREFIX + "timeout", "20s", TimeUnit.SECONDS.toNanos(1), TimeUnit.HOURS.toNanos(1)));
    }

    /**
     * Returns a warning if files are served to other machines without encryption.
     *
     * @param address the address at which this machine serves files; null if it serves none.
     * @return the warning, or null if the links are encrypted, the address is a loopback address, or the network is declared as
     *         trusted.
     */
    public static String plaintextWarning(final String address, final LinkConfig link)
    {
        if (null == address || LinkConfig.Mode.NETWORK == link.mode() ||
            Endpoint.isLoopback(address.substring(0, address.lastIndexOf(':'))))
        {
            return null;
        }

        final String risk = "files are served at " + address + " without encryption: anyone who reaches that port can read the " +
            "published files, and a cold tier in a directory. ";
        if (null == link.secretFile())
        {
            return risk + "Set " + LinkConfig.FILE_KEY + " (see 'belay link'), or " + LinkConfig.MODE_KEY +
                "=network if the network is trusted";
        }

        try
        {
            return new SecretFile(link).read().takesPlain() ? risk + "Remove 'plain' from " + link.secretFile() : null;
        }
        catch (final DriverRefusedException ex)
        {
            return "cannot tell whether files are served with encryption: " + ex.getMessage();
        }
    }
}
