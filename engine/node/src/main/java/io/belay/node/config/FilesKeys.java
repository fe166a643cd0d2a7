package io.belay.node.config;

import io.belay.files.cold.ColdConfig;
import io.belay.files.internal.retention.MarketRetention;
import io.belay.files.pull.DownloadConfig;
import io.belay.node.MarketSettings;
import io.belay.node.Settings;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads and validates the {@code belay.files.*} settings. A node also validates them, because it shares its configuration file
 * with {@code belay files}.
 */
public final class FilesKeys
{
    /** The setting that names the market in which files are published. */
    public static final String MARKET = "belay.files.market";
    /** The setting that gives the location of the cold tier. */
    public static final String COLD = "belay.files.cold";

    public static final String PREFIX = "belay.files.";
    public static final String FROM = PREFIX + "from";
    public static final String DIRECTORY = PREFIX + "dir";
    private static final String NODES = "belay.node.";
    private static final String CLIENTS = ".clients";
    private static final String ADDRESS = ".files";

    private final Settings settings;
    private final String name;
    private final String market;
    private final String from;
    private final String coldLocation;
    private final ColdConfig cold;
    private final long bytesPerSecond;
    private final DownloadConfig pull;
    private final Map<String, String> addresses = new TreeMap<>();

    /** Reads the settings without opening any file or connection that they name. */
    public FilesKeys(final Settings settings)
    {
        this.settings = settings;
        name = settings.text("belay.node", "");
        market = settings.text(MARKET, "");
        from = settings.text(FROM, "");
        coldLocation = settings.text(COLD, "");
        cold = readCold();
        bytesPerSecond = settings.sizeBytes(PREFIX + "rate", "32m", 0, Long.MAX_VALUE);
        settings.text(DIRECTORY, "");
        S3Settings.check(settings);
        pull = PullSettings.from(settings);
        Stream.of(".id", ADDRESS).flatMap((suffix) -> settings.between(NODES, suffix).stream()).forEach(this::readAddress);
        if (!from.isEmpty() && !Stream.of(from.split(",", -1)).allMatch(Endpoint::isHostAndPort))
        {
            throw settings.wrong(FROM, from, "is not a comma-separated list of host:port addresses of 'belay serve'");
        }

        if (!market.isEmpty())
        {
            settings.requireMarket(MARKET, market);
        }
    }

    public static void check(final Settings settings)
    {
        final FilesKeys _ = new FilesKeys(settings);
    }

    private ColdConfig readCold()
    {
        final ColdConfig common = ColdConfig.of(
            settings.durationNs(PREFIX + "cold.interval", "1m", TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.DAYS.toNanos(1)),
            snapshotsKept(settings, PREFIX + "cold.snapshots"), keepMs(settings, PREFIX + "cold.keep"));
        final Function<String, Integer> counts =
            MarketSettings.resolve(settings, "cold.snapshots", (key) -> snapshotsKept(settings, key));
        final Function<String, Long> periods = MarketSettings.resolve(settings, "cold.keep", (key) -> keepMs(settings, key));
        final Predicate<String> streams = MarketSettings.plainStreams(settings);

        return common.withPlainStreams(StreamKeys.plainStreams(settings, market))
            .withRetentions((each) -> new MarketRetention(counts.apply(each), periods.apply(each), streams.test(each)));
    }

    public static int snapshotsKept(final Settings settings, final String key)
    {
        return settings.count(key, "2", 0, Integer.MAX_VALUE);
    }

    public static long keepMs(final Settings settings, final String key)
    {
        return TimeUnit.NANOSECONDS.toMillis(settings.durationNs(key, "0ns", 0, Long.MAX_VALUE));
    }

    private void readAddress(final String node)
    {
        final String key = NODES + node + ADDRESS;
        final String address = settings.text(key, "");
        if (address.isEmpty() || addresses.containsKey(node))
        {
            return;
        }

        if (!Endpoint.isHostAndPort(address) || addresses.containsValue(address) || Stream.of(".endpoint", CLIENTS)
            .flatMap(this::all).anyMatch((other) -> other.getValue().equals(address)))
        {
            throw settings.wrong(key, address, "is not host:port, or is already used by another setting");
        }

        addresses.put(node, address);
    }

    /** Returns the values of all {@code belay.node.NAME} settings with the given suffix, each paired with the node name. */
    private Stream<Map.Entry<String, String>> all(final String suffix)
    {
        return settings.between(NODES, suffix).stream().filter((node) -> settings.has(NODES + node + suffix))
            .map((node) -> Map.entry(node, settings.text(NODES + node + suffix, null)));
    }

    /** Returns the client addresses of the nodes, each paired with the node name. */
    public Stream<Map.Entry<String, String>> clientAddresses()
    {
        return all(CLIENTS);
    }

    public String name()
    {
        return name;
    }

    public String market()
    {
        return market;
    }

    public String from()
    {
        return from;
    }

    public String coldLocation()
    {
        return coldLocation;
    }

    public ColdConfig cold()
    {
        return cold;
    }

    public long bytesPerSecond()
    {
        return bytesPerSecond;
    }

    public DownloadConfig pull()
    {
        return pull;
    }

    public Map<String, String> addresses()
    {
        return addresses;
    }
}
