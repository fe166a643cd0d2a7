package io.belay.cli.readers;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;

import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.FilesSettings;
import io.belay.cli.common.LinkOptions;
import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.Stop;
import io.belay.cli.journal.print.Payload;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ResumeFile;
import io.belay.fanout.WhenGone;
import io.belay.journal.HlcText;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.OutputReader;
import io.belay.support.text.Line;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code belay read}: prints frames as they are committed. */
@Command(
    name = "read",
    header = "Prints frames as they are committed.",
    description = {
        "Prints each frame once it is on as many disks as its market wants, in the order of its market, until Ctrl-C. " +
            "The node does not notice it: this may be slow, be stopped, or end at any time. When the node dies it goes on at " +
            "another one of this machine, as soon as there is one.",
        "With --resume the next run goes on behind the last frame printed. After a kill -9, or when whoever read the " +
            "output has gone, some may be printed twice; none is left out."},
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 as many as --limit, 2 wrong command line, 3 the journal is damaged,",
        "  4 no node there, 6 not possible here: no such market, the next frame was",
        "  deleted by retention, or an operator has given up what was read,",
        "  74 standard output cannot be written, as on a full disk, 130 interrupted,",
        "  141 it was closed. With --exec it is the command's own where that is not 0,",
        "  and standard error says so."
    },
    mixinStandardHelpOptions = true)
public final class ReadCommand implements Callable<Integer>
{
    private static final int BATCH = 256;
    private static final int NAME_LENGTH_MAX = 64;
    private static final long PATIENCE_NS = 100_000_000;
    /** The minimum interval between saves of the position. Each save fsyncs a file, possibly on the journal's disk. */
    private static final long STORE_NS = 100_000_000;

    @Option(names = "--market", split = ",", paramLabel = "NAME",
        description = "Market to read; may be repeated (default: all of the node).")
    private String[] markets = new String[0];

    @Option(names = "--all",
        description = "Begins with the first frame that is kept (default: with the next one that is committed).")
    private boolean isFromFirst;

    @Option(names = "--resume", paramLabel = "FILE",
        description = "Keeps how far it has come in this file, and goes on from there.")
    private Path resume;

    @Option(names = "--exec", paramLabel = "CMD",
        description = "Hands the frames to a command that 'sh -c' starts, in place of standard output; what it was given " +
            "counts as printed. Unlike with a pipe both end together and with one exit code, also as a service of systemd " +
            "(there with KillMode=mixed).")
    private String exec;

    @Option(names = "--journal", paramLabel = "DIR",
        description = "Keeps all that it reads in a journal of its own, each frame before it is printed. The next run goes on " +
            "from there, without --resume. 'belay verify' and the other tools for journals read it.")
    private Path journal;

    @Option(names = "--archive", paramLabel = "PLACE",
        description = "Cold tier for what retention has deleted, as belay.files.cold names it. With --all it begins there. " +
            "Keys and server of S3 are those of the saved configuration, or of the variables AWS_*.")
    private String archive;

    @Option(names = "--when-gone", paramLabel = "WHAT", defaultValue = "stop",
        description = "When retention has deleted the next frame of a market, or what was read is of another history: stop, or " +
            "go on with the oldest or the newest frame of that market, which standard error tells (default: ${DEFAULT-VALUE}).")
    private WhenGone whenGone;

    @Option(names = "--limit", paramLabel = "COUNT", description = "Ends after so many frames.")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--from", paramLabel = "HOST:PORT",
        description = "Reads from another machine, where 'belay serve' runs beside a node. Of several, as in a:40500,b:40500, " +
            "it asks the next one when one is silent or has no node.")
    private String server;

    @Option(names = "--name", paramLabel = "NAME", defaultValue = "",
        description = "Under which 'belay status' shows it, and old files may be kept for it (belay.readers.keep.bytes). Of " +
            "one name there is one reader; with --from a later one takes its place.")
    private String name;

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the media driver that the node uses (default: Aeron's own default). With --from it is one " +
            "of this machine, and not needed.")
    private String aeronDirectory;

    @Mixin
    private LinkOptions link;

    @Option(names = "--node", paramLabel = "NAME",
        description = "Node to read from (default: the one that owns most of the markets).")
    private String nodeName;

    @Option(names = "--format", defaultValue = "text", description = "text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Option(names = "--payload", defaultValue = "text",
        description = "How the bytes are shown: text, hex, base64 or none; text: in hexadecimal where they are not " +
            "printable UTF-8 (default: ${DEFAULT-VALUE}).")
    private Payload payload;

    @Spec
    private CommandSpec spec;
    private Line line;
    private PrintWriter out;
    private String place;
    private long storedNs;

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
                spec.commandLine(), "--from wants HOST:PORT, as in 10.0.0.7:" + ServeCommand.PORT + ", not '" + server + "'");
        }

        if (null != server && null != nodeName)
        {
            throw new ParameterException(spec.commandLine(), "--node chooses among the nodes of this machine, but --from reads " +
                "from another one: give --node to 'belay serve' there");
        }

        if (name.length() > NAME_LENGTH_MAX || name.chars().anyMatch(Character::isISOControl))
        {
            throw new ParameterException(
                spec.commandLine(), "--name wants at most " + NAME_LENGTH_MAX + " characters, on one line");
        }

        if (null != exec && exec.isBlank())
        {
            throw new ParameterException(spec.commandLine(), "--exec wants a command, and got an empty one");
        }

        if (null != journal && WhenGone.STOP != whenGone)
        {
            throw new ParameterException(spec.commandLine(), "--journal keeps a copy without a gap, so it cannot jump: leave " +
                "out --when-gone, and begin another directory when it stops");
        }

        line = format.newLine();
        try (Stop stop = new Stop(); // Closed last, so that the process does not exit before the others are.
            ResumeFile file = null == resume ? null : ResumeFile.open(resume);
            BelayReader reader = BelayReader.connect(context(null == file ? Map.of() : file.load()));
            FedCommand command = null == exec ? null : FedCommand.start(exec))
        {
            out = null == command ? spec.commandLine().getOut() : command.input();
            // Save the starting position, so that the next run misses nothing even if this one reads no frame.
            store(file, reader);
            long left = limit;
            boolean isOwed = false;
            while (left > 0 && !stop.isAsked())
            {
                final int count = reader.await(this::print, (int)Math.min(BATCH, left), PATIENCE_NS);
                left -= count;
                if (null == command ? OutputReader.isGone(out) : command.isOver())
                {
                    return null == command ? ExitCodes.OUTPUT_CLOSED : command.end(spec.commandLine().getErr());
                }

                isOwed |= count > 0;
                if (isOwed && left > 0 && System.nanoTime() - storedNs >= STORE_NS)
                {
                    store(file, reader);
                    isOwed = false;
                }

                tellWhere(reader.nodeName());
            }

            final int code = null == command ? ExitCodes.OK : command.end(spec.commandLine().getErr());
            if (ExitCodes.OK == code) // A failed command may have missed the last frames, so let the next run repeat them.
            {
                store(file, reader);
            }

            return code;
        }
    }

    private void store(final ResumeFile file, final BelayReader reader)
    {
        if (null != file)
        {
            file.store(reader.positions());
        }

        reader.store();

        storedNs = System.nanoTime();
    }

    private void tellWhere(final String node)
    {
        if (null != place && !place.equals(node))
        {
            final PrintWriter err = spec.commandLine().getErr();
            err.println(node.isEmpty() ? "belay: " + lost() + " (Ctrl-C ends)" : "belay: going on at node '" + node + "'");
            err.flush();
        }

        place = node;
    }

    private String lost()
    {
        return null == server ?
            "node '" + place + "' is gone; waiting for it, or for another one beside its media driver" :
            "no word from server " + server + ", or from its nodes; waiting for them";
    }

    private BelayReader.Context context(final Map<String, ReadPosition> known)
    {
        final BelayReader.Context context = new BelayReader.Context()
            .aeronDirectoryName(aeronDirectory).node(nodeName).from(server).name(name).liveOnly(!isFromFirst).journal(journal)
            .whenGone(whenGone).jumpHandler((jump) -> FilesAction.warn(spec.commandLine().getErr(), jump.toString()));
        if (null != server)
        {
            context.link(link.config()).aeronDirectoryName(link.driverOrOwn(aeronDirectory));
        }

        if (null != archive)
        {
            context.archive(new FilesSettings(new ConfigOptions().settings()).coldTier(archive).archive());
        }

        try
        {
            return context.positions(known).markets(markets);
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
        payload.print(line, "bytes", frame.buffer(), frame.offset(), frame.length());
        out.println(line.take());
    }
}
