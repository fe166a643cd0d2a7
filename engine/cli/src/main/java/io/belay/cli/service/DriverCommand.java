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
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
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
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.ServiceManager;
import io.belay.support.process.StopSignal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code belay driver}: runs a media driver until the process is stopped. */
@Command(
    name = "driver",
    header = "Runs the media driver that nodes and trading processes share.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Runs a media driver that trading processes and nodes on this machine share.",
    footerHeading = "%nWhat wins:%n",
    footer = {
        "  Aeron's default, then the profile, then each file in its order, then",
        "  BELAY_AERON_DIR, then -D, then --dir. (With Aeron's own launcher files win",
        "  over -D.)",
        "",
        "With belay.link.secret.file, by a file, BELAY_LINK_SECRET_FILE or -D, it seals",
        "all datagrams: see 'belay link'.",
        "",
        "belay.cpu.driver.sender, .receiver and .conductor pin its threads to CPUs.",
        "belay.compiler.priority (AUTO, IDLE, NORMAL) is that of the JIT compiler.",
        "",
        "When it is up it prints: READY driver dir=... pid=... profile=... cores=...",
        "SIGTERM and SIGINT end it and remove its directory.",
        "",
        "Exit codes: 0 ended, 2 usage, 6 cannot start here, or its directory was",
        "deleted (the reason is said), 143 SIGTERM, 130 SIGINT."
    })
public final class DriverCommand implements Callable<Integer>
{
    private static final String PROFILE_KEY = "belay.driver.profile";

    @Parameters(
        arity = "0..*",
        paramLabel = "FILE",
        description = "Properties files with aeron.* keys, or names of bundled ones (dev.properties, " +
            "low-latency.properties, throughput.properties, and Aeron's own). A later one wins.")
    private List<String> files = new ArrayList<>();

    @Option(
        names = "--profile",
        paramLabel = "NAME",
        description = "frugal for few cores or capped processor time, dev for a core for each process, low-latency for " +
            "cores to spare, throughput for bulk. Default: " + PROFILE_KEY + ", by -D, the variable " +
            "BELAY_DRIVER_PROFILE or a file, else frugal on less than 4 cores, and dev")
    private String profile;

    @Option(names = "-D", paramLabel = "KEY=VALUE", mapFallbackValue = "", description = "Set one key of the driver.")
    private Map<String, String> defines = new LinkedHashMap<>();

    @Option(
        names = "--dir",
        paramLabel = "DIR",
        description = "Where the driver and its clients meet (aeron.dir). Default: Aeron's, /dev/shm/aeron-USER")
    private Path directory;

    /**
     * The saved default of {@code aeron.dir}, supplied by {@link io.belay.cli.common.SavedDefaults}, so that the driver uses the
     * directory in which other commands expect it.
     */
    @Option(names = "--default-dir", hidden = true)
    private String defaultDirectory;

    @Option(names = "--force", description = "Start although the checks of this machine advise against it.")
    private boolean isForced;

    @Option(
        names = "--print-config",
        description = "Print every aeron.* key with its value and where that came from, and end.")
    private boolean isPrintConfig;

    @Option(
        names = "--format", defaultValue = "text", paramLabel = "FORMAT",
        description = "text or json, for --print-config. Default: ${DEFAULT-VALUE}")
    private ConfigListing.Format format;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final PrintWriter err = spec.commandLine().getErr();
        try
        {
            final DriverConfig config = config();
            config.link(); // Rejects a secret that was given instead of its file's path, before anything is printed.
            requireValidScheduling(config);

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
    private void requireValidScheduling(final DriverConfig config)
    {
        try
        {
            final DriverScheduling unused = new DriverScheduling(config);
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

        final String ofEnvironment = System.getenv("BELAY_AERON_DIR");
        if (ofEnvironment != null)
        {
            config = config.with(
                CommonContext.AERON_DIR_PROP_NAME, ofEnvironment, "environment variable BELAY_AERON_DIR");
        }

        for (final String key : Stream.concat(LinkConfig.KEYS.stream(), DriverScheduling.KEYS.stream()).toList())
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
            if (!PROFILE_KEY.equals(define.getKey()))
            {
                config = config.with(define.getKey(), define.getValue(), "-D");
            }
        }

        return directory == null ? config : config.withDirectory(directory.toString());
    }

    /** Returns the profile to use. A node's properties file can set it too, so that one file configures both processes. */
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
        new ConfigListing(preflight.fitted()).print(out, format);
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
                driver.link().warnings().forEach((warning) -> spec.commandLine().getErr().println("belay: WARNING " + warning));
                spec.commandLine().getErr().flush();
                driver.link().warmUp();
            }

            System.gc(); // Collect the start-up garbage now, so that later collections are short and rare.
            new DriverScheduling(config).standaloneCompiler().applyDefault(System.err::println);
            final PrintWriter out = spec.commandLine().getOut();
            out.println("READY driver dir=" + driver.aeronDirectoryName() +
                " pid=" + ProcessHandle.current().pid() + " profile=" + config.profile() +
                " cores=" + Runtime.getRuntime().availableProcessors() +
                (null == driver.link() ? "" : " secret=" + Secret.nameOf(driver.link().keyring().sealingId())));
            out.flush();
            ServiceManager.tellReady(System.getenv(), spec.commandLine().getErr());
            stop.await();
            if (driver.failure() instanceof DriverRefusedException refusal)
            {
                throw refusal;
            }

            if (null != driver.failure())
            {
                throw new IllegalStateException(
                    "a thread of the media driver has died; start it again: " + driver.failure(), driver.failure());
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
