package io.belay.cli.readers;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.journal.output.Format;
import io.belay.cli.status.StatusJson;
import io.belay.cli.status.StatusText;
import io.belay.cli.watch.ReaderView;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.Line;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code belay readers list}: lists the readers of this machine's nodes. */
@Command(
    name = "list",
    header = "Lists the readers of this machine's nodes.",
    description = {
        "Lists the readers of all nodes that use this machine's media driver, including remote readers of 'belay serve' and " +
            "named readers that have stopped.",
        "",
        "LAG is the number of committed frames that the reader has not read yet, and TIME is an upper bound on how long they " +
            "have been waiting. KEPT is the size in bytes of the journal files that are retained for the reader. A '?' means " +
            "that the lag is unknown because the reader's node publishes no status."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the readers were listed",
        "2:invalid command line",
        "4:the media driver does not exist"},
    mixinStandardHelpOptions = true)
final class ReadersListCommand implements Callable<Integer>
{
    private static final int NAME_COLUMNS = 26;
    private static final int NODE_COLUMNS = 16;
    private static final String ELLIPSIS = "...";

    @Option(names = "--places",
        description = "Also print each reader's position in each market. JSON output always includes the positions.")
    private boolean showsPositions;

    @Option(names = "--format", defaultValue = "text",
        description = "Output format: text, or json for one line per reader (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private ReadersCommand.DriverOption driverOption;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final PrintWriter out = spec.commandLine().getOut();
        final List<ReaderView> readers = ReaderView.in(driverOption.directory());
        if (Format.JSON == format)
        {
            readers.forEach((reader) -> out.println(json(reader)));
        }
        else if (readers.isEmpty())
        {
            out.println("no readers");
        }
        else
        {
            printReaders(readers, out);
            printPositions(showsPositions ? readers : List.of(), out);
        }

        out.flush();

        return ExitCodes.OK;
    }

    private static void printReaders(final List<ReaderView> readers, final PrintWriter out)
    {
        final TextTable<ReaderView> table = new TextTable<>(readers);
        table.left("READER", (status) -> abbreviate(status.reader().name(), NAME_COLUMNS));
        table.left("NODE", (status) -> abbreviate(status.node(), NODE_COLUMNS));
        table.left("STATE", (status) -> status.reader().state().toString());
        table.right("LAG", (status) -> status.isLagKnown() ? CompactNumbers.count(status.reader().lagFrames()) : "?");
        table.right("TIME", (status) -> status.isLagKnown() ? CompactNumbers.time(status.reader().lagNs()) : "?");
        table.right("KEPT", (status) -> StatusText.retainedBytes(status.reader()));
        table.print(out);
        for (final ReaderView status : readers)
        {
            final NodeStatus.Reader reader = status.reader();
            if (!reader.error().isEmpty() || reader.name().length() > NAME_COLUMNS)
            {
                out.println(Paragraph.of("- ", reader.name() + (reader.error().isEmpty() ? "" : ": " + reader.error())));
            }
        }
    }

    private static void printPositions(final List<ReaderView> readers, final PrintWriter out)
    {
        final List<Map.Entry<ReaderView, ReaderView.MarketPosition>> rows =
            readers.stream().flatMap((status) -> status.positions().stream().map((position) -> Map.entry(status, position)))
            .toList();
        final TextTable<Map.Entry<ReaderView, ReaderView.MarketPosition>> table = new TextTable<>(rows);
        table.left("READER", (row) -> abbreviate(row.getKey().reader().name(), NAME_COLUMNS));
        table.left("MARKET", (row) -> abbreviate(row.getValue().market(), NAME_COLUMNS));
        table.right("LAST TXID", (row) -> Long.toString(row.getValue().txid()));
        table.right("LAG", (row) -> row.getKey().isLagKnown() ? CompactNumbers.count(row.getValue().lagFrames()) : "?");
        out.print(rows.isEmpty() ? "" : System.lineSeparator());
        table.print(out);
    }

    /** Shortens a name by removing its middle, because names often differ only at the end. */
    private static String abbreviate(final String name, final int columns)
    {
        final String status = StatusText.oneLine(name);
        final int half = (columns - ELLIPSIS.length()) / 2;

        return status.length() <= columns ? status : status.substring(0, half) + ELLIPSIS +
            status.substring(status.length() - half);
    }

    private String json(final ReaderView status)
    {
        final Line line = format.newLine();
        StatusJson.reader(line, status.reader());
        line.text("node", status.node());
        line.flag("lagKnown", status.isLagKnown());
        line.objects("places", status.positions(), (position) ->
        {
            line.text("market", position.market());
            line.number("txid", position.txid());
            line.number("lagFrames", position.lagFrames());
        });

        return line.take();
    }
}
