package io.belay.cli.change;

import java.util.List;
import java.util.concurrent.Callable;

import io.belay.cli.common.ChangeOptions;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.status.ShownMarkets;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code belay promote}: makes a node the owner of one market, or of all markets that another node owns.
 */
@Command(
    name = "promote",
    header = "Makes a node the owner of a market, also when the old one is dead.",
    description = "Makes a node the owner of a market. An owner that answers hands the market over, and nothing is " +
        "lost. When it is silent, the node becomes the owner alone (W=1) if it holds the right to go on alone, and " +
        "counts the other disk again by itself once that has come back and caught up. Else it is refused, unless " +
        "--accept-loss is given.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 done, 1 refused or failed, 2 wrong command line, 4 no media driver or node",
        "  there, 70 a defect.",
        "",
        "The right to go on alone is written in the node's own journal. An old copy of",
        "its directory has it too, and lacks what was acknowledged since: never start a",
        "node on one, but on an empty directory, which is filled."
    },
    mixinStandardHelpOptions = true)
public final class PromoteCommand implements Callable<Integer>
{
    @ArgGroup(multiplicity = "1")
    private Which which;

    @Option(names = "--accept-loss",
        description = "Goes on although appends that were acknowledged elsewhere may be lost. All nodes are asked first " +
            "what they hold: that is shown, and it is refused when another node holds more. Written into the journal.")
    private boolean isLossAccepted;

    @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN)
    private boolean isDryRun;

    @Mixin
    private ChangeOptions options;

    @Spec
    private CommandSpec spec;

    /** Selects the markets: one by name, or all that have a given owner. */
    static final class Which
    {
        @Option(names = "--market", paramLabel = "NAME", description = "This market.")
        private String market;

        @Option(names = "--all-of", paramLabel = "OWNER", description = "All markets that OWNER owns now.")
        private String owner;
    }

    @Override
    public Integer call()
    {
        final long timeoutNs = options.timeoutNs();
        if (null == which.market)
        {
            options.checkNodeName("--all-of", which.owner);

            return isDryRun ?
                options.foretell((node) -> node.promoteAllOf(which.owner, isLossAccepted)) : promoteAll(timeoutNs);
        }

        options.checkMarketName(which.market);
        if (isDryRun)
        {
            return options.foretell((node) -> List.of(node.promote(which.market, isLossAccepted)));
        }

        return options.run("promote " + which.market,
            (operator) -> operator.promote(which.market, isLossAccepted, timeoutNs));
    }

    private int promoteAll(final long timeoutNs)
    {
        try (BelayClient client = options.connect())
        {
            final Change change = client.operator().promoteAllOf(which.owner, isLossAccepted, timeoutNs);
            options.tell("promote all of " + which.owner, change);
            final List<NodeStatus.Market> markets = ShownMarkets.of(options.aeronDirectory(), client.nodeName());
            if (!change.isDone() && markets.stream().noneMatch((market) -> which.owner.equals(market.owner())))
            {
                spec.commandLine().getErr().println("belay: " + which.owner + " owns no market that node " +
                    client.nodeName() + " keeps" + ChangeOptions.rightNames(
                    client.nodeName(), markets, NodeStatus.Market::owner));
            }

            return change.isDone() ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
    }
}
