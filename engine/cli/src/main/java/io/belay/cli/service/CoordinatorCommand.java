package io.belay.cli.service;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.cli.common.DefineOptions;
import io.belay.cli.common.InputPath;
import io.belay.cli.log.ProcessLog;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.Coordinator;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.coordination.server.NoCoordinatorException;
import io.belay.driver.DriverLaunch;
import io.belay.driver.Link;
import io.belay.driver.LinkConfig;
import io.belay.driver.TimerSlack;
import io.belay.node.CoordinatorConfig;
import io.belay.node.NodeCoordinator;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.LinkSettings;
import io.belay.support.internal.CopyOnWrite;
import io.belay.support.process.ServiceManager;
import io.belay.support.process.StopSignal;
import io.belay.support.thread.Daemons;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/** {@code belay coordinator}: runs one member of the coordinator cluster until the process is stopped. */
@Command(
    name = "coordinator",
    header = "Runs a coordinator, which arbitrates automatic failover.",
    description = {
        "Runs one member of the coordinator cluster, a Raft group of 1, 3 or 5 members. When a market's owner and standby lose " +
            "contact, the coordinators decide which of the two may run degraded, at W=1 (belay.market.standby.lost=ARBITER). " +
            "They can decide as long as a majority is running.",
        "",
        "A node with belay.coordination.member set runs that coordinator in its own process, so use this command on machines " +
            "without a node.",
        "",
        "Required settings:",
        "  belay.coordination.members=c1@HOST:PORT,c2@HOST:PORT,c3@HOST:PORT",
        "  belay.coordination.member=c1",
        "  belay.coordination.directory=DIR",
        "",
        "The member list must be the same for all coordinators and nodes. Each coordinator uses " + GroupMembers.PORT_COUNT +
            " consecutive UDP ports, starting at PORT; open them only to coordinators and nodes. Responses to a node go to its " +
            "endpoint. With belay.link.secret.file all this traffic is encrypted; see 'belay link'."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "2:invalid command line or configuration",
        "6:the directory or a port is in use, or the secret file is invalid",
        "70:the coordinator failed; restart it",
        "130:interrupted (Ctrl-C)",
        "143:terminated (SIGTERM)"},
    mixinStandardHelpOptions = true)
public final class CoordinatorCommand implements Callable<Integer>
{
    @Parameters(arity = "0..*", paramLabel = "FILE", converter = InputPath.class,
        description = "Properties files with belay.coordination.* settings. They may also contain node settings. A later file " +
            "overrides an earlier one, environment variables override files, and -D overrides everything.")
    private final List<Path> files = new ArrayList<>();

    @Option(names = "--print-config", description = "Print every setting with its value and source, and exit.")
    private boolean printConfig;

    @Mixin
    private DefineOptions defineOptions;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final Settings settings = Settings.load(files, System.getenv(), System.getProperties(), defineOptions.values());
        ProcessLog.configure(settings);
        final CoordinatorConfig config = CoordinatorConfig.from(settings);
        final LinkConfig linkConfig = LinkSettings.from(settings);
        final PrintWriter out = spec.commandLine().getOut();
        if (printConfig)
        {
            settings.listing().forEach(out::println);
            out.flush();

            return ExitCodes.OK;
        }

        TimerSlack.setNs(1);
        NodeCoordinator.keepStacksOffStandardError();
        final AtomicBoolean hasTerminated = new AtomicBoolean();
        try (StopSignal stop = new StopSignal();
            Link link = Link.open(linkConfig);
            Coordinator coordinator = Coordinator.prepare(config.members(), config.name(), config.directory(),
                (context) -> DriverLaunch.of(context, link), (error) -> logError(config.name(), error),
                () -> onTerminated(hasTerminated, stop)))
        {
            if (null != link)
            {
                link.warnings().forEach((warning) -> log(WARNING, "WARNING " + warning));
            }

            CopyOnWrite.warning(config.directory()).ifPresent((warning) -> log(WARNING, warning));
            coordinator.start(new QuorumListener());
            ProcessLog.printReady(out, "READY coordinator member=" + coordinator + " pid=" + ProcessHandle.current().pid() +
                " members=" + config.members().all().size() + " dir=" + config.directory());
            ServiceManager.notifyReady(System.getenv(), spec.commandLine().getErr());
            stop.await();
        }

        return hasTerminated.get() ? ExitCodes.INTERNAL : ExitCodes.OK;
    }

    /** Logs when the coordinator cluster loses or regains its quorum, as seen by this coordinator. */
    private final class QuorumListener implements CoordinatorLog.Listener
    {
        @Override
        public void onUnreachable(final NoCoordinatorException loss)
        {
            log(WARNING,
                "this coordinator is waiting for a quorum: no decisions are made until a majority of the coordinators is " +
                "running");
        }

        @Override
        public void onReachable(final NoCoordinatorException loss)
        {
            log(INFO, "this coordinator has joined a quorum: the coordinators can make decisions");
        }
    }

    private void log(final System.Logger.Level level, final String text)
    {
        ProcessLog.of(spec).log(level, text);
    }

    private static void onTerminated(final AtomicBoolean hasTerminated, final StopSignal stop)
    {
        hasTerminated.set(true);
        stop.raise();
        Daemons.create("belay-halt", () -> stop.haltUnlessClosed(ExitCodes.INTERNAL)).start(); // Closing may wait for the disk.
    }

    private void logError(final String name, final Throwable error)
    {
        if (!NodeCoordinator.isRoutine(error))
        {
            log(ERROR, NodeCoordinator.inWords(name, error));
        }
    }
}
