package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.cli.common.CoordinatorQuery;
import io.belay.cli.common.UnreachableException;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorInquiry;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code belay cluster} command. Its subcommands launch an embedded media driver, so none needs to be running. */
@Command(
    name = "cluster",
    header = "Shows the whole cluster, and asks its coordinators.",
    description = "'status' shows all nodes, coordinators and markets. The others ask the coordinators, which decide which of " +
        "a market's two nodes goes on alone.",
    subcommands = {ClusterStatusCommand.class, ClusterCommand.Members.class, ClusterCommand.Keepers.class,
        ClusterCommand.Files.class, ClusterRemoveCommand.class, ClusterCommand.Snapshot.class},
    mixinStandardHelpOptions = true)
public final class ClusterCommand implements Callable<Integer>
{
    private static final String EXIT_CODES = "Exit codes: 0 all members are there, 1 some are away and the others";
    private static final String MORE_EXIT_CODES = "decide, 2 wrong command line or configuration, 4 nobody decides now.";

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        spec.commandLine().usage(spec.commandLine().getErr());

        return ExitCodes.USAGE;
    }

    /** Prints which coordinator supplied the data if there is no leader, because that coordinator's state may be stale. */
    static void printSource(final CoordinatorInquiry.Findings findings, final PrintWriter out)
    {
        if (null == findings.leader())
        {
            out.println("as " + findings.source().name() + " knows it by itself, for nobody decides now");
        }
    }

    static int exitCodeOf(final List<GroupMembers.Member> required, final CoordinatorInquiry.Findings findings)
    {
        return null == findings.leader() ? ExitCodes.UNREACHABLE :
            required.stream().allMatch(findings::takesPart) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    /** The {@code belay cluster members} command, which lists the coordinators. */
    @Command(
        name = "members",
        description = "Shows the members: who leads, and who is away.",
        footer = {EXIT_CODES, MORE_EXIT_CODES},
        mixinStandardHelpOptions = true)
    static class Members extends CoordinatorQuery
    {
        @Option(names = "--self", description = "For a readiness probe: exit status 1 only if the coordinator in " +
            "belay.coordination.member takes no part.")
        private boolean isSelfOnly;

        @Override
        protected int run(final PrintWriter out)
        {
            final List<GroupMembers.Member> required = isSelfOnly ? List.of(localMember()) : members().all();
            final CoordinatorInquiry.Findings findings = look();
            print(findings, out);

            return exitCodeOf(required, findings);
        }

        void print(final CoordinatorInquiry.Findings findings, final PrintWriter out)
        {
            CoordinatorTable.print(members(), findings, out);
        }
    }

    /** The {@code belay cluster keepers} command, which lists the coordinators and the placement of each market. */
    @Command(
        name = "keepers",
        description = "Shows the members, and which nodes keep the markets as these know it, also nodes that are away.",
        footer = {EXIT_CODES, MORE_EXIT_CODES},
        mixinStandardHelpOptions = true)
    static final class Keepers extends Members
    {
        @Override
        void print(final CoordinatorInquiry.Findings findings, final PrintWriter out)
        {
            super.print(findings, out);
            if (null != findings.state() && !findings.state().rights().isEmpty())
            {
                out.println();
                KeeperTable.print(findings.state().rights(), nodeNames(), out);
                printSource(findings, out);
            }
        }
    }

    /** The {@code belay cluster files} command, which lists the market snapshots that each node has reported. */
    @Command(
        name = "files",
        description = "Shows which nodes hold which snapshots of their markets, and why others are gone, also of nodes that " +
            "are away.",
        footer = {"Exit codes: 0 shown, 2 wrong command line or configuration,", "4 nobody decides now."},
        mixinStandardHelpOptions = true)
    static final class Files extends CoordinatorQuery
    {
        @Override
        protected int run(final PrintWriter out)
        {
            final CoordinatorInquiry.Findings findings = look();
            if (null == findings.state())
            {
                throw new UnreachableException("no coordinator answers, so nobody knows of files now");
            }

            FileTable.print(findings.state().files().all(), nodeNames(), out);
            printSource(findings, out);

            return null == findings.leader() ? ExitCodes.UNREACHABLE : ExitCodes.OK;
        }
    }

    /** The {@code belay cluster snapshot} command, which asks the coordinators to take a snapshot of their state. */
    @Command(
        name = "snapshot",
        description = "Has each member write down what was decided, so that it starts from there next time. They do so by " +
            "themselves after each 16 MB of log.",
        footer = {"Exit codes: 0 it is being written, 2 wrong command line or configuration,", "4 no leader answers."},
        mixinStandardHelpOptions = true)
    static final class Snapshot extends CoordinatorQuery
    {
        @Override
        protected int run(final PrintWriter out)
        {
            if (!ask((inquiry) -> inquiry.snapshot(TIMEOUT_NS)))
            {
                throw new UnreachableException("no leader of the group answers, so no snapshot is written");
            }

            out.println("the group writes a snapshot");

            return ExitCodes.OK;
        }
    }
}
