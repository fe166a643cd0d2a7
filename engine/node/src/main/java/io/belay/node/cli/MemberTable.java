package io.belay.node.cli;

import java.io.PrintWriter;

import io.belay.coordination.cluster.GroupInquiry;
import io.belay.coordination.cluster.GroupMembers;

/** Shows the coordinators: who leads, and who is away. */
final class MemberTable
{
    private MemberTable()
    {
    }

    static void print(final GroupMembers members, final GroupInquiry.Findings findings, final PrintWriter out)
    {
        out.printf("%-12s %-28s %s%n", "MEMBER", "ADDRESS", "STATE");
        for (final GroupMembers.Member member : members.all())
        {
            out.printf("%-12s %-28s %s%n", member.name(), member.host() + ":" + member.port(),
                !findings.reached().contains(member.name()) ? "AWAY" : !findings.takesPart(member) ? "BEHIND: it runs, " +
                    "and does not follow the others. It still catches up, or their files have another address for it; " +
                    "start it again when it stays so" :
                member.equals(findings.leader()) ? "LEADS" : "THERE");
        }

        if (null == findings.leader())
        {
            out.println(2 * findings.reached().size() > members.all().size() ?
                "no leader answers: they are about to choose one, so look again in some seconds" :
                "no leader answers: nothing is decided until more than half of the members are there");
            if (findings.reached().isEmpty())
            {
                out.println("coordinators that seal their links answer only who has their secret (--secret-file)");
            }
        }
        else if (!members.all().stream().allMatch(findings::takesPart))
        {
            out.println("the others decide" + SpareCoordinators.afterLossOf(members.all().stream()
                .filter((member) -> !findings.takesPart(member)).map(GroupMembers.Member::name).toList(),
                members.all().size()));
        }
    }
}
