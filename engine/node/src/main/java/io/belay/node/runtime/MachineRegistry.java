package io.belay.node.runtime;

import io.belay.fanout.ObservedReader;
import io.belay.node.NodeConfig;
import io.belay.node.status.ObservedReplica;
import io.belay.replication.internal.machine.LocalMachine;
import io.belay.replication.internal.machine.LocalMachine.Readiness;
import io.belay.replication.internal.machine.SharedMachines;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.internal.KnownMachine;
import io.belay.runner.internal.MachineFiles;
import io.belay.support.file.DurableFiles;
import io.belay.wire.MarketId;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Learns of state machines from the status files of the replicas beside this node, remembers them in the node's directory, and
 * tells the owner agent and the tools. Runs on the snapshot thread.
 * <p>
 * A replica is required once it has run together with another one, or for a minute. One that was closed before that, such as an
 * example program, is removed from monitoring.
 */
final class MachineRegistry implements Agent
{
    private static final String FILE = "state-machines";
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(90);
    private static final long REQUIRED_AFTER_NS = TimeUnit.MINUTES.toNanos(1);
    /** Shorter than the delay of any alert. */
    private static final long FORGOTTEN_AFTER_NS = TimeUnit.SECONDS.toNanos(15);
    private static final long LAG_NS_MAX = TimeUnit.SECONDS.toNanos(1);
    /** A time of modification is coarse, so a change may follow another without showing. */
    private static final int SCANS_PER_CHANGE = 2;

    private final Path file;
    private final MachineFiles files;
    private final File driverDirectory;
    private final Predicate<String> isMarket;
    private final SharedMachines shared;
    private final NanoClock clock;
    private final Consumer<KnownMachine> onKnown;
    private final Map<String, KnownMachine> declared = new TreeMap<>();
    private final Map<String, KnownMachine> learned = new TreeMap<>();
    private final Map<String, Long> readySinceNs = new HashMap<>();
    private String storedText = "";
    private String publishedText;
    private long polledNs;
    private long modifiedMs;
    private int dueScans = SCANS_PER_CHANGE;
    private volatile String problem;

    /** @param onKnown receives all state machines after each change, once a restart would remember them. */
    MachineRegistry(
        final NodeConfig config,
        final Path driver,
        final SharedMachines shared,
        final NanoClock clock,
        final Predicate<String> isMarket,
        final Consumer<KnownMachine> onKnown)
    {
        this.shared = shared;
        this.clock = clock;
        this.onKnown = onKnown;
        file = config.directory().resolve(FILE);
        files = new MachineFiles(driver, config.self().name());
        driverDirectory = driver.toFile();
        this.isMarket = isMarket;
        polledNs = clock.nanoTime() - INTERVAL_NS;
        declare(config);
    }

    /** Adds the state machines that a configuration names. Once this agent runs, only its thread may call this. */
    void declare(final NodeConfig config)
    {
        dueScans = SCANS_PER_CHANGE;
        final int nodeId = config.self().id();
        config.markets().stream().filter((market) -> config.stateMachines().containsKey(market.name()))
            .filter((market) -> isMarket.test(market.name()))
            .forEach((market) -> declared.put(market.name(), new KnownMachine(market.name(),
                config.stateMachines().get(market.name()), nodeId == market.ownerNodeId() || nodeId == market.standbyNodeId())));
    }

    /** Must be called before the agents start. */
    void load(final System.Logger logger)
    {
        try
        {
            final List<KnownMachine> stored = KnownMachine.read(file);
            storedText = KnownMachine.format(stored);
            stored.stream().filter((machine) -> isMarket.test(machine.market()))
                .forEach((machine) -> learned.put(machine.market(), machine));
        }
        catch (final IOException ex)
        {
            storedText = null;
            logger.log(System.Logger.Level.WARNING, "the state machines are unknown until their replicas start: " + ex);
        }

        all().forEach(onKnown);
        doWork();
    }

    /** Returns why the state machines cannot be recorded, or null. Thread-safe. */
    String problem()
    {
        return problem;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - polledNs < INTERVAL_NS)
        {
            return 0;
        }

        polledNs = nowNs;
        final long lastModifiedMs = driverDirectory.lastModified();
        dueScans = lastModifiedMs == modifiedMs ? dueScans : SCANS_PER_CHANGE;
        modifiedMs = lastModifiedMs;
        boolean isScanned = false;
        try
        {
            if (dueScans > 0)
            {
                final List<String> retired = all().stream().map(KnownMachine::market)
                    .filter((market) -> Files.exists(files.retirement(market))).toList();
                final boolean hasReplicas = scan(retired, nowNs);
                isScanned = true;
                save(retired);
                dueScans = hasReplicas ? SCANS_PER_CHANGE : dueScans - 1;
                problem = null;
            }
        }
        catch (final IOException ex)
        {
            if (!isScanned)
            {
                shared.local(shared.local().stream()
                    .map((known) -> new LocalMachine(known.marketId(), known.outputMarketId(), Readiness.UNKNOWN)).toList());
            }

            problem = driverDirectory.exists() ? "the state machines cannot be recorded: " + ex : null;
        }

        return 0;
    }

    /** Returns whether there is a replica to watch. */
    private boolean scan(final List<String> retired, final long nowNs) throws IOException
    {
        final Map<String, Readiness> readiness = new HashMap<>();
        for (final ReplicaStatus status : ReplicaStatus.in(files.driverDirectory()))
        {
            if (isMarket.test(status.market()) && status.name().equals(files.replicaName(status.market())))
            {
                readiness.put(status.market(), observe(new ObservedReplica(status), nowNs));
            }
        }

        retired.forEach(learned::remove);
        shared.local(all().stream().map((machine) -> new LocalMachine(MarketId.of(machine.market()),
            machine.outputMarket().isEmpty() ? 0 : MarketId.of(machine.outputMarket()),
            readiness.getOrDefault(machine.market(), Readiness.NOT_READY))).toList());

        return !readiness.isEmpty();
    }

    private Readiness observe(final ObservedReplica replica, final long nowNs) throws IOException
    {
        final ReplicaStatus status = replica.status();
        final String market = status.market();
        final KnownMachine known = learned.getOrDefault(market, new KnownMachine(market, "", false));
        final Long sinceNs =
            readySinceNs.compute(market, (key, since) -> replica.isReady() ? Objects.requireNonNullElse(since, nowNs) : null);
        final boolean isRequired = known.isRequired() ||
            (null != sinceNs && (nowNs - sinceNs >= REQUIRED_AFTER_NS || shared.isPaired(MarketId.of(market))));
        final Path named = files.outputMarket(market);
        final String outputMarket = Files.isRegularFile(named) ? Files.readString(named) : known.outputMarket();
        learned.put(market, new KnownMachine(market, isMarket.test(outputMarket) ? outputMarket : "", isRequired));
        if (!isRequired && !declared.containsKey(market) && ObservedReplica.State.STOPPED == replica.state() &&
            status.silentNs() >= FORGOTTEN_AFTER_NS && ReplicaStatus.forget(files.driverDirectory(), status.name()))
        {
            ObservedReader.forget(files.driverDirectory(), status.name());
        }

        return ObservedReplica.State.PRIMARY == replica.state() ? Readiness.PRIMARY :
            replica.isReady() && !status.hasDiverged() && status.lagNs() < LAG_NS_MAX ? Readiness.STANDBY : Readiness.NOT_READY;
    }

    private Collection<KnownMachine> all()
    {
        final Map<String, KnownMachine> all = new TreeMap<>(declared);
        learned.forEach((market, machine) -> all.merge(market, machine, (configured, seen) -> new KnownMachine(market,
            seen.outputMarket().isEmpty() ? configured.outputMarket() : seen.outputMarket(),
            configured.isRequired() || seen.isRequired())));

        return all.values();
    }

    private void save(final List<String> retired) throws IOException
    {
        final String text = KnownMachine.format(learned.values());
        if (!text.equals(storedText))
        {
            DurableFiles.replace(file, ".new", text.getBytes(UTF_8));
            storedText = text;
        }

        final String list = KnownMachine.format(all());
        if (!list.equals(publishedText))
        {
            all().forEach(onKnown);
            MachineFiles.write(files.list(), list);
            publishedText = list;
        }

        for (final String market : retired)
        {
            Files.deleteIfExists(files.retirement(market));
        }
    }

    @Override
    public String roleName()
    {
        return "belay-machines";
    }
}
