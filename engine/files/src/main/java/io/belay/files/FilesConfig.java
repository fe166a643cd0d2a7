package io.belay.files;

import java.nio.file.Path;
import java.util.Map;

import io.belay.fanout.BelayReader;
import io.belay.files.cold.ColdConfig;
import io.belay.files.pull.DownloadConfig;
import io.belay.files.store.RateLimiter;
import io.belay.support.api.Internal;

/**
 * The configuration of {@code belay files run} on one machine.
 *
 * @param name           the name of the local node. On a machine without a node, any name or empty.
 * @param directory         the directory for published files and for the state of the process.
 * @param market         the files market, whose frames publish files; empty for none.
 * @param from           the read servers to use if there is no local node; otherwise empty.
 * @param addresses      the listen address of each files process by name, including this one.
 * @param coldTier       the cold tier to which the local node is backed up; null for none. If it is a directory, it is also
 *                       served to peers.
 * @param cold           the settings for writing the cold tier.
 * @param bytesPerSecond the combined transfer rate limit of all threads; 0 for no limit.
 * @param mtuBytes       the maximum length of the datagrams that the file server sends.
 * @param pull           the settings for downloading published files.
 * @param downloadFrom       the cold tier from which published files are downloaded if no peer has them; null for none.
 */
@Internal
public record FilesConfig(
    String name,
    Path directory,
    String market,
    String from,
    Map<String, String> addresses,
    ColdTier coldTier,
    ColdConfig cold,
    long bytesPerSecond,
    int mtuBytes,
    DownloadConfig pull,
    ColdTier downloadFrom)
{
    private static final int READ_RATE_FACTOR = 4;

    /** Returns a configuration that downloads from the cold tier, but neither writes to it nor serves it. */
    public FilesConfig withReadOnlyColdTier()
    {
        return new FilesConfig(name, directory, market, from, addresses, null, cold, bytesPerSecond, mtuBytes, pull,
            downloadFrom);
    }

    /** Returns the listen address of this process, or null if it does not serve files. */
    public String address()
    {
        return addresses.get(name);
    }

    /**
     * Returns a new rate limiter for reading local data. Reading is cheaper than compressing or uploading, so the limit is four
     * times the transfer rate.
     */
    RateLimiter newReadLimiter()
    {
        return new RateLimiter(Math.min(bytesPerSecond, Long.MAX_VALUE / READ_RATE_FACTOR) * READ_RATE_FACTOR);
    }

    /** Returns the reader name under which the cold tier uploader reads the given node. */
    public static String readerName(final String node)
    {
        return "files-" + node;
    }

    /**
     * Returns the settings for a reader of the local node, or of the servers in {@code from}. The reader polls, and gets no
     * wake-up signals.
     */
    BelayReader.Context reader(final String driverDirectory)
    {
        final BelayReader.Context context = new BelayReader.Context().aeronDirectoryName(driverDirectory).polled(true);

        return from.isEmpty() ? context.node(name) : context.from(from);
    }
}
