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
import io.belay.cli.journal.output.Stop;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.status.ShownMarkets;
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
    private static final long LOOK_NS = 5_000_000;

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
    private Change there;
    private Change back;
    private long heldNs;

    @Override
    public Integer call() throws IOException
    {
        final long holdNs = ChangeOptions.durationNs(spec, "--hold", hold);
        timeoutNs = options.timeoutNs();
        options.checkMarketName(market);
        try (Stop stop = new Stop(); BelayClient client = options.connect())
        {
            self = client.nodeName();
            final NodeStatus.Market shown = find(ShownMarkets.settled(options.aeronDirectory(), self));
            if (null == shown)
            {
                throw new IOException("node " + self + " has no replica of market " + market + ": 'belay status' lists its " +
                    "markets");
            }

            final MarketPair home = MarketPair.of(shown);
            if (!MarketPair.isLive(shown) || !(self.equals(home.owner()) || self.equals(home.standby())))
            {
                warn("market " + market + " is not live at W=2 on node " + self + " (" + shown.state() + ", W=" +
                    shown.w() + "), so the drill was not started. Run it on the owner or the standby once 'belay status' shows " +
                    "the market as healthy");

                return ExitCodes.NEGATIVE;
            }

            return stop.isAsked() ? ExitCodes.NEGATIVE : drill(client, home, holdNs, stop);
        }
    }

    private int drill(final BelayClient client, final MarketPair home, final long holdNs, final Stop stop)
    {
        boolean isHome = false;
        try
        {
            there = swap(client, home, "over");
            if (there.isDone())
            {
                hold(home, holdNs, stop);
                isHome = handBack(client, home);
            }
            else
            {
                isHome = home.owner().equals(there.owner());
            }
        }
        finally
        {
            if (!isHome)
            {
                warn("market " + market + " may not be back at its original owner. " + wayBack(home));
            }
        }

        final boolean isPassed = isHome && isOnTwoDisks(there) && isOnTwoDisks(back);
        report(isPassed, isHome, home);

        return isPassed ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private Change swap(final BelayClient client, final MarketPair pair, final String way)
    {
        final Change change = pair.swap(self, client.operator(), timeoutNs);
        options.tell("hand " + market + " " + way + " to " + pair.standby(), change);

        return change;
    }

    private void hold(final MarketPair home, final long holdNs, final Stop stop)
    {
        warn(home.standby() + " owns " + market + " for " + hold + "; Ctrl-C hands it back at once");
        final long startNs = System.nanoTime();
        while (heldNs < holdNs && !stop.isAsked())
        {
            LockSupport.parkNanos(holdNs - heldNs);
            heldNs = System.nanoTime() - startNs;
        }

        if (stop.isAsked())
        {
            warn("interrupted: handing the market back. If that step does not report DONE, recover as follows. " + wayBack(home));
            Thread.interrupted(); // Clear the interrupt: it ended the wait, and must not abort the failback.
        }
    }

    /**
     * Hands the market back, but only once it is live at W=2. Otherwise the promotion could be a real failover from an
     * unresponsive owner. Returns whether the market is live at its original owner.
     */
    private boolean handBack(final BelayClient client, final MarketPair home)
    {
        if (awaitLive(home.swapped()))
        {
            back = swap(client, home.swapped(), "back");
        }

        return (null != back && back.isDone()) ? awaitLive(home) : isLive(home);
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

            LockSupport.parkNanos(LOOK_NS);
        }

        return true;
    }

    private boolean isLive(final MarketPair pair)
    {
        final NodeStatus.Market shown = find(ShownMarkets.of(options.aeronDirectory(), self));

        return null != shown && MarketPair.isLive(shown) && pair.equals(MarketPair.of(shown));
    }

    private NodeStatus.Market find(final List<NodeStatus.Market> markets)
    {
        return markets.stream().filter((each) -> market.equals(each.name())).findAny().orElse(null);
    }

    private String wayBack(final MarketPair home)
    {
        return "Check 'belay status'. To restore the original owner, run 'belay promote --node " + home.owner() +
            " --market " + market + "' on the machine of " + home.owner();
    }

    /** Returns whether a step completed at W=2. A promoted standby runs at W=1 if the owner does not respond in time. */
    private static boolean isOnTwoDisks(final Change change)
    {
        return null != change && change.isDone() && 2 == change.w();
    }

    private void report(final boolean isPassed, final boolean isHome, final MarketPair home)
    {
        final PrintWriter out = spec.commandLine().getOut();
        out.println(options.isJson() ? json(isPassed, isHome) :
            (isPassed ? "passed" : "NOT PASSED") + ": pause " + pause(there) + " over, " + pause(back) + " back; " +
                (isHome ? home.owner() + " owns " + market : market + " is not back at its original owner with W=2"));
        out.flush();
    }

    private String json(final boolean isPassed, final boolean isHome)
    {
        final JsonLine line = new JsonLine();
        line.text("drill", "failover");
        line.text("market", market);
        line.flag("passed", isPassed);
        line.flag("back", isHome);
        line.numberOrNull("pauseOverNs", pauseNs(there));
        line.numberOrNull("pauseBackNs", pauseNs(back));
        line.number("heldNs", heldNs);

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

    private void warn(final String words)
    {
        FilesAction.warn(spec.commandLine().getErr(), words);
    }
}
