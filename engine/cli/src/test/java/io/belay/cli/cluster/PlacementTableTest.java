package io.belay.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.TreeMap;

import io.belay.coordination.DegradedPermit;
import io.belay.coordination.RaftPosition;
import io.belay.coordination.ReportedReplicaSet;
import io.belay.coordination.ReportedReplicaSet.ReportedReplica;
import org.junit.jupiter.api.Test;

class PlacementTableTest
{
    private static final long ALPHAS = 101;
    private static final long BETAS = 102;
    private static final long SINCE_MS = 1_766_426_400_999L;

    private final Map<String, DegradedPermit> permits = new TreeMap<>();

    private void add(final String market, final long aloneJournalId, final int aloneNodeId, final ReportedReplica standby)
    {
        permits.put(market, new DegradedPermit(market, 1, aloneJournalId, aloneNodeId,
            new ReportedReplicaSet(1, new ReportedReplica(ALPHAS, 1, true), standby), new RaftPosition(0, 0), SINCE_MS));
    }

    @Test
    void shouldShowDegradedNode()
    {
        final ReportedReplica beta = new ReportedReplica(BETAS, 2, true);
        add("ADA", 0, 0, beta);
        add("BTC", BETAS, 2, beta);
        add("DOT", 0, 0, new ReportedReplica(BETAS, 2, false));
        add("ETH", ALPHAS, 1, beta);
        add("SOL", ALPHAS, 1, new ReportedReplica(0, 3, false));
        add("XRP", ALPHAS, 1, new ReportedReplica(0, 0, false));
        final StringWriter out = new StringWriter();
        PlacementTable.print(permits, Map.of(1, "alpha", 2, "beta"), new PrintWriter(out));

        assertEquals("""
            MARKET               SINCE                OWNER        STANDBY
            ADA                  2025-12-22T18:00:00Z alpha        beta
            BTC                  2025-12-22T18:00:00Z beta         none: alpha is away
            DOT                  2025-12-22T18:00:00Z alpha        beta; alpha may not run at W=1, \
            because beta has not yet reported the market
            ETH                  2025-12-22T18:00:00Z alpha        none: beta is away
            SOL                  2025-12-22T18:00:00Z alpha        none: id 3 is away
            XRP                  2025-12-22T18:00:00Z alpha        none
            """, out.toString());
    }

    @Test
    void shouldKeepItsColumnsWithLongNames()
    {
        add("ADA", 0, 0, new ReportedReplica(BETAS, 2, true));
        add("XETR.DE000BASF111.CONTINUOUS", BETAS, 2, new ReportedReplica(BETAS, 2, true));
        final StringWriter out = new StringWriter();
        PlacementTable.print(permits, Map.of(1, "frankfurt-primary", 2, "beta"), new PrintWriter(out));

        assertEquals("""
            MARKET                       SINCE                OWNER             STANDBY
            ADA                          2025-12-22T18:00:00Z frankfurt-primary beta
            XETR.DE000BASF111.CONTINUOUS 2025-12-22T18:00:00Z beta              none: frankfurt-primary is away
            """, out.toString());
    }
}
