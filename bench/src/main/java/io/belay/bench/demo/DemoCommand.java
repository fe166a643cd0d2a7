package io.belay.bench.demo;

import java.io.IOException;
import java.io.PrintWriter;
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
import io.belay.bench.process.ShutdownHook;
import io.belay.cli.common.HelpGroup;
import io.belay.cli.common.SubCommand;
import io.belay.cli.journal.output.Format;
import io.belay.driver.DriverProfile;
import io.belay.node.cli.ExitCodes;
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
    header = "Shows all of it at work, and checks what it promises.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Starts a media driver, an owner, a standby and a sample trading process, sends order events " +
        "through them, and checks that both journals hold exactly what was acknowledged.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 all checks passed, 1 something acknowledged was lost or doubled by a kill",
        "  (--cold: more than the last moments; --pull: a file did not come), 2 usage",
        "  or a malformed file, 3 a check failed, 4 a process could not be reached,",
        "  5 something was not acknowledged in time, 6 cannot run here, 70 a defect,",
        "  130 interrupted. A rate that was missed is marked, in summary.json too",
        "  (rateReached), and changes no exit code."
    })
public final class DemoCommand implements SubCommand, Callable<Integer>
{
    private static final double RATE_DEFAULT = 20_000;
    private static final int MARKETS_MAX = 64;
    private static final int READERS_MAX = 64;
    /** The history is a single mapped file, which is limited to 2 GiB. This maximum leaves some margin. */
    private static final int COUNT_MAX = 26_843_545;
    private static final List<String> WITH_COLD =
        List.of("--orders", "--rate", "--markets", "--seed", "--out", "--keep", "--format");
    private static final List<String> WITH_PULL_OR_KV = List.of("--seed", "--out", "--keep", "--format");

    @Option(names = "--orders", paramLabel = "FILE", description = "Order events as a LOBSTER message file, also " +
        "as a spreadsheet saves it; they are repeated, with new order ids, as often as needed. Default: made-up events.")
    private Path orders;

    @Option(names = "--count", paramLabel = "N", defaultValue = "100000", converter = Quantity.class,
        description = "How many events; 100K and 1M may be written. Default: ${DEFAULT-VALUE}.")
    private double count;

    @Option(names = "--rate", paramLabel = "N|max", converter = Quantity.class, description = "Events a second, " +
        "evenly spaced, or max: each as soon as there is room. Default: 20,000, for made-up events in bursts.")
    private Double rate;

    @Option(names = "--speed", paramLabel = "Nx|max", converter = Quantity.class, description = "How many times " +
        "faster than their own times the events are sent, bursts and pauses kept.")
    private Double speed;

    @Option(names = "--markets", paramLabel = "N", defaultValue = "1", description = "How many markets, 1 to 64; each " +
        "has a flow of its own. Default: ${DEFAULT-VALUE}.")
    private int markets;

    @Option(names = "--seed", paramLabel = "N", description = "Of made-up events. Default: chosen, and printed.")
    private Long seed;

    @Option(names = "--out", paramLabel = "DIR", description = "For the results. Default: a new one in ./belay-out.")
    private Path out;

    @Option(names = "--keep", description = "Keeps the journals there, for belay dump and belay verify.")
    private boolean keep;

    @Option(names = "--kill-owner", description = "In the middle of the run, kills the node that owns the markets " +
        "(kill -9). The other one goes on by itself, and the killed one is started again.")
    private boolean killOwner;

    @Option(names = "--kill-standby", description = "In the middle of the run, kills the node that keeps the second " +
        "copy (kill -9). The other one goes on alone, and the killed one is started again.")
    private boolean killStandby;

    @Option(names = "--readers", paramLabel = "N", defaultValue = "0", description = "So many readers follow the markets " +
        "meanwhile, each of which must get every frame once and in order. Default: ${DEFAULT-VALUE}.")
    private int readers;

    @Option(names = {"--encrypted", "--sealed"},
        description = "Each node has a driver of its own, which seals its links. Afterwards a reader " +
        "with a wrong secret must hear nothing, and one with the right secret all, while that is replaced. Then a reader " +
        "with the role 'read' reads, cannot append, and is revoked while trading continues.")
    private boolean sealed;

    @Option(names = "--cold", paramLabel = "DIR", description = "Another demo: the markets are written into DIR, an empty " +
        "or new folder or s3://bucket/prefix, which stays. Both nodes are killed and their disks deleted, and 'belay " +
        "rebuild' brings the markets back. Goes only with --orders, --rate N (default: 5,000), --markets, --seed, --out, " +
        "--keep and --format.")
    private String cold;

    @Option(names = "--pull", description = "Another demo: files are announced, and a third machine without a node must " +
        "get each. Goes only with --seed, --out, --keep and --format.")
    private boolean pull;

    @Option(names = "--kv", description = "Another demo: clients count in a key-value store while the owner and a process of " +
        "the store are killed. Goes only with --seed, --out, --keep and --format.")
    private boolean kv;

    @Option(names = "--format", paramLabel = "text|json", defaultValue = "text",
        description = "json: nothing but the summary is written to standard output. Default: ${DEFAULT-VALUE}.")
    private Format format;

    @Spec
    private CommandSpec spec;

    @Override
    public HelpGroup helpGroup()
    {
        return HelpGroup.DEMOS;
    }

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        final PrintWriter out = spec.commandLine().getOut();
        final PrintWriter err = spec.commandLine().getErr();
        final Screen screen = new Screen(out, err, System.getenv(), Format.JSON == format, Screen.isTerminal(1),
            Screen.isTerminal(2));
        try
        {
            return run(config(), screen, out);
        }
        catch (final RunException ex)
        {
            screen.notice("belay demo: " + ex.getMessage());

            return ex.exitCode();
        }
    }

    private int run(final DemoConfig config, final Screen screen, final PrintWriter stdout)
        throws RunException, IOException, InterruptedException
    {
        screen.line(String.format(Locale.ROOT,
            "%s  java %s  %d cpus, so profile %s. Times are for a look; 'belay bench' measures",
            spec.root().version()[0], System.getProperty("java.version"), Runtime.getRuntime().availableProcessors(),
            DriverProfile.ofMachine()));
        final Demo run = demo(config, screen);
        final ShutdownHook onInterrupt = new ShutdownHook("demo-cleanup", run::interrupt);
        try
        {
            final int exitCode = run.run();
            if (Format.JSON == format)
            {
                stdout.print(run.summary());
                stdout.flush();
            }

            return exitCode;
        }
        finally
        {
            run.close();
            if (!onInterrupt.remove())
            {
                // Ctrl-C: the shutdown hook cleans up. Wait for the JVM to halt, so that errors from the exiting child processes
                // are not reported.
                Thread.currentThread().join();
            }
        }
    }

    private Demo demo(final DemoConfig config, final Screen screen) throws RunException, IOException
    {
        if (null != cold)
        {
            // Check both directories before creating either, so that a rejection leaves nothing behind.
            RunDirectories.requireEmpty(config.out());
            final String place = ColdDemo.prepare(cold, config.out());

            return new ColdDemo(config, screen, place);
        }

        if (pull)
        {
            return new PullDemo(config, screen);
        }

        if (kv)
        {
            return new KvDemo(config, screen);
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
            throw wrong(option + " excludes " + String.join(" and ", excluded) + ": it is a demo of its own, and goes only " +
                "with " + String.join(", ", others));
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
                (ex instanceof NoSuchFileException ? "no such file: " + file : ex.getMessage()), ex);
        }
    }

    private DemoConfig config() throws RunException
    {
        requireOnly("--cold", WITH_COLD);
        requireOnly("--pull", WITH_PULL_OR_KV);
        requireOnly("--kv", WITH_PULL_OR_KV);
        if (null != cold && null != rate && (rate < ColdDemo.RATE_MIN || rate > ColdDemo.RATE_MAX))
        {
            throw wrong("with --cold, --rate is " + ColdDemo.RATE_MIN + " to " + ColdDemo.RATE_MAX);
        }

        if (null != rate && null != speed)
        {
            throw wrong("--rate and --speed exclude each other");
        }

        if (readers < 0 || readers > READERS_MAX)
        {
            throw wrong("--readers " + readers + " is not 0 to " + READERS_MAX);
        }

        if (markets < 1 || markets > MARKETS_MAX)
        {
            throw wrong("--markets " + markets + " is not 1 to " + MARKETS_MAX);
        }

        if (killOwner && killStandby)
        {
            throw wrong("--kill-owner and --kill-standby exclude each other");
        }

        if (sealed && (killOwner || killStandby))
        {
            throw wrong("--encrypted excludes --kill-owner and --kill-standby: the sample trading process stays with one driver");
        }

        final Fault fault = killOwner ? Fault.KILL_OWNER : killStandby ? Fault.KILL_STANDBY : Fault.NONE;
        final boolean asap = (null != rate && Quantity.MAX == rate) || (null != speed && Quantity.MAX == speed);
        if (count < markets || count > COUNT_MAX)
        {
            throw wrong("--count is not " + markets + " to " + COUNT_MAX);
        }

        return new DemoConfig(
            orders,
            null == orders ? 0 : eventsIn(orders),
            null == seed ? System.nanoTime() & 0xFFFF_FFFFL : seed,
            (int)count,
            null != rate && !asap ? rate : null == cold ? RATE_DEFAULT : ColdDemo.RATE_DEFAULT,
            asap || null != rate ? 0 : null != speed ? speed : null == orders ? 1 : 0,
            asap,
            IntStream.rangeClosed(1, markets).mapToObj((i) -> String.format(Locale.ROOT, "DEMO-%02d", i)).toList(),
            null == out ? defaultOut() : out,
            keep,
            fault,
            readers,
            sealed);
    }

    private static Path defaultOut()
    {
        final String time = LocalDateTime.now(ZoneId.systemDefault())
            .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));

        return Path.of("belay-out", "demo-" + time + "-" + ProcessHandle.current().pid());
    }

    private ParameterException wrong(final String message)
    {
        return new ParameterException(spec.commandLine(), message);
    }
}
