package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.cli.common.CoordinatorQuery;
import io.belay.cli.common.UnreachableException;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code belay cluster} command. Its subcommands launch an embedded media driver, so none needs to be running. */
@Command(
    name = "cluster",
    header = "Shows the state of the cluster and queries its coordinators.",
    description = "'status' shows all nodes, coordinators and markets. The other subcommands query the coordinators: a Raft " +
        "cluster that decides which of a market's two nodes may run degraded (at W=1) when the other one fails.",
    subcommands = {ClusterStatusCommand.class, ClusterCommand.Members.class, ClusterCommand.Keepers.class,
        ClusterCommand.Files.class, ClusterRemoveCommand.class, ClusterCommand.Snapshot.class},
    mixinStandardHelpOptions = true)
public final class ClusterCommand implements Callable<Integer>
{
    private static final String EXIT_OK = "0:all coordinators are leading or following";
    private static final String EXIT_DEGRADED = "1:some coordinators are unreachable or behind, but the others have a quorum";
    private static final String EXIT_USAGE = "2:invalid command line or configuration";
    private static final String EXIT_NO_LEADER = "4:the coordinators have no leader";
    private static final String STATES = "STATE is LEADS (leader), THERE (follower), BEHIND (running, but not following";
    private static final String MORE_STATES = "the leader) or AWAY (unreachable).";

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        spec.commandLine().usage(spec.commandLine().getErr());

        return ExitCodes.USAGE;
    }

    /** Prints which coordinator supplied the data if there is no leader, because that coordinator's state may be stale. */
    static void printStaleStateWarning(final CoordinatorAdminClient.CoordinatorQueryResult queryResult, final PrintWriter out)
    {
        if (null == queryResult.leader())
        {
            out.println("local state of " + queryResult.source().name() + ", which may be stale because there is no leader");
        }
    }

    static int exitStatusOf(final List<GroupMembers.Member> required,
        final CoordinatorAdminClient.CoordinatorQueryResult queryResult)
    {
        return null == queryResult.leader() ? ExitCodes.UNREACHABLE :
            required.stream().allMatch(queryResult::isParticipating) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    /** The {@code belay cluster members} command, which lists the coordinators. */
    @Command(
        name = "members",
        description = "Lists the coordinators and their states.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {EXIT_OK, EXIT_DEGRADED, EXIT_USAGE, EXIT_NO_LEADER},
        footer = {"", STATES, MORE_STATES},
        mixinStandardHelpOptions = true)
    static class Members extends CoordinatorQuery
    {
        @Option(names = "--self", description = "For a readiness probe: exits with status 1 only if the coordinator named in " +
            "belay.coordination.member is unreachable or behind.")
        private boolean isSelfOnly;

        @Override
        protected int run(final PrintWriter out)
        {
            final List<GroupMembers.Member> required = isSelfOnly ? List.of(localMember()) : members().all();
            final CoordinatorAdminClient.CoordinatorQueryResult queryResult = queryStatus();
            print(queryResult, out);

            return exitStatusOf(required, queryResult);
        }

        void print(final CoordinatorAdminClient.CoordinatorQueryResult queryResult, final PrintWriter out)
        {
            CoordinatorTable.print(members(), queryResult, out);
        }
    }

    /** The {@code belay cluster keepers} command, which lists the coordinators and the placement of each market. */
    @Command(
        name = "keepers",
        description = "Lists the coordinators, and the owner and standby of each market as the coordinators have recorded " +
            "them, including nodes that are down.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {EXIT_OK, EXIT_DEGRADED, EXIT_USAGE, EXIT_NO_LEADER},
        footer = {"", STATES, MORE_STATES},
        mixinStandardHelpOptions = true)
    static final class Keepers extends Members
    {
        @Override
        void print(final CoordinatorAdminClient.CoordinatorQueryResult queryResult, final PrintWriter out)
        {
            super.print(queryResult, out);
            if (null != queryResult.state() && !queryResult.state().permits().isEmpty())
            {
                out.println();
                PlacementTable.print(queryResult.state().permits(), nodeNames(), out);
                printStaleStateWarning(queryResult, out);
            }
        }
    }

    /** The {@code belay cluster files} command, which lists the market snapshots that each node has reported. */
    @Command(
        name = "files",
        description = "Lists the market snapshots that each node has reported, including nodes that are down, and why a node " +
            "no longer has a snapshot.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:the snapshots were listed",
            "2:invalid command line or configuration",
            "4:the coordinators have no leader"},
        mixinStandardHelpOptions = true)
    static final class Files extends CoordinatorQuery
    {
        @Override
        protected int run(final PrintWriter out)
        {
            final CoordinatorAdminClient.CoordinatorQueryResult queryResult = queryStatus();
            if (null == queryResult.state())
            {
                throw new UnreachableException("no coordinator responds, so the snapshot files cannot be listed");
            }

            SnapshotFileTable.print(queryResult.state().files().all(), nodeNames(), out);
            printStaleStateWarning(queryResult, out);

            return null == queryResult.leader() ? ExitCodes.UNREACHABLE : ExitCodes.OK;
        }
    }

    /** The {@code belay cluster snapshot} command, which asks the coordinators to take a snapshot of their state. */
    @Command(
        name = "snapshot",
        description = "Asks each coordinator to take a snapshot of its state, from which it recovers at its next start. " +
            "Coordinators also do this automatically after every 16 MB of log.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:the snapshot is being written",
            "1:the caller is not an operator",
            "2:invalid command line or configuration",
            "4:the coordinators have no leader"},
        mixinStandardHelpOptions = true)
    static final class Snapshot extends CoordinatorQuery
    {
        @Override
        protected int run(final PrintWriter out)
        {
            if (!isPermitted(""))
            {
                return ExitCodes.NEGATIVE;
            }

            if (!query((inquiry) -> inquiry.snapshot(TIMEOUT_NS)))
            {
                throw new UnreachableException("no coordinator responds as the leader, so no snapshot was taken");
            }

            out.println("the coordinators are taking a snapshot");

            return ExitCodes.OK;
        }
    }
}
