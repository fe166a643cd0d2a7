package io.belay.cli.append;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.InputPath;
import io.belay.cli.common.LinkOptions;
import io.belay.cli.journal.output.Format;
import io.belay.client.BelayClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code belay append}: appends lines of text as frames, for scripts and for trying Belay from a shell.
 */
@Command(
    name = "append",
    header = "Appends each line of a file or of standard input.",
    description = {
        "Appends each line of a file, or of standard input, as one frame, and prints how each ended before it sends the " +
            "next: programs that need more than some hundred a second use the client. It goes on after a line that is " +
            "REFUSED or UNKNOWN, unless --stop is given or the node is gone, and says on standard error how many there " +
            "were, and from which line on nothing was sent.",
        "The bytes of a line are stored as they are, in whatever character set. Not among them are the LF or CR LF " +
            "that ends it, and a UTF-8 byte-order mark at the very beginning. An empty line is an empty frame; the last " +
            "line needs no end. UTF-16 is refused."},
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 all DURABLE, 2 wrong command line, 4 no media driver or node there, or it",
        "  was lost, 5 one is not DURABLE, 6 not possible here: no such file or market,",
        "  it cannot be read, another node owns the market, 70 a defect,",
        "  74 outcomes cannot be written, as on a full disk, 130 interrupted,",
        "  141 nobody reads them any more."
    },
    mixinStandardHelpOptions = true)
public final class AppendCommand implements Callable<Integer>
{
    @Option(names = "--market", required = true, paramLabel = "NAME", description = "Market to append to.")
    private String marketName;

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the media driver that the node uses (default: Aeron's own default).")
    private String aeronDirectory;

    @Option(names = "--node", paramLabel = "NAME", description = "Node, when several share the driver.")
    private String nodeName;

    @Option(names = "--remote",
        description = "Goes to a node of another machine when the market is there, or the node here is dead: those that " +
            "belay.node.NAME.clients names in the configuration of the nodes.")
    private boolean isRemote;

    @Option(names = "--to", split = ",", paramLabel = "NAME=HOST:PORT",
        description = "Where such a node is, as --remote, for a machine whose nodes do not say so. It needs no node here, and " +
            "no running driver.")
    private Map<String, String> remoteNodes = Map.of();

    @Mixin
    private LinkOptions link;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "2s",
        description = "After which an outcome counts as UNKNOWN, with its unit: 500ms, 2s (default: ${DEFAULT-VALUE}). Until " +
            "then a line is sent again when its node was away, and is stored once: with 10m there is time to start that again. " +
            "The end of the media driver ends this command, also of one inside the node.")
    private String timeout;

    @Option(names = "--stop",
        description = "Stops at the first line that is not DURABLE (default: goes on, one outcome a line).")
    private boolean isToStop;

    @Option(names = "--held",
        description = "Also prints, as held-us or heldNs, after how long both machines held a line that was not yet on their " +
            "disks. No line has that at W=1, nor before the next heartbeat has told the standby that it is wanted.")
    private boolean isHeldShown;

    @Option(names = "--format", defaultValue = "text", description = "text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Parameters(arity = "0..1", paramLabel = "FILE", converter = InputPath.class,
        description = "Lines to append (default: standard input).")
    private Path file;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        ChangeOptions.checkMarketName(spec, marketName);
        final BelayClient.Context context = new BelayClient.Context()
            .clientName("belay-append")
            .aeronDirectoryName(aeronDirectory)
            .outcomeTimeoutNs(ChangeOptions.timeoutNs(spec, timeout, "leaves no time for an outcome"));
        if (null != nodeName)
        {
            context.node(nodeName);
        }

        nameRemoteNodes(context);
        final OutcomePrinter printer = new OutcomePrinter(spec.commandLine().getOut(), Format.JSON == format);
        if (isHeldShown)
        {
            context.heldHandler(printer);
        }

        try (InputStream input = open();
            BelayClient client = BelayClient.connect(context))
        {
            return new LineAppender(client, printer, spec.commandLine().getErr(), isToStop)
                .run(marketName, new ByteLines(input, client.frameLengthMax()));
        }
    }

    private void nameRemoteNodes(final BelayClient.Context context)
    {
        context.remote(isRemote);
        if (isRemote || !remoteNodes.isEmpty())
        {
            context.link(link.config())
                .aeronDirectoryName(remoteNodes.isEmpty() ? aeronDirectory : link.driverOrOwn(aeronDirectory));
        }

        try
        {
            remoteNodes.forEach(context::remoteNode);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ParameterException(spec.commandLine(), "--to: " + ex.getMessage(), ex);
        }
    }

    private InputStream open() throws IOException
    {
        if (null == file || InputPath.STANDARD_INPUT.equals(file))
        {
            return new FilterInputStream(System.in)
            {
                @Override
                public void close()
                {
                    // Standard input belongs to the process, which may still use it.
                }
            };
        }

        if (Files.isDirectory(file))
        {
            throw new FileSystemException(file.toString(), null, "is a directory");
        }

        return Files.newInputStream(file);
    }
}
