package io.belay.cli.journal;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.WritableByteChannel;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.cli.journal.output.Delimiter;
import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.journal.output.Output;
import io.belay.cli.journal.output.Progress;
import io.belay.cli.journal.replay.Pacer;
import io.belay.cli.journal.replay.Replay;
import io.belay.cli.journal.replay.ReplayTargets;
import io.belay.cli.journal.replay.Speed;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.ReplayOrder;
import io.belay.journal.tools.ReplayTarget;
import io.belay.journal.tools.read.AbsentMarkets;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.SupersededEntries;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.Line;
import io.belay.wire.MarketNames;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code belay replay}: sends the frames of a journal to a target.
 */
@Command(
    name = "replay",
    header = "Replays a journal's frames to standard output or Aeron.",
    description = {
        "Sends the frames of a journal, in journal order, to standard output, an Aeron channel or the sample order books. Use " +
            "it to rebuild an application's state, or to feed a test. The command only reads the files, and needs no running " +
            "node.",
        "",
        "Control entries and superseded frames are omitted. The journal of a running node is replayed up to its current end, " +
            "which may include frames that are not durable yet.",
        "",
        "No frame is dropped: the replay waits while the target applies back pressure. Ctrl-C stops it cleanly, and prints how " +
            "to resume.",
        "",
        "With --benchmark nothing is sent. The command measures how fast frames are read, verified and delivered, compared " +
            "with a plain sequential read of the same bytes."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:all requested frames were sent",
        "2:invalid command line",
        "3:the journal is corrupt; the frames before the corruption were sent",
        "4:the media driver is not running, or was lost",
        "6:the directory does not exist, is not a journal or has a newer format, a requested market has no entry, the " +
            "txid of --from or an unread entry has been deleted, or the " +
            "target cannot accept a frame",
        "74:standard output cannot be written, for example because the disk is full",
        "130:interrupted (Ctrl-C)",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
public final class ReplayCommand extends JournalCommand
{
    private static final String DONE = "done";
    private static final String STOPPED = "stopped";
    private static final String FAILED = "failed";

    private final WritableByteChannel stdout;

    @Mixin
    private MarketOptions marketOptions = new MarketOptions();

    @Mixin
    private RangeOptions rangeOptions = new RangeOptions();

    @Option(
        names = "--target",
        paramLabel = "TARGET",
        defaultValue = ReplayTargets.STDOUT,
        description = "Where to send the frames: stdout; an Aeron channel such as aeron:udp?endpoint=HOST:PORT or aeron:ipc; " +
            "book, for the sample order books, which print their final state; or none, to only read, verify and count " +
            "(default: ${DEFAULT-VALUE}).")
    private String targetName = ReplayTargets.STDOUT;

    @Option(
        names = "--speed",
        paramLabel = "1x|10x|max",
        defaultValue = "max",
        converter = ReplayOptions.SpeedOption.class,
        description = "max sends each frame as soon as the target accepts it. 1x reproduces the intervals between the frames' " +
            "timestamps, to the millisecond, and 10x is ten times as fast. A late frame does not delay later ones (default: " +
            "${DEFAULT-VALUE}).")
    private Speed speed = Speed.MAX;

    @Option(
        names = "--whole",
        description = "Send each frame's complete SBE message, including its header, instead of only the payload that the " +
            "client appended.")
    private boolean includesHeader;

    @Option(
        names = "--delimiter",
        paramLabel = "newline|length|none",
        defaultValue = "newline",
        converter = ReplayOptions.DelimiterOption.class,
        description = "For the stdout target: 'newline' writes a line feed after each frame, 'length' writes a 4-byte " +
            "little-endian length before it, and 'none' writes no separator (default: ${DEFAULT-VALUE}).")
    private Delimiter delimiter = Delimiter.NEWLINE;

    @Option(
        names = "--stream",
        paramLabel = "ID",
        defaultValue = "1001",
        description = "For an Aeron target: the stream id (default: ${DEFAULT-VALUE}).")
    private int streamId = 1001;

    @Option(
        names = "--aeron-dir",
        paramLabel = "DIR",
        description = "For an Aeron target: directory of the media driver (default: Aeron's default directory).")
    private String aeronDirectory;

    @Option(names = "--limit", paramLabel = "COUNT", description = "Send at most COUNT frames (default: no limit).")
    private long limit = Long.MAX_VALUE;

    @Option(
        names = "--format",
        paramLabel = "text|json",
        defaultValue = "text",
        converter = OutputOptions.FormatOption.class,
        description = "Format of the final summary (default: ${DEFAULT-VALUE}). The summary goes to standard output, or to " +
            "standard error if the target is stdout.")
    private Format format = Format.TEXT;

    @Mixin
    private BenchmarkOptions benchmarkOptions = new BenchmarkOptions();

    private final MarketNames names = new MarketNames();
    private EntryFilter filter;
    private Progress progress = Progress.none();

    /** Creates the command. The {@code stdout} target writes to the process's standard output. */
    public ReplayCommand()
    {
        this(null);
    }

    /**
     * @param stdout the channel for the {@code stdout} target, or null for the process's standard output.
     */
    ReplayCommand(final WritableByteChannel stdout)
    {
        this.stdout = stdout;
    }

    @Override
    int run(final JournalFiles files, final Output output, final PrintWriter notes)
        throws IOException, CommandException
    {
        filter = rangeOptions.completeFilter(marketOptions.resolve(names, files), files);
        checkLimit(limit);
        if (benchmarkOptions.isEnabled())
        {
            return benchmarkOptions.run(files, filter, format, output);
        }

        final ReplayOrder order = new ReplayOrder(
            targetName, streamId, aeronDirectory, includesHeader, names, text -> printNote(notes, text));
        try (GracefulStop gracefulStop = new GracefulStop();
            ReplayTarget target = new ReplayTargets(stdout).open(order, delimiter))
        {
            final int exitCode = replay(files, target, gracefulStop, output, notes);
            output.flush();
            notes.flush();

            return exitCode;
        }
    }

    private void printNote(final PrintWriter notes, final String text)
    {
        progress.end(); // Otherwise the message would be appended to the progress line.
        note(notes, text);
        notes.flush();
    }

    private int replay(
        final JournalFiles files, final ReplayTarget target, final GracefulStop gracefulStop, final Output output,
        final PrintWriter notes) throws IOException, CommandException
    {
        final long beginNs = System.nanoTime();
        final SupersededEntries superseded = SupersededEntries.find(files, filter.firstSequence());
        final Pacer pacer = new Pacer(speed, SystemNanoClock.INSTANCE);
        final Replay replay = new Replay(filter, target, pacer, gracefulStop::isRequested, limit, includesHeader);
        progress = replay.newProgress(files, superseded, notes);
        String result = FAILED;
        try
        {
            replay.run(files, superseded);
            if (ReplayTargets.STDOUT.equals(targetName))
            {
                Output.requireOpen();
            }

            result = replay.isStopped() ? STOPPED : DONE;
        }
        catch (final CommandException ex)
        {
            result = ExitCodes.OUTPUT_CLOSED == ex.exitCode() ? null : FAILED; // No report if the output is closed.
            throw ex;
        }
        finally
        {
            progress.end();
            if (null != result)
            {
                report(replay, pacer, result, System.nanoTime() - beginNs, output, notes);
            }
        }

        if (replay.supersededFrames() > 0)
        {
            note(notes, replay.supersededFrames() + " superseded frames were omitted");
        }

        if (replay.isStopped())
        {
            note(notes, replay.resumeAdvice());

            return ExitCodes.INTERRUPTED;
        }

        for (final Map<String, Object> line : target.results())
        {
            output.line(print(line));
        }

        final int exitCode = null == replay.journalEnd() ? ExitCodes.OK : reportJournalEnd(notes, replay.journalEnd());

        return ExitCodes.OK == exitCode ? reportAbsentMarkets(
            notes, "the journal", AbsentMarkets.of(files, filter.marketIds()), names, "") : exitCode;
    }

    private void report(
        final Replay replay, final Pacer pacer, final String result, final long elapsedNs, final Output output,
        final PrintWriter notes)
    {
        final Line line = format.newLine();
        final double seconds = Math.max(1, elapsedNs) / (double)TimeUnit.SECONDS.toNanos(1);
        line.lead("result", result);
        line.number("frames", replay.frames());
        line.number("bytes", replay.bytes());
        line.unsigned("firstSequence", replay.firstSequence());
        line.unsigned("lastSequence", replay.lastSequence());
        line.number("ms", TimeUnit.NANOSECONDS.toMillis(elapsedNs));
        line.number("framesPerSecond", Math.round(replay.frames() / seconds));
        line.decimal("mbPerSecond", Math.round(replay.bytes() / seconds / 100_000) / 10.0);
        if (!speed.isMax())
        {
            line.decimal("latestMs", Math.round(pacer.latenessMaxNs() / 10_000.0) / 100.0);
        }

        if (!ReplayTargets.STDOUT.equals(targetName))
        {
            output.line(line.take());
        }
        else if (Format.JSON == format)
        {
            notes.println(line.take());
        }
        else
        {
            note(notes, line.take());
        }
    }

    private String print(final Map<String, Object> result)
    {
        final Line line = format.newLine();
        result.forEach((name, value) ->
        {
            if (value instanceof Number number)
            {
                line.number(name, number.longValue());
            }
            else
            {
                line.text(name, String.valueOf(value));
            }
        });

        return line.take();
    }
}
