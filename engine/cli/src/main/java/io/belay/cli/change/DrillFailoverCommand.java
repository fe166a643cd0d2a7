package io.belay.cli.change;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.MarketPair;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.status.PublishedMarkets;
import io.belay.support.text.JsonLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code belay drill failover}: hands a market over to its standby for a while, then hands it back. */
@Command(
    name = "failover",
    header = "Hands a market to its standby, waits, and hands it back.",
    description = {
        "Hands a market over to its standby, waits, and hands it back. Reports how long appends paused in each step, as " +
            "measured by the node. The market must be live at W=2. Run the command on either of its nodes. It loses no data " +
            "and appends no frames. Ctrl-C ends the wait and hands the market back.",
        "",
        "Clients see the same as after a real failover: a client that cannot reach the other node is refused with NOT_OWNER " +
            "until the market is back. A real failover additionally takes belay.market.failover.after to detect the failure."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the market was handed over and back",
        "1:the market is not live at W=2, or a step failed",
        "2:invalid command line",
        "4:the media driver or node is not running",
        "6:the market does not exist on this node",
        "130:interrupted (Ctrl-C)"},
    mixinStandardHelpOptions = true)
final class DrillFailoverCommand implements Callable<Integer>
{
    private static final long POLL_INTERVAL_NS = 5_000_000;

    @Option(names = "--market", required = true, paramLabel = "NAME", description = "Market to use for the drill.")
    private String market;

    @Option(names = "--hold", paramLabel = "DURATION", defaultValue = "5s",
        description = "How long the standby owns the market, such as 500ms or 1m (default: ${DEFAULT-VALUE}).")
    private String hold;

    @Mixin
    private ChangeOptions options;

    @Spec
    private CommandSpec spec;
    private String self;
    private long timeoutNs;
    private Change handOverResult;
    private Change handBackResult;
    private long holdElapsedNs;

    @Override
    public Integer call() throws IOException
    {
        final long holdNs = ChangeOptions.durationNs(spec, "--hold", hold);
        timeoutNs = options.timeoutNs();
        options.checkMarketName(market);
        try (GracefulStop gracefulStop = new GracefulStop(); BelayClient client = options.connect())
        {
            self = client.nodeName();
            final NodeStatus.Market status = find(PublishedMarkets.awaitStable(options.aeronDirectory(), self));
            if (null == status)
            {
                throw new IOException("node " + self + " has no replica of market " + market + ": 'belay status' lists its " +
                    "markets");
            }

            final MarketPair original = MarketPair.of(status);
            if (!MarketPair.isLive(status) || !(self.equals(original.owner()) || self.equals(original.standby())))
            {
                warn("market " + market + " is not live at W=2 on node " + self + " (" + status.state() + ", W=" +
                    status.w() + "), so the drill was not started. Run it on the owner or the standby once 'belay status' " +
                    "shows " +
                    "the market as healthy");

                return ExitCodes.NEGATIVE;
            }

            return gracefulStop.isRequested() ? ExitCodes.NEGATIVE : drill(client, original, holdNs, gracefulStop);
        }
    }

    private int drill(final BelayClient client, final MarketPair original, final long holdNs, final GracefulStop gracefulStop)
    {
        boolean isRestored = false;
        try
        {
            handOverResult = swap(client, original, "over");
            if (handOverResult.isDone())
            {
                hold(original, holdNs, gracefulStop);
                isRestored = handBack(client, original);
            }
            else
            {
                isRestored = original.owner().equals(handOverResult.owner());
            }
        }
        finally
        {
            if (!isRestored)
            {
                warn("market " + market + " may not be back at its original owner. " + recoveryAdvice(original));
            }
        }

        final boolean isPassed = isRestored && isDoneWithTwoReplicas(handOverResult) && isDoneWithTwoReplicas(handBackResult);
        report(isPassed, isRestored, original);

        return isPassed ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private Change swap(final BelayClient client, final MarketPair pair, final String direction)
    {
        final Change change = pair.swap(self, client.operator(), timeoutNs);
        options.printResult("hand " + market + " " + direction + " to " + pair.standby(), change);

        return change;
    }

    private void hold(final MarketPair original, final long holdNs, final GracefulStop gracefulStop)
    {
        warn(original.standby() + " owns " + market + " for " + hold + "; Ctrl-C hands it back at once");
        final long startNs = System.nanoTime();
        while (holdElapsedNs < holdNs && !gracefulStop.isRequested())
        {
            LockSupport.parkNanos(holdNs - holdElapsedNs);
            holdElapsedNs = System.nanoTime() - startNs;
        }

        if (gracefulStop.isRequested())
        {
            warn("interrupted: handing the market back. If that step does not report DONE, recover as follows. " +
                recoveryAdvice(original));
            Thread.interrupted(); // Clear the interrupt: it ended the wait, and must not abort the failback.
        }
    }

    /**
     * Hands the market back, but only once it is live at W=2. Otherwise the promotion could be a real failover from an
     * unresponsive owner. Returns whether the market is live at its original owner.
     */
    private boolean handBack(final BelayClient client, final MarketPair original)
    {
        if (awaitLive(original.swapped()))
        {
            handBackResult = swap(client, original.swapped(), "back");
        }

        return (null != handBackResult && handBackResult.isDone()) ? awaitLive(original) : isLive(original);
    }

    private boolean awaitLive(final MarketPair pair)
    {
        final long startNs = System.nanoTime();
        while (!isLive(pair))
        {
            if (System.nanoTime() - startNs >= timeoutNs)
            {
                return false;
            }

            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }

        return true;
    }

    private boolean isLive(final MarketPair pair)
    {
        final NodeStatus.Market status = find(PublishedMarkets.of(options.aeronDirectory(), self));

        return null != status && MarketPair.isLive(status) && pair.equals(MarketPair.of(status));
    }

    private NodeStatus.Market find(final List<NodeStatus.Market> markets)
    {
        return markets.stream().filter((each) -> market.equals(each.name())).findAny().orElse(null);
    }

    private String recoveryAdvice(final MarketPair original)
    {
        return "Check 'belay status'. To restore the original owner, run 'belay promote --node " + original.owner() +
            " --market " + market + "' on the machine of " + original.owner();
    }

    /** Returns whether a step completed at W=2. A promoted standby runs at W=1 if the owner does not respond in time. */
    private static boolean isDoneWithTwoReplicas(final Change change)
    {
        return null != change && change.isDone() && 2 == change.w();
    }

    private void report(final boolean isPassed, final boolean isRestored, final MarketPair original)
    {
        final PrintWriter out = spec.commandLine().getOut();
        out.println(options.isJson() ? json(isPassed, isRestored) :
            (isPassed ? "passed" : "NOT PASSED") + ": pause " + pause(handOverResult) + " over, " + pause(handBackResult) +
            " back; " +
                (isRestored ? original.owner() + " owns " + market : market + " is not back at its original owner with W=2"));
        out.flush();
    }

    private String json(final boolean isPassed, final boolean isRestored)
    {
        final JsonLine line = new JsonLine();
        line.text("drill", "failover");
        line.text("market", market);
        line.flag("passed", isPassed);
        line.flag("back", isRestored);
        line.numberOrNull("pauseOverNs", pauseNs(handOverResult));
        line.numberOrNull("pauseBackNs", pauseNs(handBackResult));
        line.number("heldNs", holdElapsedNs);

        return line.take();
    }

    private static Long pauseNs(final Change change)
    {
        return null != change && change.isDone() ? change.durationNs() : null;
    }

    private static String pause(final Change change)
    {
        return null == pauseNs(change) ? "-" : String.format(Locale.ROOT, "%.1f ms", change.durationNs() / 1e6);
    }

    private void warn(final String message)
    {
        FilesAction.warn(spec.commandLine().getErr(), message);
    }
}
