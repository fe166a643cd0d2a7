package io.belay.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.belay.coordination.KnownFile;
import io.belay.coordination.NodeFiles;
import io.belay.coordination.RaftPosition;
import io.belay.journal.Sha256;
import io.belay.sbe.group.FileFate;
import io.belay.sbe.group.FileKind;
import org.junit.jupiter.api.Test;

class SnapshotFileTableTest
{
    @Test
    void shouldShowWhichNodesHaveOrLostEachSnapshot()
    {
        final StringWriter out = new StringWriter();

        SnapshotFileTable.print(
            List.of(
                files("XETR.DE000BASF111.CONTINUOUS", 1, snapshot(1_000, FileFate.HELD), snapshot(7, FileFate.REPLACED)),
                files("XETR.DE000BASF111.CONTINUOUS", 2, snapshot(1_000, FileFate.HELD)),
                files("ADA", 3, snapshot(Long.MAX_VALUE, FileFate.HELD))),
            Map.of(1, "frankfurt-primary", 2, "beta"),
            new PrintWriter(out));

        assertEquals("""
            SNAPSHOT OF                            TXID          BYTES  SHA-256           HELD BY                 GONE FROM
            ADA                          9,223,372,036,854,775,807          4,096  abababababababab  id 3                   \s
            XETR.DE000BASF111.CONTINUOUS          1,000          4,096  abababababababab  frankfurt-primary, beta\s
            XETR.DE000BASF111.CONTINUOUS              7          4,096  abababababababab  nobody                  \
            frankfurt-primary (replaced by newer snapshots)
            based on each node's last report: a node that is down may have lost its disk since
            """, out.toString());
    }

    private static NodeFiles files(final String market, final int nodeId, final KnownFile... files)
    {
        return new NodeFiles(market, nodeId, new RaftPosition(0, 0), List.of(files));
    }

    private static KnownFile snapshot(final long txid, final FileFate fate)
    {
        return new KnownFile(FileKind.SNAPSHOT, txid, 4096, Sha256.of(HexFormat.of().parseHex("ab".repeat(32))), fate);
    }
}
