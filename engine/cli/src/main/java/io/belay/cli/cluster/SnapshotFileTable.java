package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.cli.status.StatusText;
import io.belay.coordination.KnownFile;
import io.belay.coordination.NodeFiles;
import io.belay.journal.Sha256;
import io.belay.sbe.group.FileFate;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;

/** Prints the table of market snapshots, with the nodes that have each snapshot and those that have deleted or lost it. */
final class SnapshotFileTable
{
    /** The number of hexadecimal digits of a digest to print, which is enough to tell files apart. */
    private static final int DIGEST_DIGITS = 16;

    /** Identifies a snapshot by its market, txid and content, regardless of which node stores it. */
    private record File(String market, long txid, Sha256 sha256, long bytesLength)
    {
        static final Comparator<File> ORDER = Comparator.comparing(File::market)
            .thenComparing(File::txid, Comparator.reverseOrder())
            .thenComparing((file) -> file.sha256().hex());
    }

    private SnapshotFileTable()
    {
    }

    static void print(final Collection<NodeFiles> reports, final Map<Integer, String> nodeNames, final PrintWriter out)
    {
        final Map<File, List<String>> holdersByFile = new TreeMap<>(File.ORDER);
        final Map<File, List<String>> formerHoldersByFile = new TreeMap<>(File.ORDER);
        for (final NodeFiles node : reports)
        {
            final String name = nodeNames.getOrDefault(node.nodeId(), "id " + node.nodeId());
            for (final KnownFile known : node.files())
            {
                final File file = new File(node.marketName(), known.txid(), known.sha256(), known.bytesLength());
                final boolean isPresent = FileFate.HELD == known.fate();
                holdersByFile.computeIfAbsent(file, (key) -> new ArrayList<>()).addAll(isPresent ? List.of(name) : List.of());
                formerHoldersByFile.computeIfAbsent(file, (key) -> new ArrayList<>()).addAll(
                    isPresent ? List.of() : List.of(name + " (" + removalReason(known.fate()) + ")"));
            }
        }

        if (holdersByFile.isEmpty())
        {
            out.println("no node has reported a snapshot: use 'belay snapshot' to store one");

            return;
        }

        final TextTable<File> table = new TextTable<>(List.copyOf(holdersByFile.keySet()), 1);
        table.left("SNAPSHOT OF", (file) -> TerminalText.of(file.market())).atLeast(20);
        table.right("TXID", (file) -> StatusText.number(file.txid())).width(14);
        table.right("BYTES", (file) -> StatusText.number(file.bytesLength())).width(14);
        table.left("SHA-256", (file) -> file.sha256().hex().substring(0, DIGEST_DIGITS)).gap(2);
        table.left("HELD BY", (file) -> holdersByFile.get(file).isEmpty() ? "nobody" : String.join(", ", holdersByFile.get(file)))
            .atLeast(16).gap(2);
        table.left("GONE FROM", (file) -> String.join(", ", formerHoldersByFile.get(file)));
        table.lines().forEach(out::println);
        out.println("based on each node's last report: a node that is down may have lost its disk since");
    }

    private static String removalReason(final FileFate fate)
    {
        return switch (fate)
        {
            case REPLACED -> "replaced by newer snapshots";
            case GIVEN_UP -> "belongs to a discarded part of the log";
            default -> "missing when the node started";
        };
    }
}
