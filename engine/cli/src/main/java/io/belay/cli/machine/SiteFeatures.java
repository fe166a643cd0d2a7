package io.belay.cli.machine;

import io.belay.cli.watch.CommandDriver;
import io.belay.driver.LinkConfig;
import io.belay.driver.PropertyFile;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.StoreStreams;
import io.belay.node.ConfigException;
import io.belay.node.config.Endpoint;
import io.belay.node.config.FilesKeys;
import io.belay.node.config.RedisKeys;
import io.belay.node.internal.MachineService;
import picocli.CommandLine.Option;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The options of {@code belay init} that choose a new cluster's features, and the configuration that follows from them. */
final class SiteFeatures
{
    static final String SECRET = "secret";
    private static final String FILES_MARKET = "files";
    private static final int EPHEMERAL_FIRST = 32_768;
    private static final int EPHEMERAL_LAST = 60_999;

    @Option(names = "--markets", paramLabel = "NAMES", defaultValue = Site.SAMPLE_MARKETS,
        description = "Markets, separated by commas (default: ${DEFAULT-VALUE}).")
    private String markets;

    @Option(names = "--backup", paramLabel = "LOCATION",
        description = "Back up continuously to s3://bucket/prefix or a directory.")
    private String backup;

    @Option(names = "--store", paramLabel = "NAME", description = "Run a key-value store.")
    private String store;

    @Option(names = "--shards", paramLabel = "N", defaultValue = "1",
        description = "Number of shards into which the store can be split (default: ${DEFAULT-VALUE}).")
    private int shardCount;

    @Option(names = "--redis", description = "Run a Redis gateway on each node's loopback address.")
    private boolean hasRedis;

    @Option(names = "--readers", description = "Serve readers on other machines.")
    private boolean hasReaders;

    @Option(names = "--files", description = "Distribute published files to all nodes.")
    private boolean hasFiles;

    @Option(names = "-D", paramLabel = "KEY=VALUE", description = "Add or replace a setting in the file. May be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    /** Returns the directory of the backup, unless there is no backup or it is in S3. */
    Optional<String> backupDirectory()
    {
        return Optional.ofNullable(backup).filter((location) -> location.startsWith("/"));
    }

    void check()
    {
        if (shardCount < 1 || shardCount > StoreFormat.SHARDS_MAX || (shardCount > 1 && null == store))
        {
            throw new ConfigException("--shards needs --store, and a number from 1 to " + StoreFormat.SHARDS_MAX);
        }

        if (null != store && !StoreStreams.isName(store))
        {
            throw new ConfigException("--store '" + store + "' is invalid: " + StoreStreams.NAME_RULE);
        }

        if (null != backup && !backup.matches("s3://[^/]+(/.*)?|/.*"))
        {
            throw new ConfigException(
                "--backup '" + backup + "' must be s3://bucket/prefix, or the absolute path of a directory");
        }
    }

    ConfigText textOf(final Site site, final Consumer<String> log)
    {
        final ConfigText text = new ConfigText(overrides)
            .section("Use this file and its secret on every machine, and run 'belay up' there.");
        site.addNodes(text, usedPorts());
        site.addMarkets(text, Stream.of(List.of(markets), shards(), hasFiles ? List.of(FILES_MARKET) : List.<String>of())
            .flatMap(List::stream).toList(), "500ms");
        text.section("All traffic between machines is encrypted.")
            .set(LinkConfig.MODE_KEY, "encrypted").set(LinkConfig.FILE_KEY, PropertyFile.DIRECTORY_VARIABLE + "/" + SECRET);
        text.section("The shared memory through which local programs connect.").set("aeron.dir", "/dev/shm/belay");
        if (!site.isOnOneHost())
        {
            final int first = site.machines().stream().mapToInt(SiteMachine::port).max().orElseThrow() + SiteMachine.PORT_COUNT;
            final int count = SiteMachine.REPLY_PORT_COUNT + 4 * site.nodes().size() * (shardCount - 1);
            text.section("The UDP ports at which programs on a node's machine receive replies from other machines.",
                "Remote clients there need the libraries of Belay 0.4.0 or later; see manual/reference/ports.md.")
                .set(CommandDriver.REPLY_PORTS_KEY, first + " " + Math.min(Endpoint.PORT_MAX, first + count - 1));
            if (first + count > EPHEMERAL_FIRST && first - SiteMachine.PORT_COUNT <= EPHEMERAL_LAST)
            {
                log.accept("WARNING Linux may give these ports to other sockets: choose " +
                    "ports below 32000, or list them in net.ipv4.ip_local_reserved_ports");
            }
        }

        addFeatures(text, site);
        text.section("Monitoring. The exporter has no authentication; use 0.0.0.0 to let Prometheus reach it.")
            .set(MachineService.METRICS_KEY, tcpAddress(site, SiteMachine.Port.METRICS, 9464))
            .set(MachineService.REQUIRED_KEY, "true");
        text.section("The journal grows until you limit it. Read manual/guides/snapshots-and-retention.md first.")
            .suggest("belay.journal.retention.bytes", "100g");
        text.addRemainingOverrides();

        return text;
    }

    private Set<SiteMachine.Port> usedPorts()
    {
        final Set<SiteMachine.Port> ports = EnumSet.of(SiteMachine.Port.ENDPOINT, SiteMachine.Port.CLIENTS);
        ports.addAll(hasFiles ? Set.of(SiteMachine.Port.FILES) : Set.of());
        ports.addAll(null != store ? Set.of(SiteMachine.Port.KV) : Set.of());
        ports.addAll(hasReaders || hasRedis ? Set.of(SiteMachine.Port.SERVE) : Set.of());

        return ports;
    }

    private List<String> shards()
    {
        return null == store ? List.of() : IntStream.rangeClosed(1, shardCount).mapToObj((i) -> store + "-" + i).toList();
    }

    private void addFeatures(final ConfigText text, final Site site)
    {
        if (null != backup)
        {
            text.section("Continuous backup. 'belay files check' tests it.").set(FilesKeys.COLD, backup);
            if (backup.startsWith("s3:"))
            {
                text.suggest("belay.files.s3.keys.file", PropertyFile.DIRECTORY_VARIABLE + "/s3-keys");
            }

            text.section("How far back a rebuild can go. The backup keeps every frame and snapshot of this period.")
                .set("belay.files.cold.keep", "1d");
        }

        if (hasFiles)
        {
            text.section("The market in which 'belay files add' publishes files.").set(FilesKeys.MARKET, FILES_MARKET);
        }

        if (null != store)
        {
            text.section("The key-value store, with one market for each shard, the size of a shard's file, and its format.")
                .set("belay.kv." + store + ".markets", String.join(",", shards())).suggest("belay.kv." + store + ".size", "1g")
                .set("belay.kv." + store + ".format", Integer.toString(StoreFormat.NEWEST));
        }

        if (hasRedis)
        {
            text.section("The Redis gateway. Any local user can connect; manual/guides/redis.md explains passwords and TLS.")
                .set(RedisKeys.LISTEN, tcpAddress(site, SiteMachine.Port.REDIS, 6379))
                .set(RedisKeys.FROM,
                    site.nodes().stream().map((node) -> node.address(SiteMachine.Port.SERVE)).collect(Collectors.joining(",")))
                .set(RedisKeys.READ_MARKETS, markets).suggest(RedisKeys.WRITE_MARKETS, markets);
        }
    }

    /** A cluster on the default port uses the well-known TCP ports. */
    private static String tcpAddress(final Site site, final SiteMachine.Port use, final int wellKnownPort)
    {
        final SiteMachine first = site.nodes().get(0);

        return "127.0.0.1:" + (SiteMachine.DEFAULT_PORT == first.port() ? wellKnownPort : first.port(use));
    }
}
