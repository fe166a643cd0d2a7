package io.belay.files;

import java.nio.file.Path;
import java.util.Map;

import io.belay.fanout.BelayReader;
import io.belay.files.cold.ColdConfig;
import io.belay.files.pull.PullConfig;
import io.belay.files.store.Pace;

/**
 * What the process for files does on one machine.
 *
 * @param name           of its node; on a machine without one any name, or empty.
 * @param folder         of the announced files, and of the process's own.
 * @param market         whose frames announce files; empty for none.
 * @param from           servers of readers, where there is no node here; else empty.
 * @param addresses      where the process of each name listens, this one included.
 * @param coldTier       that is written beside a node, and served when it is a folder; null for none.
 * @param cold           how that is written.
 * @param bytesPerSecond that all threads move together; 0 for no limit.
 * @param mtuBytes       of the datagrams that are served.
 * @param pull           how announced files are pulled.
 * @param pullFrom       the cold tier from which announced files are pulled if no peer has them; null for none.
 */
public record FilesConfig(
    String name,
    Path folder,
    String market,
    String from,
    Map<String, String> addresses,
    ColdTier coldTier,
    ColdConfig cold,
    long bytesPerSecond,
    int mtuBytes,
    PullConfig pull,
    ColdTier pullFrom)
{
    private static final int READ_RATES = 4;

    /** Returns a configuration that pulls from the cold tier, but neither writes nor serves it. */
    public FilesConfig withReadOnlyColdTier()
    {
        return new FilesConfig(name, folder, market, from, addresses, null, cold, bytesPerSecond, mtuBytes, pull, pullFrom);
    }

    /** Null when this one serves nobody. */
    public String address()
    {
        return addresses.get(name);
    }

    /** Returns a new limit for reading local data. That costs less than packing or uploading it, so it is four times as high. */
    Pace newReadingPace()
    {
        return new Pace(Math.min(bytesPerSecond, Long.MAX_VALUE / READ_RATES) * READ_RATES);
    }

    /** Returns the name under which the cold tier's writer reads a node. */
    public static String readerName(final String node)
    {
        return "files-" + node;
    }

    /** Of the own node alone, or of those servers. Nobody wakes it. */
    BelayReader.Context reader(final String driverDirectory)
    {
        final BelayReader.Context context = new BelayReader.Context().aeronDirectoryName(driverDirectory).polled(true);

        return from.isEmpty() ? context.node(name) : context.from(from);
    }
}
