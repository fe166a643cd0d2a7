package io.belay.bench.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

import io.belay.bench.flow.LobsterFile;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.cli.common.HelpGroup;
import io.belay.cli.common.SubCommand;
import io.belay.cli.journal.output.Format;
import io.belay.driver.DriverProfile;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.OutputPipeMonitor;
import io.belay.support.process.ShutdownHook;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Runs Belay on one machine with real processes: sends order events, reports latencies, and verifies both journals.
 */
@Command(
    name = "demo",
    header = "Runs a local two-node cluster and verifies its guarantees.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Starts a media driver, an owner, a standby and a sample trading process, sends order events " +
        "through them, and verifies that both journals contain exactly the acknowledged events. The last line, " +
        "'verdict', says whether the demo succeeded.",
    footerHeading = "%nExit status:%n",
    footer = {
        "  0    all checks passed",
        "  1    acknowledged data was lost or duplicated after a kill (--cold: data",
        "       older than the last few seconds was lost; --pull: a file is missing;",
        "       --shards, --engine: any check failed)",
        "  2    invalid command line or malformed input file",
        "  3    another check failed",
        "  4    a process could not be reached",
        "  5    an event was not acknowledged, or a step did not finish, in time",
        "  6    the demo cannot run here, e.g. the output directory is not empty",
        "  70   internal error",
        "  130  interrupted",
        "A missed target rate does not affect the exit status. It is reported in the",
        "output, and as rateReached in summary.json." })
public final class DemoCommand implements SubCommand, Callable<Integer>
{
    private static final double RATE_DEFAULT = 20_000;
    private static final int MARKETS_MAX = 64;
    private static final int READERS_MAX = 64;
    /** The history is a single mapped file, which is limited to 2 GiB. This maximum leaves some margin. */
    private static final int COUNT_MAX = 26_843_545;
    private static final List<String> WITH_COLD =
        List.of("--orders", "--rate", "--markets", "--seed", "--out", "--keep", "--format");
    private static final List<String> WITH_PULL = List.of("--seed", "--out", "--keep", "--format");
    private static final List<String> WITH_KV = List.of("--shards", "--seed", "--out", "--keep", "--format");
    private static final List<String> WITH_ENGINE = List.of("--orders", "--rate", "--seed", "--out", "--keep", "--format");
    private static final List<String> WITH_FOLLOWERS = WITH_ENGINE;

    @Option(names = "--orders", paramLabel = "FILE", description = "Reads the order events from a LOBSTER message file (CSV; " +
        "spreadsheet exports are accepted). The file is repeated with new order ids, or cut short, to reach --count. " +
        "Default: synthetic events.")
    private Path orders;

    @Option(names = "--count", paramLabel = "N", defaultValue = "100000", converter = Quantity.class,
        description = "Number of events. Suffixes are accepted, as in 100K or 1M. Default: ${DEFAULT-VALUE}.")
    private double count;

    @Option(names = "--rate", paramLabel = "N|max", converter = Quantity.class, description = "Events per second, evenly " +
        "spaced. With max, events are sent as fast as they are accepted. Default: 20,000 on average; synthetic events then " +
        "come in bursts.")
    private Double rate;

    @Option(names = "--speed", paramLabel = "Nx|max", converter = Quantity.class, description = "Sends the events N times " +
        "faster than their recorded timestamps, preserving bursts and pauses.")
    private Double speed;

    @Option(names = "--markets", paramLabel = "N", defaultValue = "1", description = "Number of markets, 1 to 64. Each has its " +
        "own order flow. Default: ${DEFAULT-VALUE}.")
    private int markets;

    @Option(names = "--seed", paramLabel = "N", description = "Seed for the synthetic events. Default: a random seed, which is " +
        "printed.")
    private Long seed;

    @Option(names = "--out", paramLabel = "DIR", description = "Directory for the results; must be empty or new. Default: a " +
        "new directory in ./belay-out.")
    private Path out;

    @Option(names = "--keep", description = "Keeps the journals in the output directory, for 'belay dump' and 'belay verify'.")
    private boolean keep;

    @Option(names = "--kill-owner", description = "Kills the owner with kill -9 in the middle of the run. The standby takes " +
        "over automatically, and the killed node is restarted.")
    private boolean killOwner;

    @Option(names = "--kill-standby", description = "Kills the standby with kill -9 in the middle of the run. The owner " +
        "continues at W=1 (one replica), and the killed node is restarted.")
    private boolean killStandby;

    @Option(names = "--readers", paramLabel = "N", defaultValue = "0", description = "Number of readers that follow the " +
        "markets during the run. Each must receive every frame exactly once and in order. Default: ${DEFAULT-VALUE}.")
    private int readers;

    @Option(names = {"--encrypted", "--sealed"},
        description = "Gives each node its own media driver with encrypted links. Then shows that a wrong secret is rejected, " +
            "and demonstrates secret rotation, roles and revocation.")
    private boolean sealed;

    @Option(names = "--cold", paramLabel = "DIR", description = "Runs the disaster recovery demo. The markets are backed up to " +
        "the cold tier DIR (an empty or new directory, or s3://bucket/prefix), which is kept afterwards. Both nodes are killed " +
        "and their data is deleted, and 'belay rebuild' restores the markets. Can be combined only with --orders, --rate N " +
        "(default: 5,000), --markets, --seed, --out, " +
        "--keep and --format.")
    private String cold;

    @Option(names = "--pull", description = "Runs the file distribution demo. Files are published, and a third machine without " +
        "a node must download all of them. Can be combined only with --seed, --out, --keep and --format.")
    private boolean pull;

    @Option(names = "--kv", description = "Runs the key-value store demo. Clients increment counters, and reserve, read " +
        "and watch a limit, while the owner and then a store replica are killed. Can be combined only with --shards, " +
        "--seed, --out, --keep and --format.")
    private boolean kv;

    @Option(names = "--shards", description = "With --kv, runs the sharded store demo instead. Clients transfer amounts " +
        "between accounts on two pairs of nodes, while a hot shard is split, and owners and clients are killed.")
    private boolean shards;

    @Option(names = "--engine", description = "Runs the matching engine demo. A gateway sends orders to a matching engine that " +
        "is a replicated state machine, while the primary and its node are killed. Can be combined only with --orders, " +
        "--rate N (default: 2,000), --seed, --out, --keep and --format.")
    private boolean engine;

    @Option(names = "--followers", description = "Runs the demo of followers. Three nodes with belay.market.w.min=2 take order " +
        "events, while each is killed in turn. Every acknowledgement must be at W=2 (two replicas). Can be combined only with " +
        "--orders, --rate N (default: 5,000), --seed, --out, --keep and --format.")
    private boolean followers;

    @Option(names = "--format", paramLabel = "text|json", defaultValue = "text",
        description = "Output format. With json, only the summary is written to standard output, and the verdict to standard " +
            "error. Default: ${DEFAULT-VALUE}.")
    private Format format;

    @Spec
    private CommandSpec spec;

    private volatile Demo running;

    @Override
    public HelpGroup helpGroup()
    {
        return HelpGroup.DEMOS;
    }

    @Override
    public Integer call() throws Exception
    {
        final PrintWriter out = spec.commandLine().getOut();
        final PrintWriter err = spec.commandLine().getErr();
        final DemoConsole screen = new DemoConsole(out, err, System.getenv(), Format.JSON == format, DemoConsole.isTerminal(1),
            DemoConsole.isTerminal(2));
        Verdict verdict;
        try
        {
            verdict = run(screen);
        }
        catch (final ParameterException ex)
        {
            throw ex; // No demo was selected, so the usage message ends the output, as for every command.
        }
        catch (final RunException ex)
        {
            screen.notice("belay demo: " + ex.getMessage());
            verdict = Verdict.ofError(ex.exitCode());
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            verdict = Verdict.ofInterrupt();
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            // The common handler is called here, because its message must precede the verdict.
            screen.clearBar();
            final CommandLine command = spec.commandLine();
            verdict = Verdict.ofError(command.getExecutionExceptionHandler().handleExecutionException(
                ex instanceof Exception failure ? failure : new IllegalStateException(ex), command, command.getParseResult()));
        }

        screen.finish(verdict);

        return verdict.exitCode();
    }

    private Verdict run(final DemoConsole screen) throws RunException, IOException, InterruptedException
    {
        final ShutdownHook onInterrupt = new ShutdownHook("demo-cleanup", () -> interrupt(screen));
        onInterrupt.register();
        try (Demo demo = demo(config(), screen))
        {
            running = demo;
            final Verdict verdict = demo.run();
            if (Format.JSON == format)
            {
                spec.commandLine().getOut().print(demo.summary());
                spec.commandLine().getOut().flush();
            }

            return verdict;
        }
        finally
        {
            if (!onInterrupt.remove())
            {
                // Ctrl-C: the shutdown hook cleans up. Wait for the JVM to halt, so that errors from the exiting child processes
                // are not reported.
                Thread.currentThread().join();
            }
        }
    }

    /** Reports how far the demo got, and closes it. Called on another thread after Ctrl-C. */
    private void interrupt(final DemoConsole screen)
    {
        try (Demo demo = running)
        {
            if (!OutputPipeMonitor.isClosed())
            {
                screen.notice("belay demo: interrupted " + (null == demo ? "before it had started" : demo.progress()));
                screen.finish(Verdict.ofInterrupt());
            }
        }
    }

    private Demo demo(final DemoConfig config, final DemoConsole screen) throws RunException, IOException
    {
        screen.line(String.format(Locale.ROOT,
            "%s  java %s  %d CPUs, profile %s. Timings are only indicative; use 'belay bench' to measure",
            spec.root().version()[0], System.getProperty("java.version"), Runtime.getRuntime().availableProcessors(),
            DriverProfile.ofMachine()));
        if (null != cold)
        {
            // Check both directories before creating either, so that a rejection leaves nothing behind.
            RunDirectories.requireEmpty(config.out());
            final String location = ColdDemo.prepare(cold, config.out());

            return new ColdDemo(config, screen, location);
        }

        if (pull)
        {
            return new PullDemo(config, screen);
        }

        if (kv)
        {
            return shards ? new ShardsDemo(config, screen) : new KvDemo(config, screen);
        }

        if (engine)
        {
            return new EngineDemo(config, screen, null == orders ? null : EngineRequests.read(orders));
        }

        if (followers)
        {
            return new FollowersDemo(config, screen);
        }

        screen.step("flow", config.flowText());

        return new DemoRun(config, screen);
    }

    private void requireOnly(final String option, final List<String> others)
    {
        final List<String> given = spec.commandLine().getParseResult().matchedOptions().stream()
            .map(OptionSpec::longestName).toList();
        final List<String> excluded = given.stream().filter((name) -> !option.equals(name) && !others.contains(name)).toList();
        if (given.contains(option) && !excluded.isEmpty())
        {
            throw usageError(option + " cannot be combined with " + String.join(" and ", excluded) +
                ": it runs a separate demo, " +
                "which accepts only " + String.join(", ", others));
        }
    }

    private static int eventsIn(final Path file) throws RunException
    {
        try
        {
            return LobsterFile.count(file);
        }
        catch (final IOException ex)
        {
            throw new RunException(ExitCodes.USAGE, "--orders: " +
                (ex instanceof NoSuchFileException ? "no such file: " + file :
                ex instanceof AccessDeniedException ? "permission denied: " + file : ex.getMessage()), ex);
        }
    }

    private DemoConfig config() throws RunException
    {
        requireOnly("--cold", WITH_COLD);
        requireOnly("--pull", WITH_PULL);
        requireOnly("--kv", WITH_KV);
        requireOnly("--engine", WITH_ENGINE);
        requireOnly("--followers", WITH_FOLLOWERS);
        if (shards && !kv)
        {
            throw usageError("--shards needs --kv");
        }

        requireRate(null != cold, "--cold", ColdDemo.RATE_MIN, ColdDemo.RATE_MAX);
        requireRate(engine, "--engine", EngineDemo.RATE_MIN, EngineDemo.RATE_MAX);
        requireRate(followers, "--followers", FollowersDemo.RATE_MIN, FollowersDemo.RATE_MAX);
        if (null != rate && null != speed)
        {
            throw usageError("--rate and --speed are mutually exclusive");
        }

        if (readers < 0 || readers > READERS_MAX)
        {
            throw usageError("--readers must be from 0 to " + READERS_MAX + ", but is " + readers);
        }

        if (markets < 1 || markets > MARKETS_MAX)
        {
            throw usageError("--markets must be from 1 to " + MARKETS_MAX + ", but is " + markets);
        }

        if (killOwner && killStandby)
        {
            throw usageError("--kill-owner and --kill-standby are mutually exclusive");
        }

        if (sealed && (killOwner || killStandby))
        {
            throw usageError(
                "--encrypted cannot be combined with --kill-owner or --kill-standby: the sample trading process uses " +
                "only " +
                "one media driver");
        }

        final Fault fault = killOwner ? Fault.KILL_OWNER : killStandby ? Fault.KILL_STANDBY : Fault.NONE;
        final boolean asap = (null != rate && Quantity.MAX == rate) || (null != speed && Quantity.MAX == speed);
        if (count < markets || count > COUNT_MAX)
        {
            throw usageError("--count must be from " + markets + " to " + COUNT_MAX);
        }

        return new DemoConfig(
            orders,
            null == orders ? 0 : eventsIn(orders),
            null == seed ? System.nanoTime() & 0xFFFF_FFFFL : seed,
            (int)count,
            null != rate && !asap ? rate : defaultRate(),
            asap || null != rate ? 0 : null != speed ? speed : null == orders ? 1 : 0,
            asap,
            IntStream.rangeClosed(1, markets).mapToObj((i) -> String.format(Locale.ROOT, "DEMO-%02d", i)).toList(),
            null == out ? defaultOut() : out,
            keep,
            fault,
            readers,
            sealed);
    }

    private void requireRate(final boolean isSelected, final String option, final int min, final int max)
    {
        if (isSelected && null != rate && (rate < min || rate > max))
        {
            throw usageError("with " + option + ", --rate must be from " + min + " to " + max);
        }
    }

    private double defaultRate()
    {
        return followers ? FollowersDemo.RATE_DEFAULT : engine ? EngineDemo.RATE_DEFAULT :
            null == cold ? RATE_DEFAULT : ColdDemo.RATE_DEFAULT;
    }

    private static Path defaultOut()
    {
        final String time = LocalDateTime.now(ZoneId.systemDefault())
            .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));

        return Path.of("belay-out", "demo-" + time + "-" + ProcessHandle.current().pid());
    }

    private ParameterException usageError(final String message)
    {
        return new ParameterException(spec.commandLine(), message);
    }
}
