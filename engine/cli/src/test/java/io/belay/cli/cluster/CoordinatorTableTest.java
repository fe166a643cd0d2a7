package io.belay.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;

import io.belay.cli.common.Terminal;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.support.text.Paragraph;
import org.junit.jupiter.api.Test;

class CoordinatorTableTest
{
    private static final GroupMembers MEMBERS = GroupMembers.parse(
        "c1@coordinator-0.coordinator.trading-production-frankfurt.svc.cluster.local:20130,c2@10.0.0.2:20130,c3@10.0.0.3:20130");

    private static List<String> rows(final int width)
    {
        final StringWriter out = new StringWriter();
        CoordinatorTable.print(
            MEMBERS, new CoordinatorAdminClient.CoordinatorQueryResult(Set.of("c2"), null, null, null, null), width,
            new PrintWriter(out));

        return out.toString().lines().limit(3).toList();
    }

    @Test
    void shouldWidenItsColumnForALongHostName()
    {
        assertEquals(List.of(
            "MEMBER       ADDRESS                                                                        STATE",
            "c1           coordinator-0.coordinator.trading-production-frankfurt.svc.cluster.local:20130 AWAY",
            "c2           10.0.0.2:20130                                                                 THERE"),
            rows(Terminal.NONE.columns()));
    }

    @Test
    void shouldShortenAHostNameOnlyWhereTheWidthIsLimited()
    {
        assertEquals(List.of(
            "MEMBER       ADDRESS                                                     STATE",
            "c1           coordinator-0.coordinator.trading-production-frankfu~:20130 AWAY",
            "c2           10.0.0.2:20130                                              THERE"),
            rows(Paragraph.COLUMNS));
    }
}
