package io.belay.bench.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.belay.bench.fanout.ReadResult;
import io.belay.bench.fanout.Readers;
import io.belay.bench.load.ChildResult;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.LoadProcess;
import io.belay.bench.process.ChildProcess;
import io.belay.bench.process.NodeFile;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;

/**
 * A media driver, an owner and a standby on this machine, as separate processes with an empty journal each.
 */
public final class BelaySystem
{
    /** Many, for each of 16 readers costs the owner a connection when it first wakes it, at any time. */
    private static final int LOOKS_A_WINDOW = 20;
    /** A look takes milliseconds of the processors that are measured. */
    private static final long LOOK_INTERVAL_MS_MIN = 100;

    private final Site site;
    private final RunProcesses processes;
    private final RunDirectories directories;
    private final BelaySettings settings;
    private final ChildProcess driver;
    private final ChildProcess owner;
    private final ChildProcess standby;

    /** Starts it on an empty site, with which it ends. Its markets are live a moment later. */
    public BelaySystem(final Site site, final BelaySettings settings) throws RunException, IOException, InterruptedException
    {
        this.site = site;
        this.settings = settings;
        processes = site.processes();
        directories = site.directories();
        final List<String> markets = IntStream.range(0, settings.markets()).mapToObj(BelaySystem::marketName).toList();
        site.prepare(settings.profile(), markets, settings.nodeLines(), NodeFile.STANDBY, NodeFile.OWNER);
        site.start(NodeFile.STANDBY, NodeFile.OWNER);
        driver = site.driver();
        owner = site.node(NodeFile.OWNER);
        standby = site.node(NodeFile.STANDBY);
    }

    /** Loads it from a process of its own, to the end; the results have the name and the round. */
    public ChildResult load(final String name, final int round, final List<LoadPlan> plans)
        throws RunException, IOException, InterruptedException
    {
        return load(name, round, plans, null);
    }

    /**
     * Loads it as {@link #load(String, int, List)} does, beside readers. They begin with the plan that is measured.
     *
     * @param name    of the system in the results.
     * @param round   of the run, from 1.
     * @param plans   of the load.
     * @param readers that begin then, and hear when frames were committed; null for none.
     * @return what was found.
     * @throws RunException         when a process ends that must not.
     * @throws IOException          when a file cannot be written or read.
     * @throws InterruptedException when this thread is told to stop.
     */
    public ChildResult load(final String name, final int round, final List<LoadPlan> plans, final Readers readers)
        throws RunException, IOException, InterruptedException
    {
        final Path out = directories.out().resolve("load-result.json");
        final Path file = directories.out().resolve("load.json");
        final Map<String, String> options = new TreeMap<>(settings.describe());
        options.put(BelayTarget.OPTION_AERON_DIRECTORY, directories.aeron().toString());
        options.put(BelayTarget.OPTION_NODE, NodeFile.OWNER);
        options.put(BelayTarget.OPTION_MARKETS, Integer.toString(settings.markets()));
        final List<Long> pids = new ArrayList<>(List.of(driver.pid(), owner.pid(), standby.pid()));
        if (null != readers)
        {
            options.put(BelayTarget.OPTION_COMMITTED, readers.committedFile().toString());
            options.put(BelayTarget.OPTION_READ, readers.readFile().toString());
            pids.add(readers.pid());
        }

        BenchJson.write(
            new ChildSpec(name, round, settings.clientIdle(), options, plans, pids, out.toString()), file);
        final Allocations allocations = new Allocations(
            round, directories.node(NodeFile.OWNER), directories.node(NodeFile.STANDBY));
        final ChildProcess child = processes.start(
            "load", List.of("bench-load", file.toString()), LoadProcess.READY, (line) ->
            {
                if (line.startsWith(LoadProcess.PLAN))
                {
                    allocations.begin(); // The first plan only warms up.
                }
            });
        final long lookMs = Math.max(
            LOOK_INTERVAL_MS_MIN, TimeUnit.NANOSECONDS.toMillis(plans.get(plans.size() - 1).windowNs()) / LOOKS_A_WINDOW);
        while (!child.awaitEnd(lookMs))
        {
            processes.requireAlive(driver, owner, standby);
            allocations.look();
        }

        if (0 != child.exitCode())
        {
            processes.requireAlive(driver, owner, standby);
            throw processes.ended(child);
        }

        final ChildResult result = BenchJson.read(out, ChildResult.class);
        final List<BenchFile.Figure> figures = new ArrayList<>(result.figures());
        figures.addAll(allocations.figures());

        return new ChildResult(result.settings(), result.measurements(), figures);
    }

    /**
     * Starts readers of its first market, in a process of their own, for a load.
     *
     * @param live    how many take each frame as soon as it is committed.
     * @param stopped how many more take some frames, and then poll no more.
     * @return the readers; closed by the caller.
     * @throws RunException         when they do not come up.
     * @throws IOException          when a file cannot be written.
     * @throws InterruptedException when this thread is told to stop.
     */
    public Readers follow(final int live, final int stopped) throws RunException, IOException, InterruptedException
    {
        return new Readers(processes, directories, marketName(0), live, stopped, 0);
    }

    /**
     * Lets a new reader read its first market from the first frame on, while nobody appends.
     *
     * @param most frames that it reads, where there are more.
     * @return frames a second.
     * @throws RunException         when it fails.
     * @throws IOException          when a file cannot be written or read.
     * @throws InterruptedException when this thread is told to stop.
     */
    public double catchUp(final long most) throws RunException, IOException, InterruptedException
    {
        final long lastTxid = site.markets(NodeFile.OWNER).stream()
            .filter((market) -> marketName(0).equals(market.name()))
            .mapToLong(NodeStatus.Market::committedTxid).findFirst().orElse(0);
        if (0 == lastTxid)
        {
            throw new RunException(ExitCodes.CORRUPTION, "there is nothing to catch up with: " + marketName(0) + " has no frame");
        }

        try (Readers readers = new Readers(processes, directories, marketName(0), 1, 0, Math.min(most, lastTxid)))
        {
            readers.begin();
            final ReadResult result = readers.result();

            return result.frames() * 1e9 / result.timeNs();
        }
    }

    /**
     * @return what its nodes take while nobody appends, over a few seconds.
     * @throws InterruptedException when this thread is told to stop.
     */
    public IdleNodes idle() throws InterruptedException
    {
        return IdleNodes.measure(List.of(owner.pid(), standby.pid()));
    }

    static String marketName(final int index)
    {
        return String.format(Locale.ROOT, "BENCH-%05d", index);
    }
}
