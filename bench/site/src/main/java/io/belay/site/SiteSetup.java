package io.belay.site;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the configuration with {@code belay init}, and gives each machine its files and the printed firewall rules. */
final class SiteSetup
{
    static final String CONFIGURATION = "belay.properties";
    static final String SECRET = "secret";
    static final String REDIS_PASSWORD = "password-of-the-site-test";

    static final String QUOTES = "QUOTES";
    static final String FEED = "FEED";
    static final String ORDERS = "ORDERS";
    static final String TRADES = "TRADES";
    /** The markets of the workloads. The first two machines store them, and so does a follower. */
    static final List<String> MARKETS = List.of(QUOTES, FEED, ORDERS, TRADES);
    /** The prefix of the markets that are created and deleted while the site runs. */
    static final String CREATED_PREFIX = "OPT-";
    static final String STORE = "bank";
    static final int SHARD_COUNT = 3;
    /** This includes the market of the published files, but no created one. */
    static final int MARKET_COUNT = MARKETS.size() + SHARD_COUNT + 1;
    static final int BACKUP_INTERVAL_SECONDS = 10;
    static final int BACKUP_KEEP_SECONDS = 300;

    static final int CLIENT_PORT = 20_125;
    static final int STORE_PORT = 20_130;
    static final int READER_PORT = 20_131;
    static final int ENGINE_PORT = 20_140;
    static final int REDIS_PORT = 6379;
    static final int METRICS_PORT = 9464;

    /** What the operator of a real site would choose too. */
    private static final String SITE_SETTINGS = """
        market.FEED.owner=beta
        market.FEED.standby=alpha
        market.QUOTES.snapshots=NONE
        market.FEED.snapshots=NONE
        market.TRADES.snapshots=NONE
        markets.dynamic=OPT-*
        market.OPT-*.snapshots=NONE
        market.OPT-*.cold.keep=1d
        driver.profile=frugal
        compiler.priority=NORMAL
        metrics.listen=0.0.0.0:9464
        files.s3.keys.file=${config.dir}/s3-keys
        redis.listen=0.0.0.0:6379
        redis.password.file=${config.dir}/redis-users
        redis.trusted.network=true
        redis.write.markets=FEED
        """;

    private static final String SHARDS_ON_TWO_NODES = """
        market.bank-2.owner=beta
        market.bank-2.standby=alpha
        """;

    /** Each market has only a pair, although {@code belay init} would make the third node a follower. */
    private static final String SHARDS_ON_THREE_NODES = """
        market.followers=none
        market.w.min=1
        market.bank-2.owner=beta
        market.bank-2.standby=gamma
        market.bank-3.owner=gamma
        market.bank-3.standby=alpha
        """;

    /** Small files and short intervals, with which a minute has the housekeeping of days. */
    private static final String SHORT_SETTINGS = """
        journal.cycle.length=4m
        journal.pool.files=1
        journal.retention.bytes=24m
        journal.scrub.interval=45s
        readers.keep.bytes=64m
        kv.bank.size=64m
        kv.bank.history=5m
        kv.bank.snapshot.interval=30s
        """;

    /** All machines share the CPUs of one, so a process can pause for longer than the timeouts of a real site allow. */
    private static final String TIMEOUT_SETTINGS = """
        heartbeat.interval=250ms
        market.failover.after=3s
        replica.timeout=3s
        disk.timeout=10s
        """;

    private SiteSetup()
    {
    }

    /**
     * Writes the first configuration and the secrets, and copies them to all machines.
     *
     * @param settings further settings, without the prefix {@code belay.}.
     * @return the instructions that {@code belay init} has printed.
     */
    static String configure(final Site site, final String... settings) throws IOException, InterruptedException
    {
        final Shell office = site.office();
        office.writeConfigFile("s3-keys", S3Server.KEYS);
        office.writeConfigFile("redis-users", "default read-write " + REDIS_PASSWORD + "\n");
        final String instructions = init(site, site.nodes(), office.configFile(""),
            (site.nodes().size() > 2 ? SHARDS_ON_THREE_NODES : SHARDS_ON_TWO_NODES) + String.join("\n", settings));

        for (final String role : List.of("append", "read"))
        {
            final String line = newSecret(office, "--role=" + role, "--name=" + role + "er");
            office.writeConfigFile(role + ".secret", line);
            office.writeConfigFile(SECRET, Files.readString(office.configFile(SECRET)) + line);
        }

        for (final Machine machine : site.machines())
        {
            for (final String file : List.of(CONFIGURATION, SECRET, "s3-keys", "redis-users"))
            {
                machine.shell().writeConfigFile(file, Files.readString(office.configFile(file)));
            }
        }

        return instructions;
    }

    /** Gives all machines the configuration and the firewall rules of three members. The secrets remain. */
    static void configureFollower(final Site site, final int wMin) throws IOException, InterruptedException
    {
        final Shell office = site.office();
        final Path directory = Files.createTempDirectory(office.home(), "init");
        for (final String file : List.of("s3-keys", "redis-users"))
        {
            Files.copy(office.configFile(file), directory.resolve(file));
        }

        installFirewalls(site, init(site, site.machines(), directory,
            SHARDS_ON_TWO_NODES + "market.followers=" + site.third().name() + "\nmarket.w.min=" + wMin));
        distribute(site, Files.readString(directory.resolve(CONFIGURATION)));
    }

    static void distribute(final Site site, final String configuration) throws IOException
    {
        site.office().writeConfigFile(CONFIGURATION, configuration);
        for (final Machine machine : site.machines())
        {
            machine.shell().writeConfigFile(CONFIGURATION, configuration);
        }
    }

    private static String init(final Site site, final List<Machine> nodes, final Path directory, final String settings)
        throws IOException, InterruptedException
    {
        final List<String> init = new ArrayList<>(List.of("init", "--out", directory.toString(),
            "--markets", String.join(",", MARKETS), "--backup", S3Server.LOCATION, "--store", STORE, "--redis",
            "--shards=" + SHARD_COUNT, "--readers", "--files", "-Dbelay.files.cold.interval=" + BACKUP_INTERVAL_SECONDS + "s",
            "-Dbelay.files.cold.keep=" + BACKUP_KEEP_SECONDS + "s", "-Dbelay.files.s3.endpoint=" + site.s3().endpoint()));
        site.machines().forEach((machine) ->
            init.add((nodes.contains(machine) ? "" : "--coordinator=") + machine.name() + "=" + machine.host().address()));
        (SITE_SETTINGS + SHORT_SETTINGS + TIMEOUT_SETTINGS + settings).lines().forEach((line) -> init.add("-Dbelay." + line));

        return site.office().belay(init.toArray(String[]::new));
    }

    /** Returns a line for the secret file. */
    static String newSecret(final Shell shell, final String... options) throws IOException, InterruptedException
    {
        return shell.belay(Stream.concat(Stream.of("link", "new"), Stream.of(options)).toArray(String[]::new));
    }

    /** Adds the rules in the instructions of {@code belay init} to each machine's firewall. */
    static void installFirewalls(final Site site, final String instructions)
    {
        site.machines().forEach((machine) -> installFirewall(machine, instructions, site.office().host().address()));
    }

    /** Adds the ports that {@code belay init} cannot know: the engine's, and those for the office's status requests. */
    private static void installFirewall(final Machine machine, final String instructions, final String office)
    {
        final String printed = instructions.split("# On " + machine.name() + ":\n", -1)[1].lines()
            .takeWhile((line) -> line.contains(" accept")).collect(Collectors.joining("\n"));
        machine.host().run("""
            nft -f - <<END
            table inet site { chain in { type filter hook input priority 1; policy drop
            $1
            ip saddr $2 udp dport { 20123, 20132-20136, $3 } accept
            }
            }
            END
            """, printed, office, ENGINE_PORT);
    }
}
