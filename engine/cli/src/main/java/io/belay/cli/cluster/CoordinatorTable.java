package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.util.function.Function;

import io.belay.cli.common.Terminal;
import io.belay.cli.status.QuorumMargin;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.support.text.TextTable;

/** Prints the table of coordinators with their addresses and states. */
final class CoordinatorTable
{
    private static final int NAME_WIDTH = 12;
    private static final int ADDRESS_WIDTH = 28;
    private static final String BEHIND = "BEHIND: running, but not following the leader. The coordinator is catching up, or " +
        "the others are configured with a different address for it; restart it if this persists";
    private static final String RELEASED_BEHIND = "BEHIND: it runs, and does not follow the others. It still catches up, or " +
        "their files have another address for it; start it again when it stays so";

    private CoordinatorTable()
    {
    }

    static void print(final GroupMembers members, final CoordinatorAdminClient.CoordinatorQueryResult queryResult,
        final PrintWriter out)
    {
        print(members, queryResult, Terminal.NONE.columns(), out);
    }

    /**
     * Prints the table, followed by advice if there is no leader or a coordinator is not participating.
     *
     * @param width the number of columns within which the first word of the state must end; host names are shortened to fit.
     */
    static void print(
        final GroupMembers members, final CoordinatorAdminClient.CoordinatorQueryResult queryResult, final int width,
        final PrintWriter out)
    {
        final int nameWidth = TextTable.widthOf(members.all().stream().map(GroupMembers.Member::name), NAME_WIDTH);
        final int addressMax = Math.max(ADDRESS_WIDTH, width - nameWidth - "  BEHIND:".length());
        final Function<GroupMembers.Member, String> address = (member) ->
            ClusterText.abbreviateHost(addressOf(member), addressMax);
        final int addressWidth = TextTable.widthOf(members.all().stream().map(address), ADDRESS_WIDTH);
        printRows(members, queryResult, nameWidth, addressWidth, address, BEHIND, out);
        if (null == queryResult.leader())
        {
            out.println(isMajorityReachable(members, queryResult) ?
                "no leader: an election is in progress, so try again in a few seconds; if this lasts, look for a coordinator " +
                "that logs 'has an empty directory', and see runbooks/coordinators-down.md in the manual" :
                "no leader: there is no quorum until a majority of the coordinators is running");
        }
        if (null == queryResult.leader() && queryResult.reached().isEmpty())
        {
            out.println("coordinators with encrypted links respond only to a caller that has their secret (--secret-file)");
        }
        else if (null != queryResult.leader() && !members.all().stream().allMatch(queryResult::isParticipating))
        {
            out.println("the coordinators have a quorum" + QuorumMargin.describe(members.all().stream()
                .filter((member) -> !queryResult.isParticipating(member)).map(GroupMembers.Member::name).toList(),
                members.all().size()));
        }
    }

    /** Prints exactly what release 77afd287 printed: fixed column widths, its wording, and no further advice. */
    static void printAsReleased(final GroupMembers members, final CoordinatorAdminClient.CoordinatorQueryResult queryResult,
        final PrintWriter out)
    {
        printRows(members, queryResult, NAME_WIDTH, ADDRESS_WIDTH, CoordinatorTable::addressOf, RELEASED_BEHIND, out);
        if (null == queryResult.leader())
        {
            out.println(isMajorityReachable(members, queryResult) ?
                "no leader answers: they are about to choose one, so look again in some seconds" :
                "no leader answers: nothing is decided until more than half of the members are there");
        }
    }

    private static boolean isMajorityReachable(final GroupMembers members,
        final CoordinatorAdminClient.CoordinatorQueryResult queryResult)
    {
        return 2 * queryResult.reached().size() > members.all().size();
    }

    private static String addressOf(final GroupMembers.Member member)
    {
        return member.host() + ":" + member.port();
    }

    private static String state(
        final GroupMembers.Member member, final CoordinatorAdminClient.CoordinatorQueryResult queryResult,
        final String behindText)
    {
        return !queryResult.reached().contains(member.name()) ? "AWAY" : !queryResult.isParticipating(member) ? behindText :
            member.equals(queryResult.leader()) ? "LEADS" : "THERE";
    }

    private static void printRows(
        final GroupMembers members,
        final CoordinatorAdminClient.CoordinatorQueryResult queryResult,
        final int nameWidth,
        final int addressWidth,
        final Function<GroupMembers.Member, String> address,
        final String behindText,
        final PrintWriter out)
    {
        final TextTable<GroupMembers.Member> table = new TextTable<>(members.all(), 1);
        table.left("MEMBER", GroupMembers.Member::name).width(nameWidth);
        table.left("ADDRESS", address).width(addressWidth);
        table.left("STATE", (member) -> state(member, queryResult, behindText));
        table.lines().forEach(out::println);
    }
}
