package io.belay.cli.readers;

import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.belay.cli.journal.output.Stop;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameServer;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.ServiceManager;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code belay serve}: streams committed frames to readers on other machines. */
@Command(
    name = "serve",
    header = "Sends committed frames to readers on other machines.",
    description = {
        "Reads the nodes of this machine as 'belay read' does, and sends what readers elsewhere ask for with " +
            "'belay read --from HOST:PORT'. It is a process of its own, so that no node notices it or its end; readers go on " +
            "where they were when it is back.",
        "Where the media driver seals, only who has its secret is heard: see 'belay link'. Else whoever can reach the port " +
            "can read all markets."},
    footerHeading = "%nExit codes:%n",
    footer = {
        "  2 wrong command line, 4 no media driver there, 6 cannot listen there,",
        "  130 interrupted, 143 terminated (SIGTERM)."
    },
    mixinStandardHelpOptions = true)
public final class ServeCommand implements Callable<Integer>
{
    static final String PORT = "40500";

    @Option(names = "--listen", paramLabel = "HOST:PORT", defaultValue = "0.0.0.0:" + PORT,
        description = "Address of this machine for the requests of readers, UDP (default: ${DEFAULT-VALUE}).")
    private String listen;

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the media driver that the nodes use (default: Aeron's own default).")
    private String aeronDirectory;

    @Option(names = "--node", paramLabel = "NAME",
        description = "Node to read from (default: the one that owns most of the markets that are asked for).")
    private String nodeName;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        if (!listen.matches(".+:\\d{1,5}"))
        {
            throw new ParameterException(
                spec.commandLine(), "--listen wants HOST:PORT, as in 10.0.0.7:" + PORT + ", not '" + listen + "'");
        }

        final PrintWriter out = spec.commandLine().getOut();
        final PrintWriter err = spec.commandLine().getErr();
        final BelayReader.Context context =
            new BelayReader.Context().aeronDirectoryName(aeronDirectory).node(nodeName);
        try (Stop stop = new Stop();
            FrameServer server = FrameServer.launch(context, listen, (error) -> warn(err, error)))
        {
            out.println("READY serve endpoint=" + server.endpoint());
            out.flush();
            ServiceManager.tellReady(System.getenv(), err);
            server.run(stop::isAsked);
        }

        return ExitCodes.OK;
    }

    private static void warn(final PrintWriter err, final Throwable error)
    {
        err.println("belay: " + error.getMessage());
        err.flush();
    }
}
