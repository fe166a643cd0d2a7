package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.util.function.Function;

import io.belay.cli.common.Terminal;
import io.belay.cli.status.SpareCoordinators;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorInquiry;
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

    static void print(final GroupMembers members, final CoordinatorInquiry.Findings findings, final PrintWriter out)
    {
        print(members, findings, Terminal.NONE.columns(), out);
    }

    /**
     * Prints the table, followed by advice if there is no leader or a coordinator is not participating.
     *
     * @param width the number of columns within which the first word of the state must end; host names are shortened to fit.
     */
    static void print(
        final GroupMembers members, final CoordinatorInquiry.Findings findings, final int width, final PrintWriter out)
    {
        final int nameWidth = TextTable.widthOf(members.all().stream().map(GroupMembers.Member::name), NAME_WIDTH);
        final int addressMax = Math.max(ADDRESS_WIDTH, width - nameWidth - "  BEHIND:".length());
        final Function<GroupMembers.Member, String> address = (member) -> ClusterText.cutHost(addressOf(member), addressMax);
        final int addressWidth = TextTable.widthOf(members.all().stream().map(address), ADDRESS_WIDTH);
        printRows(members, findings, nameWidth, addressWidth, address, BEHIND, out);
        if (null == findings.leader())
        {
            out.println(isMajorityReachable(members, findings) ?
                "no leader: an election is in progress, so try again in a few seconds" :
                "no leader: there is no quorum until a majority of the coordinators is running");
        }
        if (null == findings.leader() && findings.reached().isEmpty())
        {
            out.println("coordinators with encrypted links respond only to a caller that has their secret (--secret-file)");
        }
        else if (null != findings.leader() && !members.all().stream().allMatch(findings::takesPart))
        {
            out.println("the coordinators have a quorum" + SpareCoordinators.afterLossOf(members.all().stream()
                .filter((member) -> !findings.takesPart(member)).map(GroupMembers.Member::name).toList(),
                members.all().size()));
        }
    }

    /** Prints exactly what release 77afd287 printed: fixed column widths, its wording, and no further advice. */
    static void printAsReleased(final GroupMembers members, final CoordinatorInquiry.Findings findings, final PrintWriter out)
    {
        printRows(members, findings, NAME_WIDTH, ADDRESS_WIDTH, CoordinatorTable::addressOf, RELEASED_BEHIND, out);
        if (null == findings.leader())
        {
            out.println(isMajorityReachable(members, findings) ?
                "no leader answers: they are about to choose one, so look again in some seconds" :
                "no leader answers: nothing is decided until more than half of the members are there");
        }
    }

    private static boolean isMajorityReachable(final GroupMembers members, final CoordinatorInquiry.Findings findings)
    {
        return 2 * findings.reached().size() > members.all().size();
    }

    private static String addressOf(final GroupMembers.Member member)
    {
        return member.host() + ":" + member.port();
    }

    private static String state(
        final GroupMembers.Member member, final CoordinatorInquiry.Findings findings, final String behindText)
    {
        return !findings.reached().contains(member.name()) ? "AWAY" : !findings.takesPart(member) ? behindText :
            member.equals(findings.leader()) ? "LEADS" : "THERE";
    }

    private static void printRows(
        final GroupMembers members,
        final CoordinatorInquiry.Findings findings,
        final int nameWidth,
        final int addressWidth,
        final Function<GroupMembers.Member, String> address,
        final String behindText,
        final PrintWriter out)
    {
        final TextTable<GroupMembers.Member> table = new TextTable<>(members.all(), 1);
        table.left("MEMBER", GroupMembers.Member::name).width(nameWidth);
        table.left("ADDRESS", address).width(addressWidth);
        table.left("STATE", (member) -> state(member, findings, behindText));
        table.lines().forEach(out::println);
    }
}
