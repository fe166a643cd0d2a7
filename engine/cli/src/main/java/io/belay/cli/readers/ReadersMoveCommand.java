package io.belay.cli.readers;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.journal.output.Format;
import io.belay.fanout.BelayReader;
import io.belay.fanout.MarketExtent;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ResumeFile;
import io.belay.journal.HlcText;
import io.belay.journal.tools.read.Bound;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code belay readers move}: resets the positions in a reader's resume file. */
@Command(
    name = "move",
    header = "Sets where a reader goes on.",
    description = "Sets where 'belay read --resume FILE' goes on, and says which frames are skipped or come again. End that " +
        "reader first. It asks a node of this machine what there is. Places mean the same everywhere: for a reader on " +
        "another machine, move a copy of its file here, and take that back.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 moved, 2 wrong command line, 3 the journal is damaged, 4 no node there,",
        "  6 not possible: the file is in use or none, no such market or txid."},
    mixinStandardHelpOptions = true)
final class ReadersMoveCommand implements Callable<Integer>
{
    private static final String OLDEST = "oldest";
    private static final String NEWEST = "newest";

    @Option(names = "--resume", required = true, paramLabel = "FILE", description = "As 'belay read' has it.")
    private Path resume;

    @Option(names = "--to", required = true, paramLabel = "PLACE",
        description = "The frame that comes next: txid:N; the first one from a time on, as 2026-11-21T09:30:00Z, " +
            "'2026-11-21 09:30' (UTC) or -1h; the oldest that is kept; or newest, for what is committed from now on.")
    private String to;

    @Option(names = "--market", split = ",", paramLabel = "NAME",
        description = "May be repeated (default: all that the file has).")
    private List<String> markets = new ArrayList<>();

    @Option(names = "--dry-run", description = "Says what it would do, and changes nothing.")
    private boolean isDryRun;

    @Option(names = "--node", paramLabel = "NAME", description = "Node to ask (default: the one that owns most of the markets).")
    private String nodeName;

    @Option(names = "--format", defaultValue = "text", description = "text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private ReadersCommand.Driver driver;

    @Spec
    private CommandSpec spec;
    /** The parsed value of {@code --to}; null for {@code oldest} and {@code newest}. */
    private Bound bound;

    @Override
    public Integer call() throws IOException
    {
        markets.forEach((market) -> ChangeOptions.checkMarketName(spec, market));
        bound = OLDEST.equalsIgnoreCase(to) || NEWEST.equalsIgnoreCase(to) ? null : readBound();
        if (Files.notExists(resume))
        {
            throw new IOException("there is no " + resume + ": name the file that 'belay read --resume' keeps. For a reader " +
                "that has never run, make an empty one and say --market");
        }

        try (ResumeFile file = ResumeFile.open(resume))
        {
            final Map<String, ReadPosition> places = file.load();
            final List<ReaderMove> moves = new ArrayList<>();
            for (final Map.Entry<String, MarketExtent> market : extents(places).entrySet())
            {
                final ReadPosition place = places.get(market.getKey());
                moves.add(new ReaderMove(market.getKey(), null == place ? ReaderMove.NO_PLACE : place.txid() + 1,
                    txidIn(market.getKey(), market.getValue()), market.getValue()));
            }

            if (!isDryRun)
            {
                file.store(moves.stream().collect(
                    Collectors.toMap(ReaderMove::market, (move) -> ReadPosition.before(move.toTxid()))));
            }

            print(moves);
        }

        return ExitCodes.OK;
    }

    private Bound readBound()
    {
        try
        {
            final Bound read = Bound.parse(to);
            if ((Bound.Unit.HLC == read.unit() && read.low() >= 0) || (Bound.Unit.TXID == read.unit() && read.low() > 0))
            {
                final String reading = read.reading(to, false, ZoneId.systemDefault());
                if (null != reading)
                {
                    FilesAction.warn(spec.commandLine().getErr(), reading);
                }

                return read;
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // The parser's message lists forms that this option does not accept.
        }

        throw new ParameterException(spec.commandLine(), "--to wants oldest, newest, txid:N from 1 on, or a time as " +
            "2026-11-21T09:30:00Z, '2026-11-21 09:30' (UTC) or -1h, not '" + to + "'");
    }

    private boolean isTo(final Bound.Unit unit)
    {
        return null != bound && unit == bound.unit();
    }

    private Map<String, MarketExtent> extents(final Map<String, ReadPosition> places)
    {
        final List<String> names = markets.isEmpty() ? List.copyOf(places.keySet()) : markets;
        if (names.isEmpty())
        {
            throw new ParameterException(spec.commandLine(), resume + " has no market yet: name one with --market");
        }

        if (names.size() > 1 && isTo(Bound.Unit.TXID))
        {
            throw new ParameterException(spec.commandLine(),
                "each market counts its own txids: name one, as in --market " + names.get(0));
        }

        return BelayReader.extents(
            new BelayReader.Context().aeronDirectoryName(driver.directory()).node(nodeName).markets(names.toArray(new String[0])),
            isTo(Bound.Unit.HLC) ? Instant.ofEpochMilli(bound.low() >>> HlcText.LOGICAL_BITS) : null);
    }

    private long txidIn(final String market, final MarketExtent extent) throws IOException
    {
        if (null == bound)
        {
            return OLDEST.equalsIgnoreCase(to) ? extent.oldestTxid() : extent.nextTxid();
        }

        if (isTo(Bound.Unit.TXID) && bound.low() > extent.nextTxid())
        {
            throw new IOException("market '" + market + "' has no txid " + bound.low() + " yet, and the file was left as it " +
                "is: the next one is " + extent.nextTxid() + ", where --to newest leads");
        }

        return isTo(Bound.Unit.TXID) ? bound.low() : extent.txidAtTime();
    }

    private void print(final List<ReaderMove> moves)
    {
        final PrintWriter out = spec.commandLine().getOut();
        moves.forEach((move) -> out.println(Format.JSON == format ? move.json(isDryRun) : move.text(isDryRun)));
        out.flush();
        for (final ReaderMove move : moves)
        {
            final long oldestTxid = move.extent().oldestTxid();
            if (null != bound && oldestTxid > 1 && move.toTxid() < oldestTxid + (isTo(Bound.Unit.HLC) ? 1 : 0))
            {
                FilesAction.warn(spec.commandLine().getErr(), "WARNING the node keeps '" + move.market() + "' from txid " +
                    oldestTxid + " on only: " + (isTo(Bound.Unit.HLC) ? "earlier frames of that time may be missing" :
                    "the reader needs --archive for those before"));
            }
        }
    }
}
