package io.belay.cli.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.cli.common.InputPath;
import io.belay.cli.common.MachineOptions;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.cli.watch.MonitoredStores;
import io.belay.journal.OutputFile;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code belay dashboard} command, which serves a web page with the state of the cluster. */
@Command(
    name = "dashboard",
    header = "Serves a live web dashboard of the cluster.",
    description = "Shows the information of 'belay cluster status' with charts over time, and the readers, stores, files, " +
        "errors and events of this machine's nodes. The page is read-only and loads no external resources.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the page was written (--out)",
        "2:invalid command line, configuration or saved status",
        "6:cannot listen on the address",
        "143:terminated (SIGTERM)"},
    mixinStandardHelpOptions = true)
public final class DashboardCommand implements Callable<Integer>
{
    private static final String HTML = "text/html; charset=utf-8";

    @Option(names = "--listen", paramLabel = "HOST:PORT", defaultValue = "127.0.0.1:9465",
        description = "Address to listen on. There is no authentication: anyone who can reach it can see everything (default: " +
            "${DEFAULT-VALUE}).")
    private String listen;

    @Option(names = "--from", paramLabel = "FILE", converter = InputPath.class,
        description = "Displays the saved output of 'belay status' or 'belay cluster status' with --format json, with or " +
            "without --watch. No node needs to be running.")
    private Path savedStatusFile;

    @Option(names = "--out", paramLabel = "FILE", description = "Writes the page and its data to a single HTML file, and exits.")
    private Path out;

    @Option(names = "--show-keys", paramLabel = "true|false", arity = "1",
        description = "Whether the heat map of a store shows keys, which are user data (default: only if --listen is a " +
            "loopback address).")
    private Boolean showsKeys;

    @Mixin
    private AllowedHosts hosts;

    @Mixin
    private MachineOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        try (GracefulStop gracefulStop = new GracefulStop())
        {
            return run(gracefulStop);
        }
    }

    private int run(final GracefulStop gracefulStop) throws IOException
    {
        final OutputFile file = null == out ? null : OutputFile.of(out);
        final WebServer server = new WebServer(spec, listen, hosts);
        if (null != savedStatusFile)
        {
            return serveOrWrite(DashboardPage.of(DashboardPage.samplesIn(savedStatusFile)), file, server, gracefulStop);
        }

        final Settings settings = options.settings();
        ProcessLog.configure(settings);
        try (DashboardData data = new DashboardData(settings, options.nodes(settings),
            new MonitoredStores(settings, ProcessLog.of(spec)));
            HeatData heat = new HeatData(settings, options.nodes(settings), null == showsKeys ? server.isLoopback() : showsKeys))
        {
            server.with("/heat.json",
                (acceptHeader) -> new WebServer.Response(HttpURLConnection.HTTP_OK, "application/json", heat.json()));
            server.with("/data.json", (acceptHeader) ->
            {
                final String json = data.json();

                return new WebServer.Response(HttpURLConnection.HTTP_OK, "application/json", json);
            });

            return serveOrWrite(DashboardPage.of(null == file ? List.of() : List.of(data.json())), file, server, gracefulStop);
        }
    }

    private static int serveOrWrite(final String page, final OutputFile file, final WebServer server,
        final GracefulStop gracefulStop)
        throws IOException
    {
        if (null == file)
        {
            server.with("/", (acceptHeader) -> new WebServer.Response(HttpURLConnection.HTTP_OK, HTML, page))
                .run("/", gracefulStop);
        }
        else
        {
            file.write((stream) -> stream.write(page.getBytes(UTF_8)));
        }

        return ExitCodes.OK;
    }
}
