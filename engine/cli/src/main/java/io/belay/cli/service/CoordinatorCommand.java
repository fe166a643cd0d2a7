package io.belay.cli.service;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.cli.common.Defines;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.InputPath;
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
import io.belay.support.process.ServiceManager;
import io.belay.support.process.StopSignal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code belay coordinator}: runs one member of the coordinator cluster until the process is stopped. */
@Command(
    name = "coordinator",
    header = "Runs a member of the group that decides which node goes on alone.",
    hidden = true, // The list of commands fills a screen: its last line names this one.
    description = {
        "Runs one of 1, 3 or 5 members that decide which of a market's two nodes goes on alone, when each has lost the other " +
            "(belay.market.standby.lost=ARBITER). They decide as long as more than half of them run.",
        "Keys: belay.coordination.members=c1@HOST:PORT,c2@HOST:PORT,c3@HOST:PORT, the same for all coordinators and nodes; " +
            "belay.coordination.member=c1; belay.coordination.directory=DIR. Each member uses " + GroupMembers.PORT_COUNT +
            " UDP ports, from PORT on: open them between coordinators and nodes, and to nobody else. They answer nodes at " +
            "their endpoints. With belay.link.secret.file all that is sealed: see 'belay link'.",
        "A node that has belay.coordination.member runs that member itself."},
    footerHeading = "%nExit codes:%n",
    footer = {
        "  2 wrong command line or configuration, 6 directory or port in use, or a bad",
        "  secret file, 70 it has ended by itself: start it again, 130 interrupted",
        "  (Ctrl-C), 143 terminated (SIGTERM)."
    },
    mixinStandardHelpOptions = true)
public final class CoordinatorCommand implements Callable<Integer>
{
    @Parameters(arity = "0..*", paramLabel = "FILE", converter = InputPath.class,
        description = "Property files with belay.coordination.* keys; those of a node may stand there, too. " +
            "The later wins, environment variables win over files, -D over all.")
    private final List<Path> files = new ArrayList<>();

    @Option(names = "--print-config", description = "Prints every key with its value and where that came from, and ends.")
    private boolean printConfig;

    @Mixin
    private Defines defines;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final Settings settings = Settings.load(files, System.getenv(), System.getProperties(), defines.values());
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
        final AtomicBoolean hasEnded = new AtomicBoolean();
        try (StopSignal stop = new StopSignal();
            Link link = Link.open(linkConfig);
            Coordinator member = Coordinator.prepare(config.members(), config.name(), config.directory(),
                (context) -> DriverLaunch.of(context, link), (error) -> say(config.name(), error), () -> end(hasEnded, stop)))
        {
            if (null != link)
            {
                link.warnings().forEach((warning) -> FilesAction.warn(spec.commandLine().getErr(), "WARNING " + warning));
            }

            member.start(new Others());
            out.println("READY coordinator member=" + member + " pid=" + ProcessHandle.current().pid() +
                " members=" + config.members().all().size() + " dir=" + config.directory());
            out.flush();
            ServiceManager.tellReady(System.getenv(), spec.commandLine().getErr());
            stop.await();
        }

        return hasEnded.get() ? ExitCodes.INTERNAL : ExitCodes.OK;
    }

    /** Logs when the coordinator cluster loses or regains its quorum, as seen by this coordinator. */
    private final class Others implements CoordinatorLog.Listener
    {
        @Override
        public void onLost(final NoCoordinatorException loss)
        {
            print("this member waits for others: they decide nothing until more than half of them run");
        }

        @Override
        public void onFound(final NoCoordinatorException loss)
        {
            print("this member takes part now: the coordinators decide");
        }
    }

    private void print(final String text)
    {
        spec.commandLine().getErr().println("belay: " + text);
        spec.commandLine().getErr().flush();
    }

    private static void end(final AtomicBoolean hasEnded, final StopSignal stop)
    {
        hasEnded.set(true);
        stop.raise();
    }

    private void say(final String name, final Throwable error)
    {
        if (!NodeCoordinator.isRoutine(error))
        {
            print(NodeCoordinator.inWords(name, error));
        }
    }
}
