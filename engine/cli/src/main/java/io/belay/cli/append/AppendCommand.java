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
    header = "Appends each line of a file or standard input as a frame.",
    description = {
        "Appends each line of FILE, or of standard input, to a market as one frame, and prints its outcome: DURABLE, REFUSED " +
            "or UNKNOWN. Use it in scripts and to try Belay. Each append completes before the next is sent, so use the Java " +
            "client for more than a few hundred appends per second.",
        "",
        "The command continues after a REFUSED or UNKNOWN line, unless --stop is given or the node is lost. It then prints the " +
            "counts of outcomes, and the first line that was not sent, on standard error.",
        "",
        "The bytes of a line are stored unchanged, in any character set. The line terminator (LF or CR LF) and a UTF-8 " +
            "byte-order mark at the start of the input are removed. An empty line becomes an empty frame, and the last line " +
            "needs no terminator. UTF-16 input is rejected."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:all lines are DURABLE",
        "2:invalid command line",
        "4:the media driver or node is not running, or was lost",
        "5:at least one line is not DURABLE",
        "6:the file or market does not exist, the file cannot be read, or another node owns the market",
        "70:internal error",
        "74:the outcomes cannot be written, for example because the disk is full",
        "130:interrupted (Ctrl-C)",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
public final class AppendCommand implements Callable<Integer>
{
    @Option(names = "--market", required = true, paramLabel = "NAME", description = "Market to append to.")
    private String marketName;

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the node's media driver (default: Aeron's default directory).")
    private String aeronDirectory;

    @Option(names = "--node", paramLabel = "NAME",
        description = "Node to connect to. Needed only if several nodes share the media driver.")
    private String nodeName;

    @Option(names = "--remote",
        description = "Connect to a node on another machine if it owns the market, or if the local node fails. The addresses " +
            "come from belay.node.NAME.clients in the nodes' configuration.")
    private boolean isRemote;

    @Option(names = "--to", split = ",", paramLabel = "NAME=HOST:PORT",
        description = "Like --remote, but with explicit node addresses, separated by commas. This machine then needs neither a " +
            "node nor a running media driver.")
    private Map<String, String> remoteNodes = Map.of();

    @Mixin
    private LinkOptions link;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "2s",
        description = "How long to wait for each outcome before reporting UNKNOWN, such as 500ms or 2s (default: " +
            "${DEFAULT-VALUE}). Until then the line is retried while the node is unavailable, without creating a duplicate; " +
            "10m leaves time to restart a node. The command always exits if the media driver stops, including one that is " +
            "embedded in the node.")
    private String timeout;

    @Option(names = "--connect-timeout", paramLabel = "DURATION", defaultValue = "5s",
        description = "How long to wait for a node, and then for the market's owner, before sending the first line (default: " +
            "${DEFAULT-VALUE}).")
    private String connectTimeout;

    @Option(names = "--stop",
        description = "Stop at the first line that is not DURABLE (default: continue, and print one outcome per line).")
    private boolean stopsOnFailure;

    @Option(names = "--held",
        description = "Also print the time until the early acknowledgement, when both nodes had received the line but not yet " +
            "fsynced it: held-us in text, heldNs in JSON. There is no early acknowledgement at W=1, or before the owner's next " +
            "heartbeat has requested it from the standby.")
    private boolean printsHeldTime;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Parameters(arity = "0..1", paramLabel = "FILE", converter = InputPath.class,
        description = "File with the lines to append (default: standard input).")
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
            .connectTimeoutNs(ChangeOptions.timeoutNs(spec, "--connect-timeout", connectTimeout, "must be greater than zero"))
            .outcomeTimeoutNs(ChangeOptions.timeoutNs(spec, timeout, "leaves no time for an outcome"));
        if (null != nodeName)
        {
            context.node(nodeName);
        }

        configureRemoteNodes(context);
        final OutcomePrinter printer = new OutcomePrinter(spec.commandLine().getOut(), Format.JSON == format);
        if (printsHeldTime)
        {
            context.heldHandler(printer);
        }

        try (InputStream input = open();
            BelayClient client = BelayClient.connect(context))
        {
            return new LineAppender(client, printer, spec.commandLine().getErr(), stopsOnFailure)
                .run(marketName, new ByteLineReader(input, client.frameLengthMax()));
        }
    }

    private void configureRemoteNodes(final BelayClient.Context context)
    {
        context.remote(isRemote);
        if (isRemote || !remoteNodes.isEmpty())
        {
            context.link(link.config())
                .aeronDirectoryName(remoteNodes.isEmpty() ? aeronDirectory : link.driverDirectoryOrNull(aeronDirectory));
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
