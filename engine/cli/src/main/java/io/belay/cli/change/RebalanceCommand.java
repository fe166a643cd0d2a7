package io.belay.cli.change;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.MarketPair;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.client.Operator;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.status.PublishedMarkets;
import io.belay.runner.internal.KnownMachine;
import io.belay.runner.internal.MachineFiles;
import io.belay.support.text.JsonLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code belay rebalance}: hands markets over until the nodes own about the same number.
 */
@Command(
    name = "rebalance",
    header = "Spreads the ownership of markets evenly over the nodes.",
    description = {
        "Hands markets over to their standbys, one at a time, until the numbers of markets that owner and standby own differ " +
            "by at most one. Use it after a failover, which leaves one node owning all markets. Markets that return to their " +
            "configured owner are moved first.",
        "",
        "Each move is a planned hand-over: no data is lost, and appends pause for a few milliseconds. Run the command on " +
            "either node. It considers the markets for which that node is owner or standby, and skips those that are not live " +
            "at W=2. The output market of a state machine moves with its command market, and is not counted."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:ownership is balanced",
        "1:a hand-over was refused, or a market could not be moved",
        "2:invalid command line",
        "4:the media driver or node is not running",
        "6:the node is neither owner nor standby of any market",
        "70:internal error"},
    mixinStandardHelpOptions = true)
public final class RebalanceCommand implements Callable<Integer>
{
    private static final int LISTED_MARKETS_MAX = 8;

    @Option(names = "--dry-run", description = "Print the planned hand-overs without changing anything.")
    private boolean isDryRun;

    @Mixin
    private ChangeOptions options;

    @Spec
    private CommandSpec spec;

    private int movedCount;
    private boolean isRefused;

    @Override
    public Integer call() throws IOException
    {
        final long timeoutNs = options.timeoutNs();
        try (BelayClient client = options.connect())
        {
            final String self = client.nodeName();
            final Set<String> outputMarkets = KnownMachine.read(new MachineFiles(Path.of(options.aeronDirectory()), self).list())
                .stream().filter(KnownMachine::isRequired).map(KnownMachine::outputMarket).collect(Collectors.toSet());
            final List<RebalancePlan.MarketPlacement> placements = PublishedMarkets.awaitStable(options.aeronDirectory(), self)
                .stream()
                .filter((market) -> PublishedMarkets.isChangingRole(market) ||
                    (!market.isSpare() && (self.equals(market.owner()) || self.equals(market.standby()))))
                .filter((market) -> !outputMarkets.contains(market.name()))
                .map((market) -> placement(market, self))
                .toList();
            if (placements.isEmpty())
            {
                spec.commandLine().getErr().println(
                    "belay: node " + self + " is neither owner nor standby of any market; run the command on a node that is");

                return ExitCodes.PRECONDITION;
            }

            final RebalancePlan plan = new RebalancePlan(placements);
            RebalancePlan.MarketPlacement next = plan.next();
            while (null != next && move(plan, next, self, client.operator(), timeoutNs))
            {
                next = plan.next();
            }

            print(options.isJson() ? json(plan) : text(plan));
            if (isDryRun && movedCount > 0)
            {
                FilesAction.warn(spec.commandLine().getErr(), "dry run: nothing was changed. No data would be lost, and each " +
                    "market would pause for a few milliseconds. Only the status of node " + self + " was checked: if a market " +
                    "stops being live at W=2 in the meantime, its hand-over is refused or it continues at W=1");
            }

            return plan.isBalanced() && !isRefused ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
    }

    /** Returns a market's placement. A market whose role is still changing counts for its owner, but cannot be moved. */
    private static RebalancePlan.MarketPlacement placement(final NodeStatus.Market market, final String self)
    {
        final String standby = market.isOwner() ? market.standby() : self;

        return new RebalancePlan.MarketPlacement(
            market.name(), market.owner(), standby, market.configuredOwner(), MarketPair.isLive(market));
    }

    /**
     * Moves one market, and returns whether to continue. Rebalancing stops after a hand-over that failed or ended at W=1, because
     * each further attempt would pause another market's appends.
     */
    private boolean move(
        final RebalancePlan plan,
        final RebalancePlan.MarketPlacement placement,
        final String self,
        final Operator operator,
        final long timeoutNs)
    {
        final String description = "hand " + placement.market() + " over to " + placement.standby();
        if (isDryRun)
        {
            print(options.isJson() ? plannedJson(description) : "would " + description);
            recordMove(plan, placement);

            return true;
        }

        final Change change = new MarketPair(placement.market(), placement.owner(), placement.standby())
            .swap(self, operator, timeoutNs);
        options.printResult(description, change);
        if (change.isDone())
        {
            recordMove(plan, placement);
        }
        else
        {
            plan.refused(placement);
        }

        final boolean isDegraded = change.isDone() && 1 == change.w(); // The owner did not respond in time.
        isRefused |= isDegraded || !change.isDone();

        return !isDegraded && Change.Ending.FAILED != change.ending();
    }

    private void recordMove(final RebalancePlan plan, final RebalancePlan.MarketPlacement placement)
    {
        plan.moved(placement);
        movedCount++;
    }

    private void print(final String line)
    {
        final PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }

    private String text(final RebalancePlan plan)
    {
        final String counts = plan.counts().entrySet().stream()
            .map((node) -> node.getKey() + " " + node.getValue()).collect(Collectors.joining(", "));
        final List<String> stuck = plan.stuck();
        final String named = stuck.stream().limit(LISTED_MARKETS_MAX).collect(Collectors.joining(", ")) +
            (stuck.size() > LISTED_MARKETS_MAX ? " and " + (stuck.size() - LISTED_MARKETS_MAX) + " more" : "");

        return (plan.isBalanced() ? "balanced" : "NOT BALANCED") + (isDryRun ? " then" : "") + ": " + movedCount +
            " moved; markets owned: " + counts +
            (stuck.isEmpty() ? "" : "; refused, or not live at W=2: " + named + " (see 'belay status')");
    }

    private static String plannedJson(final String description)
    {
        final JsonLine line = new JsonLine();
        line.text("change", description);
        line.text("ending", "PLANNED");

        return line.take();
    }

    private String json(final RebalancePlan plan)
    {
        final JsonLine line = new JsonLine();
        line.flag("balanced", plan.isBalanced());
        line.number("moved", movedCount);
        line.beginObject("owned");
        plan.counts().forEach(line::number);
        line.endObject();
        line.texts("stuck", plan.stuck());

        return line.take();
    }
}
