package io.belay.cli.readers;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import io.belay.cli.common.ShortFigure;
import io.belay.cli.journal.output.Format;
import io.belay.cli.status.StatusJson;
import io.belay.cli.status.StatusText;
import io.belay.cli.watch.ShownReader;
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
    private static final String CUT = "...";

    @Option(names = "--places",
        description = "Also print each reader's position in each market. JSON output always includes the positions.")
    private boolean withPlaces;

    @Option(names = "--format", defaultValue = "text",
        description = "Output format: text, or json for one line per reader (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private ReadersCommand.Driver driver;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final PrintWriter out = spec.commandLine().getOut();
        final List<ShownReader> readers = ShownReader.in(driver.directory());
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
            printPlaces(withPlaces ? readers : List.of(), out);
        }

        out.flush();

        return ExitCodes.OK;
    }

    private static void printReaders(final List<ShownReader> readers, final PrintWriter out)
    {
        final TextTable<ShownReader> table = new TextTable<>(readers);
        table.left("READER", (shown) -> cut(shown.reader().name(), NAME_COLUMNS));
        table.left("NODE", (shown) -> cut(shown.node(), NODE_COLUMNS));
        table.left("STATE", (shown) -> shown.reader().state().toString());
        table.right("LAG", (shown) -> shown.isLagKnown() ? ShortFigure.count(shown.reader().lagFrames()) : "?");
        table.right("TIME", (shown) -> shown.isLagKnown() ? ShortFigure.time(shown.reader().lagNs()) : "?");
        table.right("KEPT", (shown) -> StatusText.kept(shown.reader()));
        table.print(out);
        for (final ShownReader shown : readers)
        {
            final NodeStatus.Reader reader = shown.reader();
            if (!reader.error().isEmpty() || reader.name().length() > NAME_COLUMNS)
            {
                out.println(Paragraph.of("- ", reader.name() + (reader.error().isEmpty() ? "" : ": " + reader.error())));
            }
        }
    }

    private static void printPlaces(final List<ShownReader> readers, final PrintWriter out)
    {
        final List<Map.Entry<ShownReader, ShownReader.Place>> rows =
            readers.stream().flatMap((shown) -> shown.places().stream().map((place) -> Map.entry(shown, place))).toList();
        final TextTable<Map.Entry<ShownReader, ShownReader.Place>> table = new TextTable<>(rows);
        table.left("READER", (row) -> cut(row.getKey().reader().name(), NAME_COLUMNS));
        table.left("MARKET", (row) -> cut(row.getValue().market(), NAME_COLUMNS));
        table.right("LAST TXID", (row) -> Long.toString(row.getValue().txid()));
        table.right("LAG", (row) -> row.getKey().isLagKnown() ? ShortFigure.count(row.getValue().lagFrames()) : "?");
        out.print(rows.isEmpty() ? "" : System.lineSeparator());
        table.print(out);
    }

    /** Shortens a name by removing its middle, because names often differ only at the end. */
    private static String cut(final String name, final int columns)
    {
        final String shown = StatusText.oneLine(name);
        final int half = (columns - CUT.length()) / 2;

        return shown.length() <= columns ? shown : shown.substring(0, half) + CUT + shown.substring(shown.length() - half);
    }

    private String json(final ShownReader shown)
    {
        final Line line = format.newLine();
        StatusJson.reader(line, shown.reader());
        line.text("node", shown.node());
        line.flag("lagKnown", shown.isLagKnown());
        line.objects("places", shown.places(), (place) ->
        {
            line.text("market", place.market());
            line.number("txid", place.txid());
            line.number("lagFrames", place.lagFrames());
        });

        return line.take();
    }
}
