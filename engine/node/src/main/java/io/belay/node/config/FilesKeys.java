package io.belay.node.config;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.files.cold.ColdConfig;
import io.belay.files.pull.PullConfig;
import io.belay.node.Settings;

/** Reads and checks the keys {@code belay.files.*}. A node does so too, because it shares its file with {@code belay files}. */
public final class FilesKeys
{
    /** Key of the market whose frames announce files. */
    public static final String MARKET = "belay.files.market";
    /** Key of the cold tier. */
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
    private final String place;
    private final ColdConfig cold;
    private final long bytesPerSecond;
    private final PullConfig pull;
    private final Map<String, String> addresses = new TreeMap<>();

    /** Opens nothing that the keys name. */
    public FilesKeys(final Settings settings)
    {
        this.settings = settings;
        name = settings.text("belay.node", "");
        market = settings.text(MARKET, "");
        from = settings.text(FROM, "");
        place = settings.text(COLD, "");
        cold = ColdConfig.of(
            settings.durationNs(PREFIX + "cold.interval", "1m", TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.DAYS.toNanos(1)),
            settings.count(PREFIX + "cold.snapshots", "2", 0, Integer.MAX_VALUE),
            TimeUnit.NANOSECONDS.toMillis(settings.durationNs(PREFIX + "cold.keep", "0ns", 0, Long.MAX_VALUE)));
        bytesPerSecond = settings.sizeBytes(PREFIX + "rate", "32m", 0, Long.MAX_VALUE);
        settings.text(DIRECTORY, "");
        S3Settings.check(settings);
        pull = PullSettings.from(settings);
        Stream.of(".id", ADDRESS).flatMap((suffix) -> settings.between(NODES, suffix).stream()).forEach(this::readAddress);
        if (!from.isEmpty() && !Stream.of(from.split(",", -1)).allMatch(Endpoint::isHostAndPort))
        {
            throw settings.wrong(FROM, from, "is not host:port of a 'belay serve', or of several with commas between");
        }

        if (!market.isEmpty())
        {
            settings.requireMarket(MARKET, market);
        }
    }

    public static void check(final Settings settings)
    {
        final FilesKeys unused = new FilesKeys(settings);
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
            throw settings.wrong(key, address, "is not host:port, with a port of its own");
        }

        addresses.put(node, address);
    }

    /** By the name of the node. */
    private Stream<Map.Entry<String, String>> all(final String suffix)
    {
        return settings.between(NODES, suffix).stream().filter((node) -> settings.has(NODES + node + suffix))
            .map((node) -> Map.entry(node, settings.text(NODES + node + suffix, null)));
    }

    /** The nodes' addresses for clients, by the name of the node. */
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

    public String place()
    {
        return place;
    }

    public ColdConfig cold()
    {
        return cold;
    }

    public long bytesPerSecond()
    {
        return bytesPerSecond;
    }

    public PullConfig pull()
    {
        return pull;
    }

    public Map<String, String> addresses()
    {
        return addresses;
    }
}
