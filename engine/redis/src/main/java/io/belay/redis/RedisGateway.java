package io.belay.redis;

import com.sun.management.UnixOperatingSystemMXBean;
import io.belay.redis.access.PemFiles;
import io.belay.redis.access.ServerCertificate;
import io.belay.redis.access.Users;
import io.belay.redis.access.WatchedFiles;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.server.Server;
import io.belay.redis.server.ServerSettings;
import io.belay.redis.store.StoreExecutor;
import io.belay.redis.streams.ExposedMarkets;
import io.belay.redis.streams.ReaderSource;
import io.belay.redis.streams.StreamCommands;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.WARNING;

/** Serves a store and markets to Redis clients. Thread-safe. */
public final class RedisGateway implements AutoCloseable
{
    /** The kernel lowers this to {@code net.core.somaxconn}. */
    private static final int BACKLOG = 16_384;

    /** The file descriptors that are left for the gateway's own files and sockets. */
    private static final int RESERVED_FILES = 512;

    private static final long MEMORY_BYTES_MIN = 1 << 20;
    private static final long RELOAD_NS = TimeUnit.SECONDS.toNanos(1);

    private final GatewayRuntime runtime;
    private final Server server;
    private final StreamCommands streams;
    private final ReaderSource readers;

    private RedisGateway(
        final GatewayRuntime runtime, final Server server, final StreamCommands streams, final ReaderSource readers)
    {
        this.runtime = runtime;
        this.server = server;
        this.streams = streams;
        this.readers = readers;
    }

    /**
     * Starts listening. The store and the nodes need not be running: commands wait for them.
     *
     * @throws IllegalArgumentException if the settings contradict each other, or a file that they name cannot be used.
     * @throws IOException if the address cannot be bound.
     */
    public static RedisGateway start(final RedisConfig config) throws IOException
    {
        check(config);
        final ServerSettings settings = new ServerSettings(users(config), tls(config), connectionsMax(config), config.memoryBytes,
            config.stallTimeout.toNanos(), config.isFlushAllowed, config.isOrderPerMarket, config.version);
        final ServerSocketChannel listener = config.address.getAddress() instanceof Inet4Address ?
            ServerSocketChannel.open(StandardProtocolFamily.INET) : ServerSocketChannel.open();
        final GatewayRuntime runtime = new GatewayRuntime(config.timeout.toNanos(), config.log);
        try
        {
            listener.bind(config.address, BACKLOG);
            final ReaderSource readers = new ReaderSource(config.reader, config.servers);
            final StreamCommands streams = new StreamCommands(new ExposedMarkets(config.readableMarkets, config.internalMarkets),
                readers, new ExposedMarkets(config.writableMarkets, config.internalMarkets), config.client, runtime);
            final StoreExecutor store = null == config.store ? null : new StoreExecutor(config.store, runtime);
            final Server server = new Server(listener, settings, store, streams, runtime);
            server.start();
            runtime.start("files", () -> reloadFiles(settings, runtime));
            return new RedisGateway(runtime, server, streams, readers);
        }
        catch (final IOException | RuntimeException ex)
        {
            CloseHelper.quietCloseAll(listener, runtime);
            throw ex;
        }
    }

    private static void check(final RedisConfig config)
    {
        if (config.address.isUnresolved())
        {
            throw new IllegalArgumentException("the host '" + config.address.getHostString() + "' is unknown");
        }

        if ((null == config.certificateFile) != (null == config.keyFile))
        {
            throw new IllegalArgumentException("TLS needs both a certificate (--tls-cert) and its key (--tls-key)");
        }

        final boolean isEncryptedOrTrusted = null != config.certificateFile || config.isNetworkTrusted;
        if (!config.address.getAddress().isLoopbackAddress() && (null == config.passwordFile || !isEncryptedOrTrusted))
        {
            throw new IllegalArgumentException("other machines can reach " + Server.text(config.address) + ", so the gateway " +
                "needs a password file (--password-file), and either TLS (--tls-cert and --tls-key) or --trusted-network");
        }

        if (config.connectionsMax < 1 || config.memoryBytes < MEMORY_BYTES_MIN || config.timeout.toMillis() < 1)
        {
            throw new IllegalArgumentException("the gateway needs at least 1 connection, 1 MiB of memory and a timeout of 1 ms");
        }
    }

    private static WatchedFiles<Users> users(final RedisConfig config)
    {
        return null == config.passwordFile ? null : new WatchedFiles<>(List.of(config.passwordFile),
            (contents, previous) -> new Users(config.passwordFile, contents.get(0), null != previous));
    }

    private static WatchedFiles<ServerCertificate> tls(final RedisConfig config)
    {
        return null == config.certificateFile ? null : new WatchedFiles<>(List.of(config.certificateFile, config.keyFile),
            (contents, previous) -> PemFiles.parse(config.certificateFile, contents.get(0), config.keyFile, contents.get(1))
                .replacing(previous, Instant.now()));
    }

    private static int connectionsMax(final RedisConfig config)
    {
        final long filesMax = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system ?
            system.getMaxFileDescriptorCount() : Long.MAX_VALUE;
        final int possible = (int)Math.max(1, Math.min(config.connectionsMax, filesMax - RESERVED_FILES));
        if (possible < config.connectionsMax)
        {
            config.log.log(WARNING, "WARNING the process may open " + filesMax + " files, so it accepts only " + possible +
                " connections: raise the limit with 'ulimit -n' or LimitNOFILE");
        }

        return possible;
    }

    private static void reloadFiles(final ServerSettings settings, final GatewayRuntime runtime)
    {
        final List<WatchedFiles<?>> files = Stream.of(settings.users(), settings.tls()).filter(Objects::nonNull).toList();
        List<String> logged = List.of();
        while (!files.isEmpty() && runtime.isRunning())
        {
            files.forEach((each) -> each.reload(runtime.logger()));
            final List<String> warnings =
                new ArrayList<>(null == settings.users() ? List.of() : settings.users().get().warnings());
            if (null != settings.tls())
            {
                final ServerCertificate certificate = settings.tls().get();
                runtime.set(RedisStatistic.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS, certificate.notAfter().getEpochSecond());
                Stream.ofNullable(certificate.problem(Instant.now())).forEach(warnings::add);
            }

            warnings.stream().filter(Predicate.not(logged::contains))
                .forEach((warning) -> runtime.logger().log(WARNING, "WARNING " + warning));
            logged = warnings;
            LockSupport.parkNanos(RELOAD_NS);
        }
    }

    /** Replaces the three lists of markets of the {@link RedisConfig}. Appends that have been accepted still complete. */
    public void expose(final Set<String> readable, final Set<String> writable, final Set<String> internal)
    {
        streams.expose(new ExposedMarkets(readable, internal), new ExposedMarkets(writable, internal));
    }

    /** Replaces the clients that append, after the nodes in their contexts have changed. */
    public void replaceClients()
    {
        streams.replaceClients();
    }

    /** Replaces the {@linkplain RedisConfig#servers servers}, for the readers that are opened from now on. */
    public void replaceServers(final String endpoints)
    {
        readers.replaceServers(endpoints);
    }

    /** Returns the address that the gateway listens on. */
    public InetSocketAddress address()
    {
        return server.address();
    }

    /** Returns the current value of a gauge or a counter. */
    public long get(final RedisStatistic statistic)
    {
        return runtime.get(statistic);
    }

    /** Returns the error that has stopped one of the gateway's threads, or null. After such an error it must be closed. */
    public Throwable failure()
    {
        return runtime.failure();
    }

    /** Stops accepting requests, waits up to 5 s for the replies to commands that have started, and closes all connections. */
    @Override
    public void close()
    {
        server.stop();
        runtime.close();
    }
}
