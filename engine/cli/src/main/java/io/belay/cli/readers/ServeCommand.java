package io.belay.cli.readers;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.cli.common.DefineOptions;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameServer;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.ServiceManager;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import static java.lang.System.Logger.Level.WARNING;

/** {@code belay serve}: streams committed frames to readers on other machines. */
@Command(
    name = "serve",
    header = "Streams committed frames to readers on other machines.",
    description = {
        "Serves committed frames from this machine's nodes to remote readers, which connect with 'belay read --from " +
            "HOST:PORT'. Run it on each node's machine. It is a separate process that reads like 'belay read', so its failure " +
            "does not affect a node. After a restart, readers continue from their positions.",
        "",
        "If the media driver encrypts its links, only readers that have a secret can connect; see 'belay link'. Otherwise " +
            "anyone who can reach the port can read all markets."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "2:invalid command line",
        "4:the media driver is not running",
        "6:cannot listen on the address",
        "130:interrupted (Ctrl-C)",
        "143:terminated (SIGTERM)"},
    mixinStandardHelpOptions = true)
public final class ServeCommand implements Callable<Integer>
{
    static final String PORT = "40500";

    @Option(names = "--listen", paramLabel = "HOST:PORT", defaultValue = "0.0.0.0:" + PORT,
        description = "Local UDP address on which to accept readers (default: ${DEFAULT-VALUE}).")
    private String listen;

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the nodes' media driver (default: Aeron's default directory).")
    private String aeronDirectory;

    @Option(names = "--node", paramLabel = "NAME",
        description = "Node to read from (default: the node that owns most of the requested markets).")
    private String nodeName;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        if (!listen.matches(".+:\\d{1,5}"))
        {
            throw new ParameterException(
                spec.commandLine(), "--listen must be HOST:PORT, such as 10.0.0.7:" + PORT + ", not '" + listen + "'");
        }

        ProcessLog.configure(logSettings());
        final System.Logger log = ProcessLog.of(spec);
        final PrintWriter out = spec.commandLine().getOut();
        final PrintWriter err = spec.commandLine().getErr();
        final BelayReader.Context context =
            new BelayReader.Context().aeronDirectoryName(aeronDirectory).node(nodeName);
        try (GracefulStop gracefulStop = new GracefulStop();
            FrameServer server = FrameServer.launch(context, listen, (error) -> log.log(WARNING, error.getMessage())))
        {
            ProcessLog.printReady(out, "READY serve endpoint=" + server.endpoint());
            ServiceManager.notifyReady(System.getenv(), err);
            server.run(gracefulStop::isRequested);
        }

        return ExitCodes.OK;
    }

    /** This command needs no configuration, so it must also start if the saved one is unreadable. */
    private static Settings logSettings()
    {
        try
        {
            return new DefineOptions().load(null);
        }
        catch (final ConfigException ex)
        {
            return new DefineOptions().load(List.of());
        }
    }
}
