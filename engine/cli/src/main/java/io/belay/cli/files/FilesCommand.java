package io.belay.cli.files;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.FilesSettings;
import io.belay.cli.common.UnreachableException;
import io.belay.cli.journal.output.Stop;
import io.belay.driver.BelayDriver;
import io.belay.files.FilesConfig;
import io.belay.files.FilesFolder;
import io.belay.files.FilesProcess;
import io.belay.files.NodeHere;
import io.belay.files.pull.Announcement;
import io.belay.node.ConfigException;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.ServiceManager;
import io.belay.transport.Connector;
import io.belay.transport.DriverNodes;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code belay files}: the process that runs alongside a node to write the cold tier and distribute files, and the commands that
 * work with it.
 */
@Command(
    name = "files",
    header = "Writes a cold tier, and brings announced files to each machine.",
    hidden = true, // The list of commands fills a screen: its last line names this one.
    description = {
        "'belay files run' runs beside each node, with the node's configuration. With belay.files.cold it writes all markets " +
            "into S3 or a folder, from where 'belay rebuild' brings them back. With belay.files.market it pulls each " +
            "announced file into belay.files.dir, from the processes named in belay.node.NAME.files."},
    subcommands = {
        FilesCommand.Run.class, AnnounceCommand.Add.class, AnnounceCommand.Remove.class, FilesCommand.ListFiles.class,
        FilesCommand.Verify.class, FilesCommand.Pull.class, FilesCheckCommand.class},
    mixinStandardHelpOptions = true)
public final class FilesCommand implements Callable<Integer>
{
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "say what to do: run, check, add, rm, list, verify, or pull");
    }

    /** A running files process. Includes an embedded media driver if the machine has neither a node nor a running driver. */
    private static final class Running implements AutoCloseable
    {
        private final BelayDriver driver;
        private final FilesProcess process;

        Running(final FilesSettings settings, final FilesConfig config, final PrintWriter err) throws IOException
        {
            final NodeHere node = settings.nodeHere();
            final String named = settings.driverDirectory();
            driver = BelayDriver.launchWhereNoneRuns(named, settings.link());
            try
            {
                process = new FilesProcess(config, node, null == driver ? DriverNodes.driverDirectory(named) :
                    driver.aeronDirectoryName(), (words) -> FilesAction.warn(err, words));
            }
            catch (final IOException | RuntimeException ex)
            {
                CloseHelper.quietClose(driver);
                throw ex;
            }
        }

        @Override
        public void close()
        {
            CloseHelper.quietCloseAll(process, driver);
        }
    }

    /** {@code belay files run}: runs the files process. */
    @Command(
        name = "run",
        description = "Runs until it is told to stop. It waits for its node, and for a cold tier that fails; the node never " +
            "waits for it.",
        footer = {"Exit codes: 2 wrong command line or configuration, 6 the folder is in use, or",
            "the cold tier cannot be used or is another cluster's, 143 terminated."},
        mixinStandardHelpOptions = true)
    static final class Run implements Callable<Integer>
    {
        @Mixin
        private ConfigOptions options;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException
        {
            final FilesSettings settings = new FilesSettings(options.settings());
            final FilesConfig config = settings.config();
            final PrintWriter out = spec.commandLine().getOut();
            final PrintWriter err = spec.commandLine().getErr();
            try (Stop stop = new Stop();
                Running running = new Running(settings, config, err);
                AnnouncementSnapshots snapshots =
                    new AnnouncementSnapshots(settings, config, (text) -> FilesAction.warn(err, text)))
            {
                snapshots.start();
                Optional.ofNullable(settings.plaintextWarning()).ifPresent((text) -> FilesAction.warn(err, "WARNING " + text));
                out.println("READY files dir=" + config.folder() + (config.market().isEmpty() ? "" : " market=" +
                    config.market()) + (null == config.address() ? "" : " endpoint=" + config.address()) +
                    (null == config.coldTier() ? "" : " cold=" + config.coldTier()));
                out.flush();
                ServiceManager.tellReady(System.getenv(), err);
                while (!stop.isAsked())
                {
                    running.process.check();
                    LockSupport.parkNanos(10 * LOOK_NS);
                }
            }

            return ExitCodes.OK;
        }
    }

    /** {@code belay files list}: lists the published files. */
    @Command(
        name = "list",
        description = "Prints the announced files that this machine knows of, whether each is here, and the puller's counts.",
        footer = "Exit codes: 0 listed, 2 wrong command line or configuration.",
        mixinStandardHelpOptions = true)
    static final class ListFiles extends FilesAction
    {
        @Override
        protected int run() throws IOException
        {
            final Collection<Announcement> files = manifest().all();
            files.forEach((file) -> print(shelf.has(file) ? "here" : "missing", file));
            printState(files);

            return ExitCodes.OK;
        }
    }

    /** {@code belay files verify}: checks each local file against its digest. */
    @Command(
        name = "verify",
        description = "Reads each announced file, and prints those that are damaged or missing. The next walk of the puller, " +
            "or 'belay files pull', fetches them again.",
        footer = {"Exit codes: 0 all are good, 1 some are missing, 2 wrong command line or",
            "configuration, 3 some are damaged."},
        mixinStandardHelpOptions = true)
    static final class Verify extends FilesAction
    {
        @Override
        protected int run() throws IOException
        {
            final Map<String, Long> counts = new TreeMap<>(Map.of("good", 0L, "missing", 0L, "damaged", 0L));
            for (final Announcement file : manifest().all())
            {
                final Boolean isGood = shelf.verify(file);
                final String state = null == isGood ? "missing" : isGood ? "good" : "damaged";
                counts.merge(state, 1L, Long::sum);
                if (!Boolean.TRUE.equals(isGood))
                {
                    print(state, file);
                }
            }

            line.lead("kind", "summary");
            counts.forEach(line::number);
            printLine();

            return counts.get("damaged") > 0 ? ExitCodes.CORRUPTION :
                counts.get("missing") > 0 ? ExitCodes.NEGATIVE : ExitCodes.OK;
        }
    }

    /** {@code belay files pull}: downloads the missing files immediately. */
    @Command(
        name = "pull",
        description = "Fetches all missing announced files from the peers or the cold tier, and exits. It uses " +
            "'belay files run' if that is running.",
        footer = {"Exit codes: 0 all is here, 1 not all, 2 wrong command line or configuration,",
            "4 the announcements cannot be read."},
        mixinStandardHelpOptions = true)
    static final class Pull extends FilesAction
    {
        @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "1h",
            description = "After which it waits no more (default: ${DEFAULT-VALUE}).")
        private String timeout;

        /**
         * Returns the configuration with the cold tier if possible. A shell may lack the service's credentials for the cold tier,
         * but downloads from peers work without them.
         */
        private FilesConfig withColdTier()
        {
            try
            {
                return settings.config().withReadOnlyColdTier();
            }
            catch (final ConfigException ex)
            {
                warn(spec.commandLine().getErr(), "WARNING pulling from peers only, not from the cold tier: " + ex.getMessage());

                return config;
            }
        }

        /** Starts a files process, or returns null if another one is running, even one that has only just started. */
        private Running runUnlessTaken() throws IOException
        {
            try
            {
                return folder.isTaken() ? null : new Running(settings, withColdTier(), spec.commandLine().getErr());
            }
            catch (final IOException ex)
            {
                if (folder.isTaken())
                {
                    return null;
                }

                throw ex;
            }
        }

        @Override
        @SuppressWarnings("try") // The resource only has to stay open.
        protected int run() throws IOException
        {
            final long deadlineNs = System.nanoTime() + ChangeOptions.timeoutNs(spec, timeout, "leaves no time");
            try (Running own = runUnlessTaken())
            {
                folder.requireOwn();
                final long asked = folder.askForWalk();
                final long patienceNs = System.nanoTime() + 2 * Connector.TIMEOUT_NS;
                Map<String, Long> state = folder.state();
                while (state.getOrDefault(FilesFolder.ANSWERED, 0L) < asked && System.nanoTime() - deadlineNs < 0)
                {
                    if (!folder.isTaken() || (state.isEmpty() && System.nanoTime() - patienceNs > 0))
                    {
                        throw new UnreachableException("the puller has ended, or reaches no node: its standard error says why");
                    }

                    LockSupport.parkNanos(LOOK_NS);
                    state = folder.state();
                }

                final Collection<Announcement> files = manifest().all();
                files.stream().filter((file) -> !shelf.has(file)).forEach((file) -> print("missing", file));
                printState(files);

                return state.getOrDefault(FilesFolder.ANSWERED, 0L) >= asked && 1 == state.get(FilesFolder.COMPLETE) ?
                    ExitCodes.OK : ExitCodes.NEGATIVE;
            }
        }
    }
}
