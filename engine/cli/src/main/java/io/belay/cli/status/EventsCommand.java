package io.belay.cli.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.MachineOptions;
import io.belay.cli.common.UnreachableException;
import io.belay.cli.journal.output.Format;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.clock.Hlc;
import io.belay.journal.ReadPermission;
import io.belay.journal.tools.read.RangeBound;
import io.belay.node.cli.ExitCodes;
import io.belay.node.history.Event;
import io.belay.node.history.EventFile;
import io.belay.node.status.NodeMarkFile;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code belay events} command, which prints the event logs of this machine's nodes. */
@Command(
    name = "events",
    header = "Prints the event logs of this machine's nodes.",
    description = "Prints node starts, stops and refused starts, changes of owner, periods of degraded operation (W=1) and " +
        "operator commands, with their cause and duration, oldest first. Each node stores its events in " + EventFile.NAME +
        " in its directory, and does not need to be running.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the events were printed",
        "2:invalid command line",
        "4:no node was found, or none has run in the directory",
        "6:permission denied"},
    mixinStandardHelpOptions = true)
public final class EventsCommand implements Callable<Integer>
{
    private static final int MARKET_NAMES_MAX = 4;

    @Option(names = "--since", paramLabel = "TIME", description = "Prints only events since this time: an age such as 2h, or a " +
        "UTC time such as '2026-11-21 09:30'.")
    private String since;

    @Option(names = "--market", paramLabel = "NAME", description = "Prints only events that concern this market or a whole node.")
    private String market;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private MachineOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final long sinceMs = sinceMs();
        final MonitoredNodes nodes = options.nodes(options.settings());
        final List<Event> events = new ArrayList<>();
        if (nodes.directories().isEmpty())
        {
            throw new UnreachableException(nodes.noNodesMessage());
        }

        for (final Path directory : nodes.directories())
        {
            ReadPermission.require(directory.resolve(NodeMarkFile.FILE_NAME));
            if (!Files.exists(directory.resolve(NodeMarkFile.FILE_NAME)) && !Files.exists(directory.resolve(EventFile.NAME)))
            {
                throw new UnreachableException("no node has run in " + directory);
            }

            final int malformedCount = new EventFile(directory).readAll((event) ->
            {
                if (event.timeMs() >= sinceMs &&
                    (null == market || event.markets().isEmpty() || event.markets().contains(market)))
                {
                    events.add(event);
                }
            });
            if (malformedCount > 0)
            {
                FilesAction.warn(spec.commandLine().getErr(), "malformed lines skipped in the event log of " + directory + ": " +
                    malformedCount);
            }
        }

        events.sort(Comparator.comparingLong(Event::timeMs));
        (Format.JSON == format ? events.stream().map(Event::json) : text(events)).forEach(spec.commandLine().getOut()::println);

        return ExitCodes.OK;
    }

    private long sinceMs()
    {
        if (null == since)
        {
            return 0;
        }

        try
        {
            final RangeBound rangeBound = RangeBound.parse(since.matches("\\d+[a-z]+") ? "-" + since : since);
            if (RangeBound.Unit.HLC == rangeBound.unit())
            {
                return Hlc.millis(rangeBound.low());
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // The parser's message also lists formats that are not times, so a more specific error is thrown below.
        }

        throw new ParameterException(
            spec.commandLine(), "--since: '" + since + "' is not a valid time; use a value such as 2h, 90s or '2026-11-21 " +
                "09:30'");
    }

    private static Stream<String> text(final List<Event> events)
    {
        final TextTable<Event> table = new TextTable<>(events, 1);
        table.left("", Event::time);
        table.left("", Event::node);
        table.left("", Event::kind).width(12);
        table.left("", EventsCommand::describe);

        return table.rows().map((row) -> TerminalText.of(row).replace('\n', ' '));
    }

    private static String describe(final Event event)
    {
        final String markets =
            event.markets().size() > MARKET_NAMES_MAX ? event.markets().size() + " markets" : String.join(", ", event.markets());

        return (markets.isEmpty() ? "" : markets + ": ") + event.what() +
            (event.durationNs() > 0 ? " (" + CompactNumbers.time(event.durationNs()) + ")" : "") +
            (null == event.caller() ? "" : ", by " + event.caller().describe()) +
            (event.cause().isEmpty() ? "" : "; " + event.cause());
    }
}
