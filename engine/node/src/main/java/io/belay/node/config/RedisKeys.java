package io.belay.node.config;

import io.belay.kv.wire.StoreStreams;
import io.belay.node.MarketSettings;
import io.belay.node.Settings;
import io.belay.wire.MarketId;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@code belay.redis.*} settings. A node also validates them, because it shares its configuration file with
 * {@code belay redis}.
 *
 * @param listen           the address to listen on, which is not resolved.
 * @param isStoreEnabled   whether a store is served.
 * @param store            the name of the store, or empty for the only store.
 * @param readMarkets      the names and prefixes of the markets that clients may read.
 * @param writeMarkets     the names and prefixes of the markets to which clients may append.
 * @param servers          the addresses of {@code belay serve}, separated by commas, or empty.
 * @param passwordFile     the file of users, or null.
 * @param certificateFile  the TLS certificate chain, or null.
 * @param keyFile          the TLS private key, or null.
 * @param isNetworkTrusted whether an address other than loopback is allowed without TLS.
 * @param isFlushAllowed   whether clients may delete all keys.
 * @param connectionsMax   the limit of connections.
 * @param memoryBytes      the limit of the memory for requests and replies.
 * @param timeout          how long a command waits for a store or a market.
 * @param isOrderPerMarket whether only a connection's commands for the same market or shard take effect in order.
 */
public record RedisKeys(
    InetSocketAddress listen,
    boolean isStoreEnabled,
    String store,
    Set<String> readMarkets,
    Set<String> writeMarkets,
    String servers,
    Path passwordFile,
    Path certificateFile,
    Path keyFile,
    boolean isNetworkTrusted,
    boolean isFlushAllowed,
    int connectionsMax,
    long memoryBytes,
    Duration timeout,
    boolean isOrderPerMarket)
{
    public static final String PREFIX = "belay.redis.";
    public static final String LISTEN = PREFIX + "listen";
    public static final String STORE = PREFIX + "store";
    public static final String STORE_ENABLED = PREFIX + "store.enabled";
    public static final String READ_MARKETS = PREFIX + "read.markets";
    public static final String WRITE_MARKETS = PREFIX + "write.markets";
    public static final String FROM = PREFIX + "from";
    public static final String PASSWORD_FILE = PREFIX + "password.file";
    public static final String TLS_CERTIFICATE = PREFIX + "tls.cert";
    public static final String TLS_KEY = PREFIX + "tls.key";
    public static final String TRUSTED_NETWORK = PREFIX + "trusted.network";
    public static final String ALLOW_FLUSH = PREFIX + "allow.flush";
    public static final String CONNECTIONS = PREFIX + "max.connections";
    public static final String MEMORY = PREFIX + "max.memory";
    public static final String TIMEOUT = PREFIX + "timeout";
    public static final String PIPELINE_ORDER = PREFIX + "pipeline.order";

    private static final String LOOPBACK = "127.0.0.1";
    private static final long MEMORY_MIN = 16L << 20;

    /** Which commands of a connection take effect in the order in which they were sent. */
    private enum PipelineOrder
    {
        /** All of them. */
        CONNECTION,

        /** Those for the same market or shard. */
        MARKET
    }

    /** Creates settings that keep the order of all commands of a connection. */
    public RedisKeys(
        final InetSocketAddress listen,
        final boolean isStoreEnabled,
        final String store,
        final Set<String> readMarkets,
        final Set<String> writeMarkets,
        final String servers,
        final Path passwordFile,
        final Path certificateFile,
        final Path keyFile,
        final boolean isNetworkTrusted,
        final boolean isFlushAllowed,
        final int connectionsMax,
        final long memoryBytes,
        final Duration timeout)
    {
        this(listen, isStoreEnabled, store, readMarkets, writeMarkets, servers, passwordFile, certificateFile, keyFile,
            isNetworkTrusted, isFlushAllowed, connectionsMax, memoryBytes, timeout, false);
    }

    /** Reads and validates the settings, without opening any file or connection that they name. */
    public static RedisKeys from(final Settings settings)
    {
        final KvKeys stores = new KvKeys(settings);
        final RedisKeys keys = new RedisKeys(
            listen(settings),
            settings.flag(STORE_ENABLED, true),
            store(settings, stores),
            markets(settings, READ_MARKETS, stores),
            markets(settings, WRITE_MARKETS, stores),
            servers(settings),
            file(settings, PASSWORD_FILE),
            file(settings, TLS_CERTIFICATE),
            file(settings, TLS_KEY),
            settings.flag(TRUSTED_NETWORK, false),
            settings.flag(ALLOW_FLUSH, false),
            settings.count(CONNECTIONS, "16384", 1, 1_000_000),
            settings.sizeBytes(MEMORY, "256m", MEMORY_MIN, Long.MAX_VALUE),
            Duration.ofNanos(settings.durationNs(TIMEOUT, "30s", TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.HOURS.toNanos(1))),
            PipelineOrder.MARKET == settings.choice(PIPELINE_ORDER, PipelineOrder.class, PipelineOrder.CONNECTION));
        if (settings.has(TLS_CERTIFICATE) != settings.has(TLS_KEY))
        {
            final String given = settings.has(TLS_KEY) ? TLS_KEY : TLS_CERTIFICATE;
            throw settings.wrong(given, settings.text(given, null),
                "is not enough for TLS: set both " + TLS_CERTIFICATE + " (--tls-cert) and " + TLS_KEY + " (--tls-key)");
        }

        return keys;
    }

    public static void check(final Settings settings)
    {
        final RedisKeys _ = from(settings);
    }

    /** Returns whether the settings are those of a cluster, and so name all its stores. */
    public static boolean listsMarkets(final Settings settings)
    {
        return settings.has("belay.markets") || settings.has(MarketSettings.DYNAMIC_KEY);
    }

    /** Returns the markets of the stores and of published files, which no prefix may expose. */
    public static Set<String> internalMarkets(final Settings settings)
    {
        final Set<String> markets = new TreeSet<>(new KvKeys(settings).leaseReads().keySet());
        if (settings.has(FilesKeys.MARKET))
        {
            markets.add(settings.text(FilesKeys.MARKET, null));
        }

        return markets;
    }

    /** Narrows the writable prefixes to the markets that are configured or can be created. Any other may be a future shard. */
    public Set<String> writableMarkets(final Settings settings)
    {
        final Set<String> markets = new TreeSet<>();
        for (final String known : (settings.text("belay.markets", "") + "," + settings.text(MarketSettings.DYNAMIC_KEY, ""))
            .strip().split("\\s*,\\s*", -1))
        {
            writeMarkets.stream().filter((pattern) -> covers(known, pattern)).forEach(markets::add);
            if (!known.isEmpty() && isWritable(known))
            {
                markets.add(known);
            }
        }
        markets.removeAll(internalMarkets(settings));

        return markets;
    }

    public boolean isWritable(final String scope)
    {
        return writeMarkets.stream().anyMatch((pattern) -> covers(pattern, scope));
    }

    private static boolean covers(final String pattern, final String scope)
    {
        return pattern.endsWith("*") ? scope.regionMatches(0, pattern, 0, pattern.length() - 1) : pattern.equals(scope);
    }

    /** Reads only the address to listen on, and does not resolve it. */
    public static InetSocketAddress listen(final Settings settings)
    {
        final String text = settings.text(LISTEN, LOOPBACK + ":6379");
        final String address = text.matches("\\d+") ? LOOPBACK + ':' + text : text;
        if (!Endpoint.isHostAndPort(address.replaceFirst(":0$", ":1")))
        {
            throw settings.wrong(LISTEN, text, "is not HOST:PORT or PORT, such as 10.0.0.7:6379");
        }

        final Endpoint endpoint = new Endpoint(LISTEN, address);

        return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
    }

    private static String store(final Settings settings, final KvKeys stores)
    {
        final String name = settings.text(STORE, "");
        if (name.isEmpty())
        {
            return name;
        }

        if (!StoreStreams.isName(name))
        {
            throw settings.wrong(STORE, name, "is invalid: " + StoreStreams.NAME_RULE);
        }

        // Settings that list neither markets nor stores are not the cluster's, so they cannot show that the store is unknown.
        if ((listsMarkets(settings) || !stores.stores().isEmpty()) &&
            stores.stores().stream().noneMatch((store) -> store.name().equals(name)))
        {
            throw settings.wrong(STORE, name, "is not a configured store: " + (stores.stores().isEmpty() ?
                "set belay.kv." + name + ".markets" :
                "specify " + String.join(" or ", stores.stores().stream().map(KvKeys.Store::name).toList())));
        }

        return name;
    }

    private static Set<String> markets(final Settings settings, final String key, final KvKeys stores)
    {
        final String text = settings.text(key, "").strip();
        if (text.isEmpty())
        {
            return Set.of();
        }

        if (!listsMarkets(settings))
        {
            throw settings.wrong(key, text, "needs the cluster's configuration, which shows whether a market belongs to a " +
                "store: specify a file with belay.markets in --config");
        }

        final Predicate<String> isCreatable = MarketSettings.creatable(settings);
        final Set<String> markets = new TreeSet<>();
        for (final String market : text.split("\\s*,\\s*", -1))
        {
            final boolean isPrefix = market.endsWith("*");
            if (!"*".equals(market) && !MarketId.isName(isPrefix ? market.substring(0, market.length() - 1) : market))
            {
                throw settings.wrong(key, text, "has the invalid market name '" + market + "': separate the names with commas");
            }

            if (!isPrefix && !isCreatable.test(market))
            {
                settings.requireMarket(key, market);
            }

            refuseInternalMarket(settings, key, market, stores);
            markets.add(market);
        }

        return Collections.unmodifiableSet(markets);
    }

    /** A client could forge the frames of these markets, or read the keys of a store that the gateway does not serve. */
    private static void refuseInternalMarket(final Settings settings, final String key, final String market, final KvKeys stores)
    {
        for (final KvKeys.Store store : stores.stores())
        {
            if (store.markets().contains(market))
            {
                throw settings.wrong(key, market, "is the log of store '" + store.name() + "', and cannot be exposed as a " +
                    "stream: remove it, and use the commands on keys");
            }
        }

        if (market.equals(settings.text(FilesKeys.MARKET, "")))
        {
            throw settings.wrong(key, market, "is the market in which files are published (" + FilesKeys.MARKET + "), and " +
                "cannot be exposed as a stream: remove it");
        }
    }

    private static String servers(final Settings settings)
    {
        final String text = settings.text(FROM, "");
        if (!text.isEmpty() && !Stream.of(text.split(",", -1)).allMatch(Endpoint::isHostAndPort))
        {
            throw settings.wrong(FROM, text, "is not a comma-separated list of host:port addresses of 'belay serve'");
        }

        return text;
    }

    private static Path file(final Settings settings, final String key)
    {
        return settings.has(key) ? settings.path(key) : null;
    }
}
