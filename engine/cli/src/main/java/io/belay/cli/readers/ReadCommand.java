package io.belay.cli.readers;

import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.FilesSettings;
import io.belay.cli.common.LinkOptions;
import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.journal.print.Payload;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ResumeFile;
import io.belay.fanout.WhenGone;
import io.belay.journal.HlcText;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.OutputPipeMonitor;
import io.belay.support.text.Line;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** {@code belay read}: prints frames as they are committed. */
@Command(
    name = "read",
    header = "Prints frames as they are committed.",
    description = {
        "Prints each frame once it is committed, that is, fsynced at W replicas, in the order of its market. Runs until Ctrl-C " +
            "or --limit. The node never waits for a reader, so this command may be slow, be suspended or exit at any time. If " +
            "the node dies, reading continues at another node on this machine as soon as there is one.",
        "",
        "With --resume, the next run continues after the last frame that was printed. Delivery is at least once: after kill " +
            "-9, or after the output was closed, some frames may be printed again, but none is skipped.",
        "",
        "With --exec, a non-zero exit status of that command becomes the exit status of 'belay read', and is reported on " +
            "standard error."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:--limit was reached",
        "2:invalid command line",
        "3:the journal is corrupt",
        "4:no node is running",
        "6:the market does not exist, retention has deleted the next frame, or an operator has discarded frames that were " +
            "already read",
        "74:standard output cannot be written, for example because the disk is full",
        "130:interrupted (Ctrl-C)",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
public final class ReadCommand implements Callable<Integer>
{
    private static final int BATCH = 256;
    private static final int NAME_LENGTH_MAX = 64;
    private static final long AWAIT_TIMEOUT_NS = 100_000_000;
    /** The minimum interval between saves of the position. Each save fsyncs a file, possibly on the journal's disk. */
    private static final long SAVE_INTERVAL_NS = 100_000_000;

    @Option(names = "--market", split = ",", paramLabel = "NAME",
        description = "Market to read. May be repeated (default: all markets of the node, including later ones).")
    private String[] markets = new String[0];

    @Option(names = "--all",
        description = "Start at the oldest retained frame (default: start at the next frame to be committed).")
    private boolean isFromFirst;

    @Option(names = "--resume", paramLabel = "FILE",
        description = "Save the reader's position in FILE, and continue from the position saved there.")
    private Path resume;

    @Option(names = "--exec", paramLabel = "CMD",
        description = "Run CMD with 'sh -c', and write the frames to its standard input. A frame counts as printed once it is " +
            "written. Unlike with a pipe, both processes exit together with a single exit status, which suits a systemd " +
            "service (set KillMode=mixed).")
    private String exec;

    @Option(names = "--journal", paramLabel = "DIR",
        description = "Keep a drop copy: store each frame in a journal in DIR before printing it. The next run continues from " +
            "the end of that journal, without --resume. 'belay verify' and the other journal commands can read it.")
    private Path journal;

    @Option(names = "--archive", paramLabel = "LOCATION",
        description = "Cold tier from which to read frames that retention has deleted, in the form of belay.files.cold. With " +
            "--all, reading starts there. S3 credentials and endpoint come from the saved configuration or the AWS_* variables.")
    private String archive;

    @Option(names = "--when-gone", paramLabel = "ACTION", defaultValue = "stop",
        description = "What to do if retention has deleted a market's next frame, or if the frames already read belong to a " +
            "diverged log: stop, or continue at the market's oldest or newest frame and report that on standard error " +
            "(default: ${DEFAULT-VALUE}).")
    private WhenGone whenGone;

    @Option(names = "--limit", paramLabel = "COUNT", description = "Exit after COUNT frames (default: no limit).")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--from", paramLabel = "HOST:PORT",
        description = "Read from the 'belay serve' of another machine. With several addresses, such as a:40500,b:40500, fail " +
            "over to the next if a server is unresponsive or has no node.")
    private String server;

    @Option(names = "--name", paramLabel = "NAME", defaultValue = "",
        description = "Name under which 'belay status' lists the reader. Nodes can retain journal files for a named reader " +
            "(belay.readers.keep.bytes). Only one reader can use a name at a time; with --from, a new reader replaces the " +
            "previous one.")
    private String name;

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the node's media driver (default: Aeron's default directory). With --from it is a driver " +
            "on this machine, and is optional.")
    private String aeronDirectory;

    @Mixin
    private LinkOptions link;

    @Option(names = "--node", paramLabel = "NAME",
        description = "Node to read from (default: the node that owns most of the markets).")
    private String nodeName;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Option(names = "--payload", defaultValue = "text",
        description = "Encoding of a frame's payload: text, hex, base64 or none (default: ${DEFAULT-VALUE}). 'text' falls back " +
            "to hexadecimal if the payload is not printable UTF-8.")
    private Payload payload;

    @Spec
    private CommandSpec spec;
    private Line line;
    private PrintWriter out;
    private String currentNode;
    private long lastSaveNs;

    @Override
    public Integer call() throws IOException
    {
        if (limit < 1)
        {
            throw new ParameterException(spec.commandLine(), "--limit must be 1 or more, not " + limit);
        }

        if (null != server && !server.matches("[^,]+:\\d{1,5}(,[^,]+:\\d{1,5})*"))
        {
            throw new ParameterException(
                spec.commandLine(), "--from must be HOST:PORT, such as 10.0.0.7:" + ServeCommand.PORT + ", not '" + server + "'");
        }

        if (null != server && null != nodeName)
        {
            throw new ParameterException(spec.commandLine(), "--node selects a node on this machine, but --from reads from " +
                "another machine: pass --node to 'belay serve' on that machine");
        }

        if (name.length() > NAME_LENGTH_MAX || name.chars().anyMatch(Character::isISOControl))
        {
            throw new ParameterException(
                spec.commandLine(), "--name must have at most " + NAME_LENGTH_MAX + " characters, and no control characters");
        }

        if (null != exec && exec.isBlank())
        {
            throw new ParameterException(spec.commandLine(), "--exec requires a command, but its value is empty");
        }

        if (null != journal && WhenGone.STOP != whenGone)
        {
            throw new ParameterException(spec.commandLine(), "--journal keeps a copy without gaps, so it cannot skip frames: " +
                "omit --when-gone, and use a new directory if the reader stops");
        }

        line = format.newLine();
        // Closed last, so that the process does not exit before the others are.
        try (GracefulStop gracefulStop = new GracefulStop();
            ResumeFile file = null == resume ? null : ResumeFile.open(resume);
            BelayReader reader = BelayReader.connect(null == file ? context() : file.resume(context()));
            PipedCommand command = null == exec ? null : PipedCommand.start(exec))
        {
            out = null == command ? spec.commandLine().getOut() : command.input();
            // Save the starting position, so that the next run misses nothing even if this one reads no frame.
            savePosition(file, reader);
            long remaining = limit;
            boolean hasUnsavedPosition = false;
            while (remaining > 0 && !gracefulStop.isRequested())
            {
                final int count = reader.await(this::print, (int)Math.min(BATCH, remaining), AWAIT_TIMEOUT_NS);
                remaining -= count;
                if (null == command ? OutputPipeMonitor.isClosed(out) : command.isClosed())
                {
                    return null == command ? ExitCodes.OUTPUT_CLOSED : command.awaitExit(spec.commandLine().getErr());
                }

                hasUnsavedPosition |= count > 0;
                if (hasUnsavedPosition && remaining > 0 && System.nanoTime() - lastSaveNs >= SAVE_INTERVAL_NS)
                {
                    savePosition(file, reader);
                    hasUnsavedPosition = false;
                }

                reportNodeChange(reader.nodeName());
            }

            final int code = null == command ? ExitCodes.OK : command.awaitExit(spec.commandLine().getErr());
            if (ExitCodes.OK == code) // A failed command may have missed the last frames, so let the next run repeat them.
            {
                savePosition(file, reader);
            }

            return code;
        }
    }

    private void savePosition(final ResumeFile file, final BelayReader reader)
    {
        if (null != file)
        {
            file.storePositionsOf(reader);
        }

        reader.store();

        lastSaveNs = System.nanoTime();
    }

    private void reportNodeChange(final String node)
    {
        if (null != currentNode && !currentNode.equals(node))
        {
            final PrintWriter err = spec.commandLine().getErr();
            err.println(node.isEmpty() ? "belay: " + connectionLossMessage() + " (press Ctrl-C to stop)" :
                "belay: continuing " + (isArchive(node) ? "in the archive" : "at node '" + node + "'"));
            err.flush();
        }

        currentNode = node;
    }

    private boolean isArchive(final String node)
    {
        return null != archive && "archive".equals(node); // See BelayReader.nodeName.
    }

    private String connectionLossMessage()
    {
        if (isArchive(currentNode))
        {
            return "left the archive; connecting to a node";
        }

        return null == server ?
            "node '" + currentNode + "' has stopped; waiting for it, or for another node on the same media driver" :
            "no response from server " + server + " or its nodes; waiting for them";
    }

    private BelayReader.Context context()
    {
        final BelayReader.Context context = new BelayReader.Context()
            .aeronDirectoryName(aeronDirectory).node(nodeName).from(server).name(name).liveOnly(!isFromFirst).journal(journal)
            .whenGone(whenGone).jumpHandler((jump) -> FilesAction.warn(spec.commandLine().getErr(), jump.toString()));
        if (null != server)
        {
            context.link(link.config()).aeronDirectoryName(link.driverDirectoryOrNull(aeronDirectory));
        }

        if (null != archive)
        {
            context.archive(new FilesSettings(new ConfigOptions().settings()).coldTier(archive).archive());
        }

        try
        {
            return context.markets(markets);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ParameterException(spec.commandLine(), "--market: " + ex.getMessage(), ex);
        }
    }

    private void print(final CommittedFrame frame)
    {
        line.lead("time", HlcText.instant(frame.hlc()));
        line.lead("market", frame.market());
        line.number("txid", frame.txid());
        line.epoch("epoch", frame.epoch());
        line.number("position", frame.position());
        line.unsigned("hlc", frame.hlc());
        payload.print(line, "bytes", frame.payload(), 0, frame.length());
        out.println(line.take());
    }
}
