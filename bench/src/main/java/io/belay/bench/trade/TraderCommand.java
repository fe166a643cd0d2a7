package io.belay.bench.trade;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.belay.bench.audit.History;
import io.belay.bench.flow.EventSchedule;
import io.belay.bench.flow.GeneratedFlow;
import io.belay.bench.flow.LobsterFile;
import io.belay.bench.flow.LobsterFlow;
import io.belay.bench.flow.MarketFlows;
import io.belay.bench.flow.OrderFlow;
import io.belay.bench.latency.LatencyLog;
import io.belay.cli.common.SubCommand;
import io.belay.client.Outcome;
import io.belay.driver.CompilerPriority;
import io.belay.driver.TimerSlack;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Runs the sample trading process for the demo or the crash harness.
 */
@Command(
    name = "trader",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Runs the sample trading process for 'belay demo' and 'belay crash'.")
public final class TraderCommand implements SubCommand, Callable<Integer>
{
    private static final String READY = "READY trader";

    @Option(names = "--place", required = true, split = ",", description = "Nodes and their media driver directories, as " +
        "NODE=DIR, in the order in which they are tried.")
    private Map<String, String> nodes;

    @Option(names = "--market", required = true, split = ",", description = "Markets to append to, on whichever node owns them.")
    private List<String> markets;

    @Option(names = "--history", required = true, description = "File in which appends and their outcomes are recorded.")
    private Path file;

    @Option(names = "--resend", description = "Lets the client automatically retry appends that are refused or get no response.")
    private boolean isResending;

    @Option(names = "--remote", description = "Follows a market to an owner on another machine.")
    private boolean isRemote;

    @Option(names = "--batch", description = "Sends appends in batches.")
    private boolean isBatching;

    @Option(names = "--compiler-priority", description = "Priority of the JIT compiler: IDLE or NORMAL.")
    private CompilerPriority compilerPriority = CompilerPriority.NORMAL;

    @Option(names = "--orders", description = "LOBSTER message file. Default: synthetic events.")
    private Path orders;

    @Option(names = "--seed", required = true, description = "Seed for the synthetic events.")
    private long seed;

    @Option(names = "--first-number", description = "Number of the first event.")
    private long firstNumber;

    @Option(names = "--rate", required = true, description = "Appends per second: the fixed rate, or the average with --speed.")
    private double rate;

    @Option(names = "--speed", description = "Speed-up factor for the events' own timestamps; 0 for a fixed rate.")
    private double speed;

    @Option(names = "--asap", description = "Sends events as fast as they are accepted.")
    private boolean isAsap;

    @Option(names = "--burst-ms", description = "Sends the due events in one burst per this many milliseconds, and sleeps in " +
        "between. A lag of more than two intervals shifts the rest of the schedule.")
    private long burstMs;

    @Option(names = "--latencies", description = "HdrHistogram interval log to write.")
    private Path latencyLog;

    @Option(names = "--warmup", description = "Number of initial acknowledgements to exclude from the latency log.")
    private long warmup;

    @Spec
    private CommandSpec spec;

    /**
     * Returns the arguments of {@code belay} that start a trading process. The caller may add options to the list.
     *
     * @param nodes the value of {@code --place}.
     * @param orders a LOBSTER message file, or null for synthetic events.
     */
    public static List<String> arguments(
        final String nodes, final List<String> markets, final Path history, final long seed, final double rate,
        final Path orders)
    {
        final List<String> arguments = new ArrayList<>(List.of(
            "trader", "--place=" + nodes, "--market=" + String.join(",", markets), "--history=" + history, "--seed=" + seed,
            "--rate=" + rate));
        if (null != orders)
        {
            arguments.add("--orders=" + orders.toAbsolutePath());
        }

        return arguments;
    }

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        TimerSlack.setNs(1);
        try (History history = History.open(file); LatencyLog latencies = null == latencyLog ? null : new LatencyLog(latencyLog))
        {
            final long burstNs = TimeUnit.MILLISECONDS.toNanos(burstMs);
            final TradingProcess trader = new TradingProcess(
                new TraderConnector(nodes, isResending, isBatching, 0 == burstNs).remote(isRemote), markets,
                new Orders(flows(), schedule(), 2 * burstNs, history.lengthMax(), seed),
                history, (outcome, dueNs) -> measure(latencies, outcome, dueNs), burstNs);
            if (null != latencies)
            {
                latencies.writeInterval(); // Writes nothing yet, but allocates the second set of histograms.
                // Collect now, as a node does, so that no collection under load has to copy the objects allocated at start-up.
                System.gc();
            }

            compilerPriority.apply((warning) -> spec.commandLine().getErr().println("belay: WARNING " + warning));
            spec.commandLine().getOut().println(READY);
            spec.commandLine().getOut().flush();
            final Outcome refused = null == latencies ? trader.run() : run(trader, latencies);
            if (null != refused)
            {
                spec.commandLine().getErr().println("belay trader: an append was refused: " + refused);
            }

            return null == refused ? ExitCodes.OK : ExitCodes.NOT_DURABLE;
        }
    }

    private void measure(final LatencyLog latencies, final Outcome outcome, final long dueNs)
    {
        if (--warmup < 0 && null != latencies && !outcome.isRepeated())
        {
            latencies.record(outcome, dueNs);
        }
    }

    /** Runs the trading process while a separate thread writes the interval log, so that no write delays an append. */
    private static Outcome run(final TradingProcess trader, final LatencyLog latencies) throws IOException, InterruptedException
    {
        final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        writer.scheduleAtFixedRate(latencies::writeInterval, 1, 1, TimeUnit.SECONDS).isDone();
        final Outcome refused;
        try
        {
            refused = trader.run();
        }
        finally
        {
            writer.shutdown();
        }

        if (!writer.awaitTermination(10, TimeUnit.SECONDS))
        {
            throw new IOException("the latency log could not be written within 10 s");
        }

        return refused;
    }

    private EventSchedule schedule()
    {
        return isAsap ? EventSchedule.asap() : speed > 0 ? EventSchedule.recordedTimes(speed) : EventSchedule.fixedRate(rate);
    }

    /** Creates one flow per market: either from the same file, or generated from a separate seed. */
    private MarketFlows flows() throws IOException
    {
        final LobsterFile lobster = null == orders ? null : LobsterFile.read(orders);
        final List<OrderFlow> flows = new ArrayList<>();
        for (int i = 0; i < markets.size(); i++)
        {
            flows.add(null == lobster ? new GeneratedFlow(seed + i, rate / markets.size()) : new LobsterFlow(lobster));
        }

        return new MarketFlows(flows, firstNumber);
    }
}
