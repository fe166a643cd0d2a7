package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.util.Map;

import io.belay.cli.common.CoordinatorQuery;
import io.belay.cli.common.UnreachableException;
import io.belay.coordination.server.CoordinatorInquiry;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TerminalText;
import io.belay.wire.Epoch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code belay cluster remove} command, which removes a decommissioned node from the coordinators' state. */
@Command(
    name = "remove",
    description = "Has the coordinators forget a node that is gone for good, so that its snapshots are listed no more.",
    footer = {"Exit codes: 0 done, 1 the node keeps markets still, 2 wrong command line",
        "or configuration, 4 nobody decides now."},
    mixinStandardHelpOptions = true)
final class ClusterRemoveCommand extends CoordinatorQuery
{
    @Parameters(paramLabel = "NODE", description = "Its name, or its id.")
    private String node;

    @Override
    protected int run(final PrintWriter out)
    {
        final int nodeId = id();
        final String name = nodeNames().getOrDefault(nodeId, node);
        final CoordinatorInquiry.Removal removal = ask((inquiry) -> inquiry.remove(nodeId, TIMEOUT_NS));
        if (null == removal)
        {
            throw new UnreachableException("no leader of the group answers, so nothing was removed");
        }

        if (removal.markets().isEmpty())
        {
            out.println(removal.isKnown() ?
                "the coordinators have forgotten " + name + ", until it tells them of a snapshot again" :
                "the coordinators know nothing of " + name);

            return ExitCodes.OK;
        }

        out.println(name + " keeps " + TerminalText.of(String.join(", ", removal.markets())) + ", so nothing was done: first " +
            "have another node take its place with 'belay assign --all-of " + name + " --standby NODE'; what it owns, 'belay " +
            "handover' moves before");

        return ExitCodes.NEGATIVE;
    }

    private int id()
    {
        final Map<Integer, String> names = nodeNames();
        for (final Map.Entry<Integer, String> known : names.entrySet())
        {
            if (node.equals(known.getValue()))
            {
                return known.getKey();
            }
        }

        if (node.matches("[1-9][0-9]{0,4}") && Integer.parseInt(node) <= Epoch.NODE_ID_MAX)
        {
            return Integer.parseInt(node);
        }

        if (members().all().stream().anyMatch((member) -> member.name().equals(node)))
        {
            throw usageError("'" + node + "' is a coordinator, and how many there are is fixed: start another one under its " +
                "name, with an empty directory");
        }

        throw usageError("no node '" + node + "' is configured here" +
            (names.isEmpty() ? ": give its id, or a --config that names it" : ", only " + String.join(", ", names.values())));
    }
}
