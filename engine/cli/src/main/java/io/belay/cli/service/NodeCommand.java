package io.belay.cli.service;

import io.belay.cli.common.DefineOptions;
import io.belay.cli.common.InputPath;
import io.belay.cli.log.ProcessLog;
import io.belay.driver.TimerSlack;
import io.belay.node.ConfigException;
import io.belay.node.Node;
import io.belay.node.NodeConfig;
import io.belay.node.NodeCoordinator;
import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.node.ReloadableConfig;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.runtime.NodeEventLog;
import io.belay.support.internal.log.Loggers;
import io.belay.support.process.ServiceManager;
import io.belay.support.process.StopSignal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

/**
 * {@code belay node}: runs a node until the process is stopped. If the media driver is lost, the node restarts within the same
 * process.
 */
@Command(
    name = "node",
    header = "Runs a node, which stores and replicates markets.",
    description = {
        "Runs a node, the server process of Belay. A node is the owner of some markets and the standby of others, and stores " +
            "all of them in one journal in belay.dir. It needs a running media driver ('belay driver'), unless " +
            "belay.driver.embedded is set.",
        "",
        "The node prints a READY line once it has started, and runs until it is stopped. On SIGTERM it first hands its markets " +
            "over to their standbys where possible. 'belay config docs' lists all settings."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:normal exit",
        "2:invalid command line or configuration",
        "3:the journal is corrupt",
        "4:no media driver is running at start-up (the node waits for a driver that is lost later)",
        "6:the directory, port or node name is in use, the secret file is invalid, or encryption is required but not enabled",
        "70:internal error or disk failure; restart the node",
        "130:interrupted (Ctrl-C)",
        "143:terminated (SIGTERM)"},
    mixinStandardHelpOptions = true)
public final class NodeCommand implements Callable<Integer>
{
    @Parameters(arity = "1..*", paramLabel = "FILE", converter = InputPath.class,
        description = "Properties files with belay.* and aeron.* settings. A later file overrides an earlier one, environment " +
            "variables (such as BELAY_DIR for belay.dir) override files, and -D overrides everything.")
    private List<Path> files;

    @Option(names = "--print-config", description = "Print every setting with its value and source, and exit.")
    private boolean printConfig;

    @Mixin
    private DefineOptions defineOptions;

    @Spec
    private CommandSpec spec;

    /** A copy, because a running media driver sets some of its own. */
    private final Properties systemProperties = new Properties();

    @Override
    @SuppressWarnings("try") // The resource only keeps the journal locked between restarts.
    public Integer call() throws Exception
    {
        systemProperties.putAll(System.getProperties());
        final Settings settings = Settings.load(files, System.getenv(), systemProperties, defineOptions.values());
        final ReloadableConfig source = configOf(settings);
        final NodeConfig config = source.config();
        settings.warnings()
            .forEach((warning) -> ProcessLog.of(spec).log(WARNING, "WARNING " + warning));
        if (printConfig)
        {
            settings.listing().forEach(spec.commandLine().getOut()::println);
            spec.commandLine().getOut().flush();

            return ExitCodes.OK;
        }

        TimerSlack.setNs(1);
        NodeCoordinator.keepStacksOffStandardError();
        try (StopSignal stop = new StopSignal();
            NodeCoordinator coordinator = new NodeCoordinator(config);
            AutoCloseable journalLock = config.keepJournal())
        {
            final long timeoutNs = config.driverTimeoutNs();
            NodeFailure failure = run(source, coordinator, stop, (waitedNs) -> !stop.isProcessExiting() && waitedNs <= timeoutNs);
            while (null != failure && failure.isPassing() && !stop.isProcessExiting())
            {
                failure = run(source, coordinator, stop, (waitedNs) -> !stop.isProcessExiting());
            }

            return null == failure ? ExitCodes.OK : failure.kind().exitCode();
        }
    }

    private Settings loadAgain()
    {
        for (final Path file : files)
        {
            if (Files.exists(file) && !Files.isRegularFile(file))
            {
                throw new ConfigException(file + " cannot be read again: start the node with a regular file");
            }
        }

        return Settings.load(files, System.getenv(), systemProperties, defineOptions.values());
    }

    private ReloadableConfig configOf(final Settings settings)
    {
        try
        {
            ProcessLog.configure(settings);

            return new ReloadableConfig(settings, this::loadAgain);
        }
        catch (final ConfigException ex)
        {
            if (!printConfig && settings.has("belay.dir"))
            {
                NodeEventLog.logFailedStart(settings.path("belay.dir"), ex.getMessage());
            }

            throw ex;
        }
    }

    /**
     * Starts the node, runs it until it stops, and closes it completely.
     *
     * @return the failure that stopped the node, or null if it was asked to stop.
     */
    private NodeFailure run(
        final ReloadableConfig source,
        final NodeCoordinator coordinator,
        final StopSignal stop,
        final LongPredicate shouldKeepWaiting)
    {
        final NodeConfig config = source.config();
        final AtomicReference<NodeFailure> failure = new AtomicReference<>();
        try (Node node =
            Node.launch(config, (cause) -> onFailure(cause, failure, stop), shouldKeepWaiting, coordinator))
        {
            node.enableReload(source);
            System.gc(); // Promote start-up objects now: a collection under load then takes 2 to 10 ms instead of 35 to 95.
            config.scheduling().standaloneCompiler(config.driverProfile(), config.idle())
                .applyDefault(Loggers.lines(ProcessLog.of(spec)));
            printReady(node, config, new PrintWriter(System.out, false, StandardCharsets.UTF_8));
            ServiceManager.notifyReady(System.getenv(), spec.commandLine().getErr());
            while (null == failure.get() && !stop.isProcessExiting())
            {
                stop.await();
            }

            logFailure(failure.get());
            if (null == failure.get())
            {
                node.leave();
                coordinator.close(); // Before the node, the order that a node uses for a coordinator that it owns.
            }
        }
        catch (final RuntimeException ex)
        {
            if (!stop.isProcessExiting() &&
                !(ex instanceof NodeRefusedException refusal && NodeFailure.Kind.DRIVER_LOST == refusal.kind()))
            {
                throw ex;
            }

            failure.compareAndSet(null, new NodeFailure(NodeFailure.Kind.DRIVER_LOST, ex.getMessage(), ex));
            logFailure(stop.isProcessExiting() ? null : failure.get());
        }

        return failure.get();
    }

    /** Handles a failure of the node. Called on a separate thread. */
    private static void onFailure(
        final NodeFailure cause, final AtomicReference<NodeFailure> failure, final StopSignal stop)
    {
        failure.set(cause);
        stop.raise();
        if (!cause.isPassing())
        {
            stop.haltUnlessClosed(cause.kind().exitCode()); // Exit even if a disk hangs, so that a supervisor can restart it.
        }
    }

    private void logFailure(final NodeFailure failure)
    {
        if (null != failure)
        {
            ProcessLog.of(spec).log(ERROR, failure.withoutRestart() +
                (failure.isPassing() ? "; the node restarts automatically as soon as a media driver is running" : ""));
        }
    }

    private static void printReady(final Node node, final NodeConfig config, final PrintWriter out)
    {
        ProcessLog.printReady(out, "READY node=" + config.self().name() + " pid=" + ProcessHandle.current().pid() + " endpoint=" +
            config.self().endpoint() + " markets=" + config.markets().size() + " dir=" + config.directory() +
            " aeron.dir=" + node.aeronDirectory() + String.format(Locale.ROOT, " journalId=%016x", node.journalId()) +
            " linkDriver=" + (node.hasPrivateDriver() ? "private" : "shared") +
            " idle=" + config.idle() + (null == config.coordinator() ? "" : " coordinator=" + config.coordinator().name()) +
            " threading=" + config.threading() + " driver=" + (config.driverEmbedded() ? "embedded" : "separate"));
    }
}
