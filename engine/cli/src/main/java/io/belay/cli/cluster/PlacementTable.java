package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

import io.belay.coordination.DegradedPermit;
import io.belay.coordination.ReportedReplicaSet;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;

/** Prints the owner and standby of each market, as recorded by the coordinators. */
final class PlacementTable
{
    private static final int MARKET_WIDTH = 20;
    private static final int SINCE_WIDTH = 20;
    private static final int OWNER_WIDTH = 12;
    private static final String MISSING_REPORT = "; %s may not run at W=1, because %s has not yet reported the market";
    private static final String RELEASED_MISSING_REPORT =
        "; %s may not go on alone, for %s has not told the coordinators of the market yet";

    private PlacementTable()
    {
    }

    static void print(final Map<String, DegradedPermit> permits, final Map<Integer, String> nodeNames, final PrintWriter out)
    {
        print(permits, nodeNames, TextTable.widthOf(permits.keySet().stream(), MARKET_WIDTH),
            TextTable.widthOf(nodeNames.values().stream(), OWNER_WIDTH), MISSING_REPORT, out);
    }

    /** Prints exactly what release 77afd287 printed: fixed column widths, and its wording. */
    static void printAsReleased(final Map<String, DegradedPermit> permits, final Map<Integer, String> nodeNames,
        final PrintWriter out)
    {
        print(permits, nodeNames, MARKET_WIDTH, OWNER_WIDTH, RELEASED_MISSING_REPORT, out);
    }

    private static void print(
        final Map<String, DegradedPermit> permits,
        final Map<Integer, String> nodeNames,
        final int marketWidth,
        final int ownerWidth,
        final String noteFormat,
        final PrintWriter out)
    {
        final TextTable<Map.Entry<String, DegradedPermit>> table = new TextTable<>(List.copyOf(permits.entrySet()), 1);
        table.left("MARKET", (row) -> TerminalText.of(row.getKey())).width(marketWidth);
        table.left("SINCE", (row) -> since(row.getValue())).width(SINCE_WIDTH);
        table.left("OWNER", (row) -> name(ownerId(row.getValue()), nodeNames)).width(ownerWidth);
        table.left("STANDBY", (row) -> standby(row.getValue(), nodeNames, noteFormat));
        table.lines().forEach(out::println);
    }

    private static String since(final DegradedPermit permit)
    {
        return Instant.ofEpochMilli(permit.sinceMs()).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static int ownerId(final DegradedPermit permit)
    {
        return permit.isHeld() ? permit.nodeId() : permit.replicaSet().owner().nodeId();
    }

    private static String standby(final DegradedPermit permit, final Map<Integer, String> nodeNames, final String noteFormat)
    {
        final ReportedReplicaSet replicaSet = permit.replicaSet();
        final int otherId = ownerId(permit) == replicaSet.owner().nodeId() ? replicaSet.standby().nodeId() : replicaSet.owner()
            .nodeId();
        final String other = name(otherId, nodeNames);

        return 0 == otherId ? other : permit.isHeld() ? "none: " + other + " is away" :
            other + missingReportNote(replicaSet, nodeNames, noteFormat);
    }

    /**
     * Returns a note if one of the two nodes has not reported the market to the coordinators, or else an empty string. That is
     * the case briefly after the first start, and when one node is configured with different coordinators.
     */
    private static String missingReportNote(final ReportedReplicaSet replicaSet, final Map<Integer, String> nodeNames,
        final String noteFormat)
    {
        final boolean isOwnerReportMissing = !replicaSet.owner().hasReported();
        final ReportedReplicaSet.ReportedReplica unreported = isOwnerReportMissing ? replicaSet.owner() : replicaSet.standby();
        final ReportedReplicaSet.ReportedReplica other = isOwnerReportMissing ? replicaSet.standby() : replicaSet.owner();

        return unreported.hasReported() ? "" :
            noteFormat.formatted(name(other.nodeId(), nodeNames), name(unreported.nodeId(), nodeNames));
    }

    private static String name(final int nodeId, final Map<Integer, String> nodeNames)
    {
        return 0 == nodeId ? "none" : nodeNames.getOrDefault(nodeId, "id " + nodeId);
    }
}
