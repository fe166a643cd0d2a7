package io.belay.cli.service;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.aeron.CommonContext;
import io.belay.cli.log.ProcessLog;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverLaunch;
import io.belay.driver.DriverProfile;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.DriverScheduling;
import io.belay.driver.Finding;
import io.belay.driver.LinkConfig;
import io.belay.driver.Machine;
import io.belay.driver.Preflight;
import io.belay.driver.PropertiesSource;
import io.belay.driver.TimerSlack;
import io.belay.driver.seal.Secret;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.internal.LogSettings;
import io.belay.support.internal.log.Loggers;
import io.belay.support.process.ServiceManager;
import io.belay.support.process.StopSignal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import static java.lang.System.Logger.Level.WARNING;

/** {@code belay driver}: runs a media driver until the process is stopped. */
@Command(
    name = "driver",
    header = "Runs the Aeron media driver that nodes and clients share.",
    description = {
        "Runs the Aeron media driver that the nodes, clients and readers of this machine share. Start it before them, unless " +
            "the node runs its own (belay.driver.embedded). Once it is running, it prints:",
        "  READY driver dir=... pid=... profile=... cores=...",
        "SIGTERM and SIGINT stop the driver and delete its directory.",
        "",
        "Settings are applied in this order, each overriding the previous ones: Aeron's defaults, the profile, the files in " +
            "order, BELAY_AERON_DIR, -D, --dir. This differs from Aeron's own launcher, where files override -D.",
        "",
        "If belay.link.secret.file is set in a file, by BELAY_LINK_SECRET_FILE or with -D, the driver encrypts all datagrams; " +
            "see 'belay link'.",
        "",
        "belay.cpu.driver.sender, .receiver and .conductor pin the driver's threads to CPUs. belay.compiler.priority (AUTO, " +
            "IDLE or NORMAL) sets the scheduling priority of the JIT compiler."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:normal exit",
        "2:invalid command line",
        "6:the driver cannot start on this machine, or its directory was deleted; the reason is printed",
        "130:interrupted (Ctrl-C)",
        "143:terminated (SIGTERM)"},
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class DriverCommand implements Callable<Integer>
{
    private static final String PROFILE_KEY = "belay.driver.profile";
    private static final List<String> BELAY_KEYS =
        Stream.of(LinkConfig.KEYS, DriverScheduling.KEYS, List.of(DriverLaunch.OFFLOAD_KEY)).flatMap(List::stream).toList();

    @Parameters(
        arity = "0..*",
        paramLabel = "FILE",
        description = "Properties files with aeron.* settings, or names of bundled files (dev.properties, " +
            "low-latency.properties, throughput.properties, and Aeron's own). A later file overrides an earlier one.")
    private List<String> files = new ArrayList<>();

    @Option(
        names = "--profile",
        paramLabel = "NAME",
        description = "Tuning profile: frugal for few cores or a CPU quota, dev for one core per process, low-latency for " +
            "spare cores, or throughput for bulk traffic (default: " + PROFILE_KEY + " from -D, BELAY_DRIVER_PROFILE or a " +
            "file; otherwise frugal with fewer than 4 cores, and dev with 4 or more).")
    private String profile;

    @Option(names = "-D", paramLabel = "KEY=VALUE", mapFallbackValue = "",
        description = "Set one driver setting. May be repeated.")
    private Map<String, String> defines = new LinkedHashMap<>();

    @Option(
        names = "--dir",
        paramLabel = "DIR",
        description = "Shared-memory directory through which clients connect to the driver; sets aeron.dir (default: the saved " +
            "aeron.dir, otherwise /dev/shm/aeron-USER).")
    private Path directory;

    /**
     * The saved default of {@code aeron.dir}, supplied by {@link io.belay.cli.common.SavedDefaults}, so that the driver uses the
     * directory in which other commands expect it.
     */
    @Option(names = "--default-dir", hidden = true)
    private String defaultDirectory;

    @Option(names = "--force", description = "Start even if the preflight checks of this machine fail.")
    private boolean isForced;

    @Option(
        names = "--print-config",
        description = "Print every aeron.* setting with its value and source, and exit.")
    private boolean isPrintConfig;

    @Option(
        names = "--format",
        defaultValue = "text",
        paramLabel = "FORMAT",
        description = "Output format of --print-config: text or json (default: ${DEFAULT-VALUE}).")
    private ConfigListing.Format format;

    @Spec
    private CommandSpec spec;

    /** Returns whether a setting is one of the driver's. */
    public static boolean reads(final String key)
    {
        return key.startsWith("aeron.") || PROFILE_KEY.equals(key) || BELAY_KEYS.contains(key);
    }

    @Override
    public Integer call()
    {
        final PrintWriter err = spec.commandLine().getErr();
        try
        {
            final DriverConfig config = config();
            config.link(); // Rejects a secret that was given instead of its file's path, before anything is printed.
            ProcessLog.configure(logSettings());
            requireValidSettings(config);

            return isPrintConfig ? print(config) : run(config);
        }
        catch (final DriverRefusedException ex)
        {
            err.println("belay driver: " + ex.getMessage());
            err.flush();

            return ExitCodes.PRECONDITION;
        }
    }

    /** A malformed value is a usage error, so that a service manager does not restart the driver. */
    private void requireValidSettings(final DriverConfig config)
    {
        try
        {
            final DriverScheduling _ = new DriverScheduling(config);
            DriverLaunch.requireValidOffload(config);
        }
        catch (final DriverRefusedException ex)
        {
            throw new ParameterException(spec.commandLine(), ex.getMessage(), ex);
        }
    }

    private DriverConfig config()
    {
        DriverConfig config = DriverConfig.of(chosenProfile()).withForce(isForced);
        if (defaultDirectory != null)
        {
            config = config.with(CommonContext.AERON_DIR_PROP_NAME, defaultDirectory, "saved default");
        }

        for (final String file : files)
        {
            config = config.withFile(file);
        }

        final String directoryFromEnvironment = System.getenv("BELAY_AERON_DIR");
        if (directoryFromEnvironment != null)
        {
            config = config.with(
                CommonContext.AERON_DIR_PROP_NAME, directoryFromEnvironment, "environment variable BELAY_AERON_DIR");
        }

        for (final String key : BELAY_KEYS)
        {
            final String variable = LinkConfig.variableOf(key);
            if (null != System.getenv(variable))
            {
                config = config.with(key, System.getenv(variable), "environment variable " + variable);
            }
        }

        config = config.withSystemProperties(System.getProperties());
        for (final Map.Entry<String, String> define : defines.entrySet())
        {
            if (!PROFILE_KEY.equals(define.getKey()) && !LogSettings.KEYS.contains(define.getKey()))
            {
                config = config.with(define.getKey(), define.getValue(), "-D");
            }
        }

        return directory == null ? config : config.withDirectory(directory.toString());
    }

    /** Reads the files separately, because they may be bundled ones, which have no path. */
    private Settings logSettings()
    {
        Settings settings = Settings.load(List.of(), System.getenv(), System.getProperties(), defines);
        for (final String key : LogSettings.KEYS)
        {
            for (int i = files.size() - 1; i >= 0 && !settings.isSet(key); i--)
            {
                final String value = PropertiesSource.named(files.get(i)).getProperty(key);
                settings = null == value ? settings : settings.with(key, value, files.get(i));
            }
        }

        return settings;
    }

    /** Returns the profile to use. A node's properties file can set it too, so a single file configures both processes. */
    private DriverProfile chosenProfile()
    {
        String name = DriverProfile.ofMachine().profileName();
        for (final String file : files)
        {
            name = PropertiesSource.named(file).getProperty(PROFILE_KEY, name);
        }

        name = System.getenv().getOrDefault("BELAY_DRIVER_PROFILE", name);
        name = defines.getOrDefault(PROFILE_KEY, System.getProperty(PROFILE_KEY, name));
        try
        {
            return DriverProfile.of(null == profile ? name : profile);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ParameterException(spec.commandLine(), ex.getMessage(), ex);
        }
    }

    private int print(final DriverConfig config)
    {
        final Preflight preflight = BelayDriver.preflight(config, Machine.probe(Path.of(config.directory())));
        final PrintWriter out = spec.commandLine().getOut();
        new ConfigListing(preflight.adjustedConfig()).print(out, format);
        out.flush();
        warn(preflight.findings());

        return 0;
    }

    private int run(final DriverConfig config)
    {
        TimerSlack.setNs(1);
        try (StopSignal stop = new StopSignal();
            BelayDriver driver = BelayDriver.launch(
                config, Machine.probe(Path.of(config.directory())), stop::raise))
        {
            warn(driver.warnings());
            if (null != driver.link())
            {
                driver.link().warnings().forEach((warning) -> ProcessLog.of(spec).log(WARNING, "WARNING " + warning));
                driver.link().warmUp();
            }

            System.gc(); // Collect the start-up garbage now, so that later collections are short and rare.
            new DriverScheduling(config).standaloneCompiler().applyDefault(Loggers.lines(ProcessLog.of(spec)));
            final PrintWriter out = spec.commandLine().getOut();
            ProcessLog.printReady(out, "READY driver dir=" + driver.aeronDirectoryName() +
                " pid=" + ProcessHandle.current().pid() + " profile=" + config.profile() +
                " cores=" + Runtime.getRuntime().availableProcessors() +
                (null == driver.link() ? "" : " secret=" + Secret.nameOf(driver.link().keyring().sealingId())));
            ServiceManager.notifyReady(System.getenv(), spec.commandLine().getErr());
            stop.await();
            if (driver.failure() instanceof DriverRefusedException refusal)
            {
                throw refusal;
            }

            if (null != driver.failure())
            {
                throw new IllegalStateException(
                    "a thread of the media driver has died; restart the driver: " + driver.failure(), driver.failure());
            }
        }

        return 0;
    }

    private void warn(final List<Finding> findings)
    {
        final PrintWriter err = spec.commandLine().getErr();
        for (final Finding finding : findings)
        {
            err.println((finding.refused() ? "refused: " : "warning: ") + finding);
        }

        err.flush();
    }
}
