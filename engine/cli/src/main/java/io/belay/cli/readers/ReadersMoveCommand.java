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
import io.belay.journal.tools.read.RangeBound;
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
    header = "Resets the position at which a reader resumes.",
    description = {
        "Sets the position at which 'belay read --resume FILE' continues, and prints which frames will be skipped or read " +
            "again. Stop the reader first.",
        "",
        "The command gets the range of available frames from a node on this machine. Positions are the same on all nodes, so " +
            "for a remote reader, copy its file to a node's machine, run this command there, and copy the file back."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the position was changed",
        "2:invalid command line",
        "3:the journal is corrupt",
        "4:no node is running",
        "6:the file is in use, missing or not a resume file, or the market or txid does not exist"},
    mixinStandardHelpOptions = true)
final class ReadersMoveCommand implements Callable<Integer>
{
    private static final String OLDEST = "oldest";
    private static final String NEWEST = "newest";

    @Option(names = "--resume", required = true, paramLabel = "FILE",
        description = "The file that the reader uses with 'belay read --resume'.")
    private Path resume;

    @Option(names = "--to", required = true, paramLabel = "POSITION",
        description = "Next frame to read: txid:N; the first frame at or after a time, such as 2026-11-21T09:30:00Z, " +
            "'2026-11-21 09:30' (UTC) or -1h; 'oldest', the oldest retained frame; or 'newest', the next frame to be committed.")
    private String to;

    @Option(names = "--market", split = ",", paramLabel = "NAME",
        description = "Market whose position to change. May be repeated (default: all markets in the file).")
    private List<String> markets = new ArrayList<>();

    @Option(names = "--dry-run", description = "Print the new positions without changing the file.")
    private boolean isDryRun;

    @Option(names = "--node", paramLabel = "NAME",
        description = "Node to query (default: the node that owns most of the markets).")
    private String nodeName;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private ReadersCommand.DriverOption driverOption;

    @Spec
    private CommandSpec spec;
    /** The parsed value of {@code --to}; null for {@code oldest} and {@code newest}. */
    private RangeBound rangeBound;

    @Override
    public Integer call() throws IOException
    {
        markets.forEach((market) -> ChangeOptions.checkMarketName(spec, market));
        rangeBound = OLDEST.equalsIgnoreCase(to) || NEWEST.equalsIgnoreCase(to) ? null : parseBound();
        if (Files.notExists(resume))
        {
            throw new IOException(resume + " does not exist: pass the file that 'belay read --resume' uses. For a reader that " +
                "has never run, create an empty file and use --market");
        }

        try (ResumeFile file = ResumeFile.open(resume))
        {
            final Map<String, ReadPosition> positions = file.load();
            final List<ReaderMove> moves = new ArrayList<>();
            for (final Map.Entry<String, MarketExtent> market : extents(positions).entrySet())
            {
                final ReadPosition position = positions.get(market.getKey());
                moves.add(new ReaderMove(market.getKey(), null == position ? ReaderMove.NO_POSITION : position.txid() + 1,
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

    private RangeBound parseBound()
    {
        try
        {
            final RangeBound read = RangeBound.parse(to);
            if ((RangeBound.Unit.HLC == read.unit() && read.low() >= 0) ||
                (RangeBound.Unit.TXID == read.unit() && read.low() > 0))
            {
                final String interpretation = read.explainTime(to, false, ZoneId.systemDefault());
                if (null != interpretation)
                {
                    FilesAction.warn(spec.commandLine().getErr(), interpretation);
                }

                return read;
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // The parser's message lists forms that this option does not accept.
        }

        throw new ParameterException(spec.commandLine(), "--to must be oldest, newest, txid:N with N of at least 1, or a time " +
            "such as 2026-11-21T09:30:00Z, '2026-11-21 09:30' (UTC) or -1h, not '" + to + "'");
    }

    private boolean isTo(final RangeBound.Unit unit)
    {
        return null != rangeBound && unit == rangeBound.unit();
    }

    private Map<String, MarketExtent> extents(final Map<String, ReadPosition> positions)
    {
        final List<String> names = markets.isEmpty() ? List.copyOf(positions.keySet()) : markets;
        if (names.isEmpty())
        {
            throw new ParameterException(spec.commandLine(), resume + " contains no market yet: select one with --market");
        }

        if (names.size() > 1 && isTo(RangeBound.Unit.TXID))
        {
            throw new ParameterException(spec.commandLine(),
                "txids are per market: select one, for example with --market " + names.get(0));
        }

        return BelayReader.extents(
            new BelayReader.Context().aeronDirectoryName(driverOption.directory()).node(nodeName)
            .markets(names.toArray(new String[0])),
            isTo(RangeBound.Unit.HLC) ? Instant.ofEpochMilli(rangeBound.low() >>> HlcText.LOGICAL_BITS) : null);
    }

    private long txidIn(final String market, final MarketExtent extent) throws IOException
    {
        if (null == rangeBound)
        {
            return OLDEST.equalsIgnoreCase(to) ? extent.oldestTxid() : extent.nextTxid();
        }

        if (isTo(RangeBound.Unit.TXID) && rangeBound.low() > extent.nextTxid())
        {
            throw new IOException("market '" + market + "' has no txid " + rangeBound.low() +
                " yet, so the file was not changed: " +
                "the next txid is " + extent.nextTxid() + ", which --to newest selects");
        }

        return isTo(RangeBound.Unit.TXID) ? rangeBound.low() : extent.txidAtTime();
    }

    private void print(final List<ReaderMove> moves)
    {
        final PrintWriter out = spec.commandLine().getOut();
        moves.forEach((move) -> out.println(Format.JSON == format ? move.json(isDryRun) : move.text(isDryRun)));
        out.flush();
        for (final ReaderMove move : moves)
        {
            final long oldestTxid = move.extent().oldestTxid();
            if (null != rangeBound && oldestTxid > 1 && move.toTxid() < oldestTxid + (isTo(RangeBound.Unit.HLC) ? 1 : 0))
            {
                FilesAction.warn(spec.commandLine().getErr(), "WARNING the node retains '" + move.market() + "' only from txid " +
                    oldestTxid + ": " + (isTo(RangeBound.Unit.HLC) ? "earlier frames of that time may be missing" :
                    "the reader needs --archive for earlier frames"));
            }
        }
    }
}
