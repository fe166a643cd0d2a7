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
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code belay assign}: replaces or removes a market's standby.
 */
@Command(
    name = "assign",
    header = "Gives a market another standby, or none.",
    description = "Gives a market another standby, or none. It is told to the owner. The old standby must accept " +
        "that it is none any more, since it may hold the right to go on alone; until the new one holds all, the " +
        "market goes on with W=1. Ends within 20 s: a new standby that has not caught up by then is counted by " +
        "itself once it has.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 done, 1 refused or failed, 2 wrong command line, 4 no media driver or node",
        "  there, 6 the node owns no such market, 70 a defect."
    },
    mixinStandardHelpOptions = true)
public final class AssignCommand implements Callable<Integer>
{
    @ArgGroup(multiplicity = "1")
    private Which which;

    @Option(names = "--standby", required = true, paramLabel = "NODE",
        description = "The new standby, or 'none'.")
    private String standby;

    @Option(names = "--accept-loss",
        description = "The new standby drops what only it holds, though that may have been acknowledged: an owner that " +
            "went on while another node was promoted by force. What is lost is named, and stays in its journal as " +
            "superseded. With --old-disk-is-wiped: the owner goes on though the coordinators say that others may hold more.")
    private boolean isLossAccepted;

    @Option(names = "--old-disk-is-wiped",
        description = "Vouches that the disk of the old standby, which cannot be asked, is wiped before it is used " +
            "again. Written into the journal.")
    private boolean isVouched;

    @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN)
    private boolean isDryRun;

    @Mixin
    private ChangeOptions options;

    @Spec
    private CommandSpec spec;

    /** Selects the markets: one by name, or all that have a given standby. */
    static final class Which
    {
        @Option(names = "--market", paramLabel = "NAME", description = "This market.")
        private String market;

        @Option(names = "--all-of", paramLabel = "STANDBY",
            description = "All markets of the node that STANDBY stands by for, one after the other: for a machine that goes.")
        private String standby;
    }

    @Override
    public Integer call()
    {
        final long timeoutNs = options.timeoutNs();
        if (standby.isEmpty())
        {
            throw new ParameterException(
                spec.commandLine(), "--standby is empty; say 'none' when the market shall have no standby");
        }

        options.checkNodeName("--standby", standby);
        if (null == which.market)
        {
            options.checkNodeName("--all-of", which.standby);
        }
        else
        {
            options.checkMarketName(which.market);
        }

        try (BelayClient client = options.connect())
        {
            final List<NodeStatus.Market> shown = null != which.market && !isDryRun ? List.of() :
                ShownMarkets.settled(options.aeronDirectory(), client.nodeName());
            final List<String> markets = null == which.market ? marketsOfStandby(shown) : List.of(which.market);
            if (markets.isEmpty())
            {
                spec.commandLine().getErr().println("belay: node " + client.nodeName() + " owns no market that " +
                    which.standby + " stands by for" + ChangeOptions.rightNames(
                        client.nodeName(), shown, (market) -> market.isOwner() ? market.standby() : "") +
                    ". What " + which.standby + " owns itself, 'belay handover' or 'belay promote' moves first");

                return ExitCodes.PRECONDITION;
            }

            if (isDryRun)
            {
                return options.foretell(client.nodeName(), shown, (node) ->
                    markets.stream().map((market) -> node.assign(market, standby, isLossAccepted, isVouched)).toList());
            }

            boolean isDone = true;
            for (final String market : markets)
            {
                isDone &= assign(client, market, timeoutNs);
            }

            return isDone ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
    }

    private List<String> marketsOfStandby(final List<NodeStatus.Market> shown)
    {
        return shown.stream()
            .filter((market) -> market.isOwner() && which.standby.equals(market.standby()))
            .map(NodeStatus.Market::name)
            .toList();
    }

    private boolean assign(final BelayClient client, final String market, final long timeoutNs)
    {
        final Change change = client.operator()
            .assign(market, "none".equals(standby) ? "" : standby, isLossAccepted, isVouched, timeoutNs);
        options.tell("assign standby " + standby + " to " + market, change);

        return change.isDone();
    }
}
