package io.belay.driver;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.log.Loggers;
import io.belay.support.lock.LivenessLocks;
import io.belay.support.thread.Interrupts;
import io.belay.transport.DriverLivenessLock;
import io.belay.transport.DriverNodes;
import io.belay.transport.MonitoredThreadFactory;
import io.belay.transport.ScopedSystemProperties;
import io.belay.transport.SteadyEpochClock;
import org.agrona.CloseHelper;

/**
 * A running Aeron media driver, either embedded in an application or as the main task of its process. Close its clients before
 * the driver, because closing the driver deletes its directory.
 * <pre>{@code
 * try (BelayDriver driver = BelayDriver.launch(DriverConfig.embedded());
 *     Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())))
 * {
 *     // Use the Aeron client here.
 * }
 * }</pre>
 * <p>
 * The directory is accessible only to the current user, and to the user's group if the umask is 0007. Aeron creates it with the
 * process's umask, so under a permissive umask other users can access it for a few milliseconds during the launch.
 * <p>
 * The static methods and the accessors are thread-safe. Launches within one process run one at a time.
 */
@PublicApi
public final class BelayDriver implements AutoCloseable
{
    /** Serializes launches within this process, because file locks do not exclude other threads. */
    private static final Object LAUNCHING = new Object();
    /** Each driver thread sets its own timer slack, because an embedded driver cannot rely on the thread that launched it. */
    private static final long TIMER_SLACK_NS = 1;

    private final DriverConfig config;
    private final List<Finding> warnings;
    private final MediaDriver mediaDriver;
    private final WokenThread wokenThread;
    private final LentDriver lent;
    private final Link link;
    private final LivenessLocks.LockedFile livenessLock;
    private final DirectoryWatch directoryWatch;
    private volatile Throwable failure;

    /** How the driver is used. */
    private enum Use
    {
        STANDARD,
        /** Embedded in a program that may exit without closing the driver. */
        DAEMON,
        /** Run in invoker mode by a thread of the caller. */
        INVOKER,
        /** Run in invoker mode as a {@link PrivateDriver}. */
        PRIVATE
    }

    private BelayDriver(
        final DriverConfig config,
        final List<Finding> warnings,
        final MediaDriver mediaDriver,
        final WokenThread wokenThread,
        final LentDriver lent,
        final Link link,
        final LivenessLocks.LockedFile livenessLock,
        final DirectoryWatch directoryWatch)
    {
        this.config = config;
        this.warnings = warnings;
        this.mediaDriver = mediaDriver;
        this.wokenThread = wokenThread;
        this.lent = lent;
        this.link = link;
        this.livenessLock = livenessLock;
        this.directoryWatch = directoryWatch;
    }

    /**
     * Checks the configuration against this machine, deletes the files of a dead driver from the directory, and starts a driver.
     * Blocks until the driver accepts clients.
     *
     * @param config the driver's settings and directory.
     * @return the running driver, which the caller must close.
     * @throws DriverRefusedException if the configuration is invalid, a preflight check fails, or the directory is in use.
     */
    public static BelayDriver launch(final DriverConfig config)
    {
        return launch(config, Machine.probe(Path.of(config.directory())), () -> {});
    }

    /**
     * Starts a driver as {@link #launch(DriverConfig)} does, with a callback for its termination.
     *
     * @param config        the driver's settings and directory.
     * @param machine       the resources to check the configuration against.
     * @param onTermination called when a client requests termination through the driver's directory, or after the driver has
     *                      stopped with a {@link #failure()}. It runs on a thread of the driver, so it may signal another thread
     *                      but must not close the driver.
     * @return the running driver, which the caller must close.
     * @throws DriverRefusedException if the configuration is invalid, a preflight check fails, or the directory is in use.
     */
    public static BelayDriver launch(final DriverConfig config, final Machine machine, final Runnable onTermination)
    {
        return launch(config, machine, onTermination, Use.STANDARD);
    }

    private static BelayDriver launch(
        final DriverConfig config, final Machine machine, final Runnable onTermination, final Use use)
    {
        JdkAccess.requireAeron();
        Objects.requireNonNull(onTermination, "onTermination");
        final DriverDirectory directory = new DriverDirectory(Path.of(config.directory()));

        synchronized (LAUNCHING)
        {
            final Preflight preflight = preflight(config, machine);
            new DriverScheduling(config).requireUsable();
            requireNoRefusal(preflight.findings());
            final Link link = Link.open(config.link());
            try
            {
                return LaunchLock.whileHeld(
                    directory.path(),
                    () -> ScopedSystemProperties.callWith(
                        preflight.adjustedConfig().aeronProperties(),
                        () -> start(directory, machine, preflight, link, onTermination, use)));
            }
            catch (final RuntimeException ex)
            {
                CloseHelper.close(link);
                throw ex;
            }
        }
    }

    /**
     * Starts a driver as {@link #launch(DriverConfig)} does, but in invoker mode if the configuration allows it, so that a thread
     * of the caller can run the driver as part of its own duty cycle. See {@link #lent()}.
     *
     * @param config the driver's settings and directory.
     * @return the running driver, which the caller must close.
     * @throws DriverRefusedException if the configuration is invalid, a preflight check fails, or the directory is in use.
     */
    public static BelayDriver launchToLend(final DriverConfig config)
    {
        return launch(config, Machine.probe(Path.of(config.directory())), () -> {}, Use.INVOKER);
    }

    static BelayDriver launchPrivate(final DriverConfig config)
    {
        return launch(config, Machine.probe(Path.of(config.directory())), () -> {}, Use.PRIVATE);
    }

    /**
     * Starts an embedded driver for a program that communicates only with other machines, unless the program names a driver
     * directory or a driver is running in Aeron's default directory. The embedded driver has daemon threads, so the program may
     * exit without closing it.
     *
     * @param directoryName the driver directory that the program is configured with, or null.
     * @param link          the program's encryption settings, or null to read them from system properties and from environment
     *                      variables such as {@code BELAY_LINK_SECRET_FILE}.
     * @return the new driver, which the program closes after its clients; or null if the program should use the existing driver.
     * @throws DriverRefusedException if the driver cannot start, or if the existing driver does not encrypt as requested.
     */
    public static BelayDriver launchWhereNoneRuns(final String directoryName, final LinkConfig link)
    {
        final DriverConfig config = DriverConfig.embedded().withLink(null == link ? LinkConfig.ofProcess() : link);
        final String directory = DriverNodes.driverDirectory(directoryName);
        if (null != directoryName || isAliveIn(directory))
        {
            RunningDriverCheck.requireEncryption(Path.of(directory), config.link());

            return null;
        }

        synchronized (LAUNCHING)
        {
            DriverDirectory.deleteAbandoned();
        }

        return launch(config, Machine.probe(Path.of(config.directory())), () -> {}, Use.DAEMON);
    }

    /**
     * Returns whether a media driver, Belay's or any other, is running in a directory. A Belay driver that was killed is detected
     * immediately, without waiting for its heartbeat to expire. In ambiguous cases this method watches the heartbeat, and blocks
     * for up to 3 seconds.
     *
     * @param directory the driver's directory, which need not exist.
     * @return true if a driver is running there.
     * @throws DriverRefusedException if the directory cannot be inspected, for example for lack of permission.
     */
    public static boolean isAliveIn(final String directory)
    {
        return new DriverDirectory(Path.of(directory)).livePid() >= 0;
    }

    /**
     * Checks a configuration against a machine without starting anything.
     *
     * @param config  the settings to check.
     * @param machine the resources to check them against.
     * @return the results of the checks.
     * @throws DriverRefusedException if the configuration cannot be parsed.
     */
    public static Preflight preflight(final DriverConfig config, final Machine machine)
    {
        synchronized (LAUNCHING)
        {
            AeronKeys.initialize(config.aeronProperties());
            final DriverRequirements requirements =
                ScopedSystemProperties.callWith(config.aeronProperties(), () -> requirements(config));

            return Preflight.check(config, requirements, machine);
        }
    }

    /** Returns the driver's directory, which clients pass to {@code Aeron.Context.aeronDirectoryName}. */
    public String aeronDirectoryName()
    {
        return mediaDriver.aeronDirectoryName();
    }

    /** Returns the effective configuration, including any values that were reduced to fit the machine's limits. */
    public DriverConfig config()
    {
        return config;
    }

    /** Returns an immutable list of the problems that were found at launch but did not prevent the driver from starting. */
    public List<Finding> warnings()
    {
        return warnings;
    }

    /**
     * Returns the handle through which a thread runs this driver in invoker mode.
     *
     * @return the handle, or null unless the driver was started by {@link #launchToLend} with the threading mode {@code SHARED}
     *         and the idle strategy {@link WokenThread}, as in the profile {@code frugal}.
     */
    public LentDriver lent()
    {
        return lent;
    }

    /** Returns the driver's secrets, or null if it has no secret file. The driver closes the returned object. */
    public Link link()
    {
        return link;
    }

    /** Returns the failure that stopped the driver, or null if there has been none. */
    public Throwable failure()
    {
        return failure;
    }

    private void fail(final Throwable cause, final Runnable onTermination)
    {
        failure = cause;
        try
        {
            close(); // Closing lets the clients detect the failure immediately.
        }
        finally
        {
            onTermination.run();
        }
    }

    /** Stops the driver, waits for its threads to exit, and deletes its directory. */
    @Override
    public void close()
    {
        if (!directoryWatch.isIntact())
        {
            mediaDriver.context().dirDeleteOnShutdown(false); // The directory at this path may belong to a newer driver.
        }

        Interrupts.runCleared(() -> CloseHelper.closeAll(directoryWatch, link, lent, mediaDriver, wokenThread, livenessLock));
        Loggers.drain();
    }

    private static DriverRequirements requirements(final DriverConfig config)
    {
        try
        {
            return DriverRequirements.of(config, new MediaDriver.Context());
        }
        catch (final IllegalArgumentException ex)
        {
            throw new DriverRefusedException("the media driver's configuration is not valid: " + ex.getMessage(), ex);
        }
    }

    private static BelayDriver start(
        final DriverDirectory directory,
        final Machine machine,
        final Preflight preflight,
        final Link link,
        final Runnable onTermination,
        final Use use)
    {
        final boolean isPrivate = Use.PRIVATE == use;
        if (isPrivate)
        {
            directory.requireUnlocked();
        }
        else
        {
            directory.requireFree();
        }

        directory.delete();
        final boolean isDaemon = Use.DAEMON == use;
        try
        {
            final MonitoredThreadFactory threads = new MonitoredThreadFactory(() -> TimerSlack.setNs(TIMER_SLACK_NS), isDaemon);
            final MediaDriver.Context context = context(directory, machine, onTermination);
            final DriverScheduling scheduling = new DriverScheduling(preflight.adjustedConfig());
            scheduling.setThreadFactories(context, threads);
            final boolean usesBlockingIdleStrategy = usesBlockingIdleStrategy(preflight.adjustedConfig());
            final LentDriver lent = isPrivate ||
                (usesBlockingIdleStrategy && Use.INVOKER == use) ? new LentDriver(context, isPrivate) : null;
            final WokenThread wokenThread = usesBlockingIdleStrategy && null == lent ? WokenThread.of(context) : null;
            final DriverSocketListener listener = null == lent ? wokenThread : lent;
            final UdpOffload offload = new UdpOffload(UdpOffload.isWanted(preflight.adjustedConfig()));
            final MediaDriver mediaDriver = DriverLaunch.of(context, link, listener, offload, (counters) ->
            {
                PublishedConfig.write(directory.path(), preflight.adjustedConfig());
                if (null != link)
                {
                    link.registerCounters(counters);
                }
            });
            directory.makePrivate();
            if (null != wokenThread)
            {
                // Create its files now, so that the cleanup at process exit sees them even if the program exits immediately.
                wokenThread.open();
            }

            if (null != lent)
            {
                lent.start(mediaDriver, offload, threads);
            }

            final List<Finding> warnings = new ArrayList<>(preflight.findings());
            warnings.addAll(scheduling.warnings(context.threadingMode()));
            scheduling.compiler().applySetting(Loggers.lines(Loggers.of(BelayDriver.class)));
            final BelayDriver driver = new BelayDriver(
                preflight.adjustedConfig(), List.copyOf(warnings), mediaDriver, wokenThread, lent, link,
                DriverLivenessLock.acquire(directory.path()), new DirectoryWatch(directory.path()));
            threads.onDeath((cause) -> driver.fail(cause, onTermination));
            driver.directoryWatch.onDeleted(() -> driver.fail(directoryDeletedError(directory.path()), onTermination));
            if (isDaemon)
            {
                driver.directoryWatch.deleteOnProcessExit();
            }

            return driver;
        }
        catch (final AeronException | IllegalArgumentException ex)
        {
            throw new DriverRefusedException("Aeron rejected the configuration: " + ex.getMessage(), ex);
        }
    }

    private static DriverRefusedException directoryDeletedError(final Path directory)
    {
        return new DriverRefusedException("the directory " + directory + " was deleted while the media driver was running, so " +
            "new clients cannot find it: restart the driver. systemd deletes a user's files in /dev/shm at logout, unless the " +
            "user is a system user or 'loginctl enable-linger' was run for that user");
    }

    private static boolean usesBlockingIdleStrategy(final DriverConfig config)
    {
        final DriverSetting mode = config.setting(Configuration.THREADING_MODE_PROP_NAME);
        final DriverSetting idle = config.setting(Configuration.SHARED_IDLE_STRATEGY_PROP_NAME);

        return null != mode && ThreadingMode.SHARED.name().equals(mode.value()) &&
            null != idle && WokenThread.class.getName().equals(idle.value());
    }

    private static MediaDriver.Context context(
        final DriverDirectory directory, final Machine machine, final Runnable onTermination)
    {
        final MediaDriver.Context context = new MediaDriver.Context()
            .aeronDirectoryName(directory.path().toString())
            .dirDeleteOnStart(true) // The directory was found unused, and the launch lock excludes other launches.
            .dirDeleteOnShutdown(true)
            .warnIfDirectoryExists(false)
            .terminationHook(onTermination)
            .epochClock(new SteadyEpochClock());

        // Aeron's free space check fails if Java cannot identify the file system. The preflight has already checked the free
        // space in a way that does not depend on that.
        return machine.isFileSystemKnown() ? context : context.performStorageChecks(false);
    }

    private static void requireNoRefusal(final List<Finding> findings)
    {
        final List<Finding> refusals = findings.stream().filter(Finding::refused).toList();
        if (!refusals.isEmpty())
        {
            throw new DriverRefusedException(String.join("\n", refusals.stream().map(Finding::toString).toList()));
        }
    }
}
