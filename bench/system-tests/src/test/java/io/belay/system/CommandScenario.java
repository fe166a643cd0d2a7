package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

import io.belay.driver.SecretFile;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.runner.Replica;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import io.belay.wire.MarketId;

/**
 * Runs every command of one version in a few situations. {@link CommandRecorder} records the results of a release, and
 * {@link ReleasedCommandsTest} compares them with today's. Records are found by situation and command line, so a step must not be
 * changed once it is recorded. Add steps for a new release.
 */
final class CommandScenario implements AutoCloseable
{
    private static final String AT_ALPHA = " --aeron-dir $driver --node alpha";
    private static final String AT_BETA = " --aeron-dir $driver --node beta";
    private static final String CONFIG = " --config $config";

    /** Runs each step, and records or checks its result. */
    interface Observer
    {
        /**
         * @param name         of the step: the situation and the command line.
         * @param isRepeatable whether the command leaves the situation as it is.
         * @param command      runs the step with further arguments.
         */
        void onStep(String name, boolean isRepeatable, Function<List<String>, CommandRun> command);
    }

    private final Release release;
    private final String classPath;
    private final Function<String[], CommandRun> belay;
    private final Observer observer;
    private final Cluster cluster;
    private final Map<String, String> variables = new HashMap<>();
    private final List<Child> children = new ArrayList<>();
    private String situation;

    /**
     * @param release   the newest one whose settings and services the version has.
     * @param classPath on which the version's services are started.
     * @param belay     runs any other command of the version.
     */
    CommandScenario(
        final Release release,
        final String classPath,
        final Function<String[], CommandRun> belay,
        final Observer observer,
        final Path directory) throws IOException
    {
        this.release = release;
        this.classPath = classPath;
        this.belay = belay;
        this.observer = observer;
        cluster = Cluster.withDriver(directory).with("belay.markets", "BTC-USD,ETH-USD,files,limits")
            .with("belay.market.ETH-USD.owner", BETA).with("belay.market.ETH-USD.standby", ALPHA);
        if (release.isAtLeast(Release.SECOND))
        {
            cluster.withCoordinators(1).with("belay.market.ETH-USD.standby.lost", "ARBITER")
                .with("belay.market.ETH-USD.failover.after", "1h").with("belay.market.ETH-USD.degrade.after", "1h");
        }

        if (release.isAtLeast(Release.THIRD))
        {
            cluster.with("belay.kv.limits.markets", "limits").with("belay.kv.limits.size", "64m")
                .with("belay.files.market", "files").with("belay.node.alpha.files", "127.0.0.1:" + UdpPorts.free());
        }

        if (release.isAtLeast(Release.FOURTH))
        {
            cluster.with("belay.markets", cluster.get("belay.markets") + ",second,spare,ORDERS,TRADES")
                .with("belay.kv.limits.markets", "limits,second,spare");
            // Each node gets two of the new markets, so that rebalance decides as it did for the earlier records.
            List.of("belay.market.spare", "belay.market.TRADES")
                .forEach((market) -> cluster.with(market + ".owner", BETA).with(market + ".standby", ALPHA));
        }

        Files.writeString(directory.resolve("orders"), "buy\nsell\n");
        // A file in place of its folder makes the backup of one market fail, so that the status has a reason to show.
        Files.createFile(Files.createDirectory(directory.resolve("cold")).resolve(MarketId.toHex(MarketId.of("ETH-USD"))));
        Files.writeString(Files.createFile(directory.resolve("secret"), PosixFilePermissions.asFileAttribute(
            PosixFilePermissions.fromString("rw-------"))), SecretFile.newSecret());
        variables.putAll(Map.of("$driver", cluster.aeronDirectory(), "$config", cluster.file(ALPHA).toString(),
            "$other", cluster.file(BETA).toString(), "$dir", directory.toString()));
    }

    void run()
    {
        beforeTheNodesStart();
        situation = "starting";
        start("node $config");
        final Child beta = start("node $other");
        awaitHealthy();
        useAHealthyPair();
        changeOwners();
        withoutTheStandby(beta);
        situation = "restarting";
        start("node $other");
        awaitHealthy();
        change("readers forget risk --aeron-dir $driver");
        if (release.isAtLeast(Release.THIRD))
        {
            useTheStore();
            useFiles();
        }

        if (release.isAtLeast(Release.FOURTH))
        {
            useFormat4();
            useShards();
            monitorServices();
        }

        children.forEach(Child::kill);
        cluster.machine().stopDriver(); // Otherwise status would depend on whether the driver still has the nodes' counters.
        afterTheNodesHaveDied();
    }

    private void beforeTheNodesStart()
    {
        situation = "no node";
        query("status $dir/alpha", "dump $dir/alpha", "status --no-such-option", "node --print-config $config",
            "driver --print-config --profile frugal --format json", "config check $config", "config check $config $other",
            "config explain belay.dir" + CONFIG, "config docs", "link check $dir/secret", "link new", "completion",
            "help exit-codes", "link new --role read --name risk", "classpath client",
            "coordinator --print-config $config -Dbelay.coordination.member=c1 -Dbelay.coordination.directory=$dir/c1");
        if (release.isAtLeast(Release.SECOND))
        {
            cluster.coordinators().start("c1");
            Await.until("a coordinator leads", () -> 0 == run("cluster members" + CONFIG).code());
            query("cluster status" + CONFIG, "cluster members" + CONFIG);
        }
    }

    private void useAHealthyPair()
    {
        situation = "healthy";
        changeInBothFormats("append --market BTC-USD --timeout 60s $dir/orders" + AT_ALPHA);
        change("append --market NONE --timeout 60s $dir/orders" + AT_ALPHA);
        change("snapshot --market BTC-USD --txid 1 $dir/orders" + AT_ALPHA);
        change("snapshot --market BTC-USD --txid 2 $dir/orders --format json" + AT_ALPHA);
        queryInBothFormats("read --market BTC-USD --all --limit 2" + AT_BETA);
        change("read --market BTC-USD --all --limit 1 --name risk --resume $dir/places" + AT_ALPHA);
        queryInBothFormats("status $dir/alpha", "status $dir/beta", "cluster status" + CONFIG, "readers list --aeron-dir $driver",
            "readers move --resume $dir/places --market BTC-USD --to txid:3 --dry-run" + AT_ALPHA, "events $dir/alpha",
            "doctor --probe 10ms $config");
        query("status $dir/alpha --watch --count 1 --interval 10ms --format json", "status $dir/alpha --market NONE",
            "metrics --once $dir/alpha", "dashboard --out $dir/page.html" + CONFIG,
            "cluster keepers" + CONFIG, "cluster files" + CONFIG);
        change("cluster snapshot" + CONFIG);
        if (release.isAtLeast(Release.SECOND))
        {
            start("serve --aeron-dir $driver --listen 127.0.0.1:0");
        }
    }

    private void changeOwners()
    {
        situation = "changing owners";
        queryInBothFormats("rebalance --dry-run" + AT_ALPHA, "handover --market BTC-USD --to beta --dry-run" + AT_ALPHA,
            "promote --market BTC-USD --dry-run" + AT_BETA, "assign --market BTC-USD --standby none --dry-run" + AT_ALPHA);
        for (final String format : List.of("", " --format json"))
        {
            Stream.of("handover --market BTC-USD --to beta" + AT_ALPHA, "rebalance" + AT_ALPHA,
                "promote --market BTC-USD" + AT_ALPHA, "handover --market BTC-USD --to alpha" + AT_ALPHA,
                "assign --market BTC-USD --standby beta" + AT_ALPHA)
                .forEach((line) ->
                {
                    change(line + format);
                    awaitHealthy();
                });
        }

        queryInBothFormats("drill failover --market BTC-USD --hold 1ms" + AT_ALPHA); // It restores the owner.
        awaitHealthy();
    }

    private void withoutTheStandby(final Child beta)
    {
        situation = "beta dead";
        beta.kill();
        Await.until("alpha notices", () -> run("status $dir/alpha").out().matches("(?s)(?=.*REPAIRING)(?=.*OWNER_SILENT).*"),
            () -> run("status $dir/alpha"));
        queryInBothFormats("status $dir/alpha", "rebalance" + AT_ALPHA);
        queryInBothFormats("cluster status" + CONFIG);
        change("handover --market BTC-USD --to beta --format json" + AT_ALPHA,
            "append --market BTC-USD --timeout 300ms $dir/orders" + AT_ALPHA);
    }

    private void useTheStore()
    {
        situation = "store";
        Stream.of("$config", "$other").forEach((file) -> start("kv serve --config " + file));
        for (final String format : List.of("", " --json"))
        {
            final String options = CONFIG + " --timeout 60s" + format;
            change("kv put anna 100" + options, "kv get anna" + options, "kv get nobody" + options, "kv scan" + options,
                "kv txn get+anna put+ben+1" + options, "kv txn if+anna+=+0 del+anna" + options,
                "kv del anna" + options, "kv compact --at -1ms" + options, "kv resend $dir/none" + options);
            query("kv status" + options);
        }
    }

    private void useFiles()
    {
        situation = "files";
        start("files run -Dbelay.files.cold=$dir/cold -Dbelay.files.cold.interval=100ms" + CONFIG);
        for (final String options : List.of(CONFIG, CONFIG + " --format json"))
        {
            change("files add $dir/orders" + options, "files pull" + options);
            query("files list" + options, "files verify" + options);
            change("files rm orders" + options);
        }

        Await.until("the upload", () -> run("rebuild $dir/new --from $dir/cold --market BTC-USD --dry-run").out()
            .contains("storedTxid=4 "), () -> run("rebuild $dir/new --from $dir/cold --dry-run"));
    }

    private void useFormat4()
    {
        situation = "format 4";
        variables.put("$written", run("kv put cash 0 --timeout 60s" + CONFIG).out().replace("timestamp=", "").strip());
        changeTheStore("add cash 5", "add cash -100 --min 0", "count", "history cash", "watch cash --after $written --limit 1",
            "expire cash --ttl 1h", "expire nobody --never", "export $dir/keys.jsonl",
            "import $dir/keys.jsonl --dry-run", "import $dir/keys.jsonl", "upgrade");
    }

    private void useShards()
    {
        situation = "shards";
        changeTheStore("split c --dry-run", "split c --to second --yes", "partition add-rule orders/",
            "partition add orders/ BTC --to second", "partition list", "put orders/ETH/1 1", "partition remove orders/ BTC",
            "partition remove-rule orders/", "merge c --dry-run", "merge c");
        change("kv split b --to second --timeout 60s" + CONFIG);
        for (final String line : List.of("shards", "shards cash", "shards --check", "shards --repair", "status", "locks", "heat"))
        {
            query("kv " + line + CONFIG, "kv " + line + CONFIG + " --json");
        }
    }

    /** Runs all the commands with text output, and then all again with JSON. */
    private void changeTheStore(final String... lines)
    {
        for (final String format : List.of("", " --json"))
        {
            Stream.of(lines).forEach((line) -> change("kv " + line + CONFIG + " --timeout 60s" + format));
        }
    }

    private void monitorServices()
    {
        situation = "all services";
        start("redis --listen 0 --read-markets BTC-USD --write-markets BTC-USD" + CONFIG);
        try (Replica replica =
            Replica.start(ReleaseLedger.replicaAt(cluster.aeronDirectory(), ALPHA), ReleaseLedger.newLedger(release)))
        {
            Await.until("the primary has a snapshot", () -> replica.status().snapshotTxid() > 0, replica::status);
            queryInBothFormats("status $dir/alpha", "cluster status" + CONFIG,
                "files check --deep --from $dir/cold --market BTC-USD" + CONFIG);
            query("metrics --once" + CONFIG);
        }
    }

    private void afterTheNodesHaveDied()
    {
        situation = "both dead";
        final String market = " $dir/alpha --market BTC-USD";
        queryInBothFormats("status $dir/alpha --market BTC-USD", "dump" + market, "tail -n 100" + market, "verify" + market,
            "diff $dir/alpha $dir/beta --market BTC-USD", "rebuild $dir/new --from $dir/cold --market BTC-USD --dry-run");
        query("export --format csv" + market, "export --format json" + market, "replay --target none" + market,
            "restore --out $dir/state" + market, "restore $dir/alpha --market ETH-USD --out $dir/state");
        change("rebuild $dir/new --from $dir/cold --market BTC-USD --format json", "cluster remove beta" + CONFIG);
    }

    private void awaitHealthy()
    {
        Await.until("both nodes are healthy", () -> 0 == run("status $dir/alpha").code() && 0 == run("status $dir/beta").code(),
            () -> run("status $dir/alpha") + "\n" + run("status $dir/beta"));
    }

    private Child start(final String line)
    {
        final Child child = Child.belayOn(classPath, argumentsOf(line, List.of()));
        children.add(child);
        final String ready = child.awaitLine("READY").output().replaceAll("(?s).*?(READY[^\n]*).*", "$1");
        observer.onStep(situation + ": " + line, false, (more) -> new CommandRun(0, ready, ""));

        return child;
    }

    private void queryInBothFormats(final String... lines)
    {
        Stream.of(lines).forEach((line) -> query(line, line + " --format json"));
    }

    private void changeInBothFormats(final String line)
    {
        change(line, line + " --format json");
    }

    private void query(final String... lines)
    {
        Stream.of(lines).forEach((line) -> step(line, true));
    }

    private void change(final String... lines)
    {
        Stream.of(lines).forEach((line) -> step(line, false));
    }

    private void step(final String line, final boolean isRepeatable)
    {
        observer.onStep(situation + ": " + line, isRepeatable, (more) -> belay.apply(argumentsOf(line, more)));
    }

    private CommandRun run(final String line)
    {
        return belay.apply(argumentsOf(line, List.of()));
    }

    /** A plus sign stands for a blank within an argument. */
    private String[] argumentsOf(final String line, final List<String> more)
    {
        return Stream.concat(Stream.of(line.split(" ", -1)).map((word) ->
        {
            String argument = word.replace('+', ' ');
            for (final Map.Entry<String, String> variable : variables.entrySet())
            {
                argument = argument.replace(variable.getKey(), variable.getValue());
            }

            return argument;
        }), more.stream()).toArray(String[]::new);
    }

    @Override
    public void close()
    {
        children.forEach(Child::kill);
        cluster.close();
    }
}
