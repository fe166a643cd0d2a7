package io.belay.cli.files;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FatalErrors;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.FilesSettings;
import io.belay.cli.common.ServiceLock;
import io.belay.cli.common.UnreachableException;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.driver.BelayDriver;
import io.belay.files.BackedUpNode;
import io.belay.files.FilesConfig;
import io.belay.files.FilesDirectory;
import io.belay.files.FilesProcess;
import io.belay.files.pull.Announcement;
import io.belay.node.ConfigException;
import io.belay.node.ConfigReloads;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.support.internal.log.Loggers;
import io.belay.support.process.ServiceManager;
import io.belay.support.thread.Interrupts;
import io.belay.transport.Connector;
import io.belay.transport.DriverNodes;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import static java.lang.System.Logger.Level.WARNING;

/**
 * {@code belay files}: the process that runs alongside a node to write the cold tier and distribute files, and the commands that
 * work with it.
 */
@Command(
    name = "files",
    header = "Backs up markets to a cold tier and distributes files.",
    description = {
        "Manages backup and file distribution. Both are done by 'belay files run', which runs on each node's machine with the " +
            "node's configuration.",
        "",
        "Backup: if belay.files.cold is set, all markets are uploaded to that cold tier, which is an S3 bucket or a directory. " +
            "'belay rebuild' restores them.",
        "",
        "File distribution: if belay.files.market is set, each file that is published with 'belay files add' is downloaded " +
            "into belay.files.dir, from the peers listed in belay.node.NAME.files."},
    subcommands = {
        FilesCommand.Run.class, AnnounceCommand.Add.class, AnnounceCommand.Remove.class, FilesCommand.ListFiles.class,
        FilesCommand.Verify.class, FilesCommand.Pull.class, FilesCheckCommand.class},
    mixinStandardHelpOptions = true)
public final class FilesCommand implements Callable<Integer>
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use run, check, add, rm, list, verify or pull");
    }

    /** A running files process. Includes an embedded media driver if the machine has neither a node nor a running driver. */
    private static final class RunningProcess implements AutoCloseable
    {
        private final BelayDriver driver;
        private final FilesProcess process;
        private String reloadError = "";

        RunningProcess(final FilesSettings settings, final FilesConfig config, final System.Logger log) throws IOException
        {
            final BackedUpNode local = settings.localNode();
            final BackedUpNode node = null == local ? null :
                new BackedUpNode(local.directory(), local.owned(), local.status(), StorePointFinder.of(settings.shardedStores()));
            final String driverDirectory = settings.driverDirectory();
            driver = BelayDriver.launchWhereNoneRuns(driverDirectory, settings.link());
            try
            {
                process = new FilesProcess(config, node, null == driver ? DriverNodes.driverDirectory(driverDirectory) :
                    driver.aeronDirectoryName(), log);
            }
            catch (final IOException | RuntimeException ex)
            {
                CloseHelper.quietClose(driver);
                throw ex;
            }
        }

        void follow(final ConfigReloads reloads, final System.Logger log)
        {
            try
            {
                final Settings next = reloads.poll();
                if (null != next)
                {
                    final FilesSettings settings = new FilesSettings(next);
                    process.reload(settings.withoutColdTier(), StorePointFinder.of(settings.shardedStores()));
                    log.log(System.Logger.Level.INFO, "applied the reloaded configuration");
                }
                reloadError = "";
            }
            catch (final IOException | ConfigException ex)
            {
                if (!reloadError.equals(ex.toString()))
                {
                    log.log(WARNING, "WARNING the reloaded configuration is not applied: " + ex.getMessage());
                }
                reloadError = ex.toString();
            }
        }

        @Override
        public void close()
        {
            Interrupts.runCleared(() -> CloseHelper.quietCloseAll(process, driver)); // Closing waits for the workers.
        }
    }

    /** {@code belay files run}: runs the files process. */
    @Command(
        name = "run",
        header = "Runs the backup and file distribution service.",
        description = "Uploads markets to the cold tier, and downloads and serves published files, until it is stopped. Run it " +
            "on each node's machine, with the node's configuration. It waits for its node to start, and retries while the cold " +
            "tier is unavailable. The node never waits for this process.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "2:invalid command line or configuration",
            "6:the directory is in use, or the cold tier is unusable or belongs to another cluster",
            "143:terminated (SIGTERM)"},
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
            final Settings all = options.settings();
            ProcessLog.configure(all);
            final System.Logger log = ProcessLog.of(spec);
            final ConfigReloads reloads = ConfigReloads.of(all);
            final FilesSettings settings = new FilesSettings(all);
            final FilesConfig config = settings.config();
            final PrintWriter out = spec.commandLine().getOut();
            final PrintWriter err = spec.commandLine().getErr();
            try (GracefulStop gracefulStop = new GracefulStop();
                RunningProcess runningProcess = new RunningProcess(settings, config, log);
                ServiceLock lock = new ServiceLock(err);
                AnnouncementSnapshots snapshots = new AnnouncementSnapshots(settings, config, log))
            {
                snapshots.start();
                settings.lockFile().ifPresent(lock::keep);
                Optional.ofNullable(settings.plaintextWarning()).ifPresent((text) -> log.log(WARNING, "WARNING " + text));
                ProcessLog.printReady(out,
                    "READY files dir=" + config.directory() + (config.market().isEmpty() ? "" : " market=" +
                    config.market()) + (null == config.address() ? "" : " endpoint=" + config.address()) +
                    (null == config.coldTier() ? "" : " cold=" + config.coldTier()));
                ServiceManager.notifyReady(System.getenv(), err);
                while (!gracefulStop.isRequested())
                {
                    runningProcess.process.check();
                    runningProcess.follow(reloads, log);
                    FatalErrors.requireRunning(runningProcess.driver);
                    LockSupport.parkNanos(10 * POLL_INTERVAL_NS);
                }
            }

            return ExitCodes.OK;
        }
    }

    /** {@code belay files list}: lists the published files. */
    @Command(
        name = "list",
        header = "Lists the published files.",
        description = "Lists the published files that this machine knows of, each as 'here' or 'missing', followed by download " +
            "statistics.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:the files were listed",
            "2:invalid command line or configuration",
            "6:no files process has used the directory"},
        mixinStandardHelpOptions = true)
    static final class ListFiles extends FilesAction
    {
        @Override
        protected int run() throws IOException
        {
            requireUsedDirectory();
            final Collection<Announcement> files = manifest().all();
            files.forEach((file) -> print(shelf.has(file) ? "here" : "missing", file));
            printState(files);

            return ExitCodes.OK;
        }
    }

    /** {@code belay files verify}: checks each local file against its digest. */
    @Command(
        name = "verify",
        header = "Checks the local copies of published files.",
        description = "Checks the SHA-256 of each published file on this machine, and prints those that are corrupt or " +
            "missing. 'belay files run' downloads them again at its next scan, and 'belay files pull' does so immediately.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:all files are intact",
            "1:some files are missing",
            "2:invalid command line or configuration",
            "3:some files are corrupt",
            "6:no files process has used the directory"},
        mixinStandardHelpOptions = true)
    static final class Verify extends FilesAction
    {
        @Override
        protected int run() throws IOException
        {
            requireUsedDirectory();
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
        header = "Downloads all missing published files now.",
        description = "Downloads all missing published files from the peers or the cold tier, and exits. Use it to wait until " +
            "this machine has every file. If 'belay files run' is running, that process does the download.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:all files are present",
            "1:some files are still missing",
            "2:invalid command line or configuration",
            "4:the files market cannot be read"},
        mixinStandardHelpOptions = true)
    static final class Pull extends FilesAction
    {
        @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "1h",
            description = "Maximum time to wait for the downloads, such as 30s or 10m (default: ${DEFAULT-VALUE}).")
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
                warn(spec.commandLine().getErr(), "WARNING downloading from peers only, not from the cold tier: " +
                    ex.getMessage());

                return config;
            }
        }

        /** Starts a files process, or returns null if another one is running, even one that has only just started. */
        private RunningProcess startUnlessRunning() throws IOException
        {
            try
            {
                return folder.isLocked() ? null :
                    new RunningProcess(settings, withColdTier(), Loggers.to((text) -> warn(spec.commandLine().getErr(), text)));
            }
            catch (final IOException ex)
            {
                if (folder.isLocked())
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
            final long deadlineNs = System.nanoTime() + ChangeOptions.timeoutNs(spec, timeout, "must be greater than zero");
            try (RunningProcess process = startUnlessRunning())
            {
                folder.requireSameUser();
                final long requestNumber = folder.requestScan();
                final long connectDeadlineNs = System.nanoTime() + 2 * Connector.TIMEOUT_NS;
                Map<String, Long> state = folder.state();
                while (state.getOrDefault(FilesDirectory.COMPLETED_SCAN, 0L) < requestNumber &&
                    System.nanoTime() - deadlineNs < 0)
                {
                    if (!folder.isLocked() || (state.isEmpty() && System.nanoTime() - connectDeadlineNs > 0))
                    {
                        throw new UnreachableException("the files process has stopped, or cannot reach a node: see its " +
                            "standard error for the cause");
                    }

                    LockSupport.parkNanos(POLL_INTERVAL_NS);
                    state = folder.state();
                }

                final Collection<Announcement> files = manifest().all();
                files.stream().filter((file) -> !shelf.has(file)).forEach((file) -> print("missing", file));
                printState(files);

                return state.getOrDefault(FilesDirectory.COMPLETED_SCAN, 0L) >= requestNumber &&
                    1 == state.get(FilesDirectory.COMPLETE) ?
                    ExitCodes.OK : ExitCodes.NEGATIVE;
            }
        }
    }
}
