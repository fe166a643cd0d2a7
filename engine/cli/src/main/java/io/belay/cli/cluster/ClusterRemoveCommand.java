package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.util.Map;

import io.belay.cli.common.CoordinatorQuery;
import io.belay.cli.common.UnreachableException;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TerminalText;
import io.belay.wire.Epoch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code belay cluster remove} command, which removes a decommissioned node from the coordinators' state. */
@Command(
    name = "remove",
    description = "Removes a decommissioned node from the coordinators' state, so that its snapshots are no longer listed.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the node was removed, or was not known",
        "1:the node is still a replica of a market, or the caller is not an operator",
        "2:invalid command line or configuration",
        "4:the coordinators have no leader"},
    mixinStandardHelpOptions = true)
final class ClusterRemoveCommand extends CoordinatorQuery
{
    @Parameters(paramLabel = "NODE", description = "Name or id of the node.")
    private String node;

    @Override
    protected int run(final PrintWriter out)
    {
        final int nodeId = resolveNodeId();
        final String name = nodeNames().getOrDefault(nodeId, node);
        if (!isPermitted(name))
        {
            return ExitCodes.NEGATIVE;
        }

        final CoordinatorAdminClient.Removal removal = query((inquiry) -> inquiry.remove(nodeId, TIMEOUT_NS));
        if (null == removal)
        {
            throw new UnreachableException("no coordinator responds as the leader, so nothing was removed");
        }

        if (removal.markets().isEmpty())
        {
            out.println(removal.isKnown() ?
                "the coordinators have removed " + name + "; it will reappear if it reports a snapshot again" :
                "the coordinators have no record of " + name);

            return ExitCodes.OK;
        }

        out.println(name + " was not removed, because it is still a replica of " +
            TerminalText.of(String.join(", ", removal.markets())) +
            ": first move the markets that it owns with 'belay handover', then replace it with " +
            "'belay assign --all-of " + name + " --standby NODE'");

        return ExitCodes.NEGATIVE;
    }

    private int resolveNodeId()
    {
        final Map<Integer, String> names = nodeNames();
        for (final Map.Entry<Integer, String> entry : names.entrySet())
        {
            if (node.equals(entry.getValue()))
            {
                return entry.getKey();
            }
        }

        if (node.matches("[1-9][0-9]{0,4}") && Integer.parseInt(node) <= Epoch.NODE_ID_MAX)
        {
            return Integer.parseInt(node);
        }

        if (members().all().stream().anyMatch((member) -> member.name().equals(node)))
        {
            throw usageError("'" + node + "' is a coordinator, and the number of coordinators is fixed: to replace it, start a " +
                "new one with the same name and an empty directory");
        }

        throw usageError("no node '" + node + "' is configured here" +
            (names.isEmpty() ? ": specify its id, or a --config file that defines it" :
                "; the nodes are " + String.join(", ", names.values())));
    }
}
