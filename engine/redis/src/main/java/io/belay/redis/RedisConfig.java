package io.belay.redis;

import io.belay.client.BelayClient;
import io.belay.fanout.BelayReader;
import io.belay.kv.BelayStore;
import io.belay.support.internal.log.Loggers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;

/** The settings of a {@link RedisGateway}, which must not change once it has started. Each setter returns this object. */
public final class RedisConfig
{
    /** The default port, which is that of Redis. */
    public static final int PORT = 6379;

    /** The default limit of connections. */
    public static final int CONNECTIONS = 16_384;

    /** The default limit of the memory for requests and replies, in bytes. */
    public static final long MEMORY_BYTES = 256L << 20;

    /** The default timeout of a command, in seconds. */
    public static final int TIMEOUT_SECONDS = 30;

    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT);
    Supplier<BelayStore.Context> store;
    Supplier<BelayClient.Context> client = BelayClient.Context::new;
    Supplier<BelayReader.Context> reader = BelayReader.Context::new;
    Set<String> readableMarkets = Set.of();
    Set<String> writableMarkets = Set.of();
    Set<String> internalMarkets = Set.of();
    String servers;
    Path passwordFile;
    Path certificateFile;
    Path keyFile;
    boolean isNetworkTrusted;
    boolean isFlushAllowed;
    boolean isOrderPerMarket;
    int connectionsMax = CONNECTIONS;
    long memoryBytes = MEMORY_BYTES;
    Duration timeout = Duration.ofSeconds(TIMEOUT_SECONDS);
    Duration stallTimeout = Duration.ofSeconds(60);
    String version = "unknown";
    System.Logger log = Loggers.of(RedisGateway.class);

    /** Sets the address to listen on; port 0 selects a free port. The default is port 6379 of the loopback address. */
    public RedisConfig address(final InetSocketAddress value)
    {
        address = value;
        return this;
    }

    /**
     * Selects the store. Without one, commands on keys are refused.
     *
     * @param contexts returns a new context at each call. The gateway sets its timeout and its answer handler.
     */
    public RedisConfig store(final Supplier<BelayStore.Context> contexts)
    {
        store = contexts;
        return this;
    }

    /**
     * Exposes markets to {@code XADD}, by name or by a prefix that ends with {@code *}.
     *
     * @param contexts returns a new context at each call, which says where the nodes are. The gateway makes the other settings.
     */
    public RedisConfig writableMarkets(final Set<String> markets, final Supplier<BelayClient.Context> contexts)
    {
        writableMarkets = Set.copyOf(markets);
        client = contexts;
        return this;
    }

    /** Names the markets that no prefix exposes: those of stores and of published files. */
    public RedisConfig internalMarkets(final Set<String> markets)
    {
        internalMarkets = Set.copyOf(markets);
        return this;
    }

    /** Exposes markets to the commands that read streams, by name or by a prefix that ends with {@code *}. */
    public RedisConfig readableMarkets(final Set<String> markets)
    {
        readableMarkets = Set.copyOf(markets);
        return this;
    }

    /**
     * Says where markets are read. Writable markets need that too, because the id of a resent append is read from the log.
     *
     * @param contexts returns a new context at each call, which selects a node on this machine.
     */
    public RedisConfig reader(final Supplier<BelayReader.Context> contexts)
    {
        reader = contexts;
        return this;
    }

    /** Names the {@code belay serve} servers to read from while this machine has no running node, as {@code HOST:PORT,...}. */
    public RedisConfig servers(final String endpoints)
    {
        servers = endpoints;
        return this;
    }

    /**
     * Makes clients authenticate. Each line of the file is {@code NAME ROLE PASSWORD}, with the role {@code read-only} or
     * {@code read-write}. The password may be given as {@code sha256:HEX}. The file is read again when it changes.
     */
    public RedisConfig passwordFile(final Path file)
    {
        passwordFile = file;
        return this;
    }

    /** Accepts only TLS, with a certificate chain and a private key in PEM files, which are read again when they change. */
    public RedisConfig tls(final Path certificate, final Path key)
    {
        certificateFile = certificate;
        keyFile = key;
        return this;
    }

    /** States that the network is trusted, which allows an address other than loopback without TLS. */
    public RedisConfig trustedNetwork(final boolean value)
    {
        isNetworkTrusted = value;
        return this;
    }

    /** Allows {@code FLUSHALL} and {@code FLUSHDB}, which delete all keys of the store. */
    public RedisConfig allowFlush(final boolean value)
    {
        isFlushAllowed = value;
        return this;
    }

    /** Lets a connection's pipelined writes to different markets or shards overlap, and so take effect in any order. */
    public RedisConfig orderPerMarket(final boolean value)
    {
        isOrderPerMarket = value;
        return this;
    }

    /** Limits the number of connections. The process's limit of open files may lower it. */
    public RedisConfig connectionsMax(final int value)
    {
        connectionsMax = value;
        return this;
    }

    /** Limits the requests and replies of all connections together. Above it, the connection that holds the most is closed. */
    public RedisConfig memoryBytes(final long value)
    {
        memoryBytes = value;
        return this;
    }

    /** Sets how long a command waits for a store or a market that is unavailable, as during a failover. */
    public RedisConfig timeout(final Duration value)
    {
        timeout = value;
        return this;
    }

    /**
     * Sets how long a client may take to finish a request, or leave its replies unread, before it is disconnected. The default is
     * a minute. A client has this long, but at most 10 s, to complete the TLS handshake and to authenticate.
     */
    public RedisConfig stallTimeout(final Duration value)
    {
        stallTimeout = value;
        return this;
    }

    /** Sets Belay's version, which {@code INFO} reports. */
    public RedisConfig version(final String value)
    {
        version = value;
        return this;
    }

    /** Sets the logger, which any thread may call. */
    public RedisConfig log(final System.Logger value)
    {
        log = value;
        return this;
    }
}
