package io.belay.driver;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.belay.support.lock.LifeLocks;
import io.belay.support.thread.Interrupts;
import io.belay.transport.DriverLife;
import io.belay.transport.DriverNodes;
import io.belay.transport.MortalThreads;
import io.belay.transport.PropertyLoan;
import io.belay.transport.SteadyEpochClock;
import org.agrona.CloseHelper;

/**
 * A running media driver, embedded in this process or the whole purpose of it. Closing it removes its directory;
 * clients must be closed before.
 * <p>
 * Only this user may enter the directory. Aeron makes it as the process's umask has it, so in a process whose umask
 * lets others in it is open to them for the few milliseconds of the launch.
 */
public final class BelayDriver implements AutoCloseable
{
    /** File locks do not hold between threads. */
    private static final Object LAUNCHING = new Object();
    /** Each thread sets its own: an embedded driver cannot know which thread started it. */
    private static final long TIMER_SLACK_NS = 1;

    private final DriverConfig config;
    private final List<Finding> warnings;
    private final MediaDriver mediaDriver;
    private final WokenThread wokenThread;
    private final LentDriver lent;
    private final Link link;
    private final LifeLocks.Held lifeLock;
    private final DirectoryWatch directoryWatch;
    private volatile Throwable failure;

    /** Who the driver is for. */
    private enum Use
    {
        ALL,
        /** A program that may end without closing it. */
        FORGETFUL_PROGRAM,
        /** A thread that runs it. */
        BORROWER,
        /** The same, as a {@link PrivateDriver}. */
        PRIVATE
    }

    private BelayDriver(
        final DriverConfig config,
        final List<Finding> warnings,
        final MediaDriver mediaDriver,
        final WokenThread wokenThread,
        final LentDriver lent,
        final Link link,
        final LifeLocks.Held lifeLock,
        final DirectoryWatch directoryWatch)
    {
        this.config = config;
        this.warnings = warnings;
        this.mediaDriver = mediaDriver;
        this.wokenThread = wokenThread;
        this.lent = lent;
        this.link = link;
        this.lifeLock = lifeLock;
        this.directoryWatch = directoryWatch;
    }

    /**
     * Check the machine, replace what a dead driver left in the directory, and start.
     *
     * @throws DriverRefusedException if it cannot start here as asked; nothing was touched.
     */
    public static BelayDriver launch(final DriverConfig config)
    {
        return launch(config, Machine.probe(Path.of(config.directory())), () -> {});
    }

    /**
     * As {@link #launch(DriverConfig)}, with what to do when a client ends this driver through its directory.
     *
     * @param machine       to check the configuration against.
     * @param onTermination called on the driver's own thread: it may signal, but not close.
     */
    public static BelayDriver launch(final DriverConfig config, final Machine machine, final Runnable onTermination)
    {
        return launch(config, machine, onTermination, Use.ALL);
    }

    private static BelayDriver launch(
        final DriverConfig config, final Machine machine, final Runnable onTermination, final Use use)
    {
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
                    () -> PropertyLoan.whileLent(
                        preflight.fitted().loan(), () -> start(directory, machine, preflight, link, onTermination, use)));
            }
            catch (final RuntimeException ex)
            {
                CloseHelper.close(link);
                throw ex;
            }
        }
    }

    /**
     * As {@link #launch(DriverConfig)}, for a thread that is to run the driver between its own work: see {@link #lent()}.
     */
    public static BelayDriver launchToLend(final DriverConfig config)
    {
        return launch(config, Machine.probe(Path.of(config.directory())), () -> {}, Use.BORROWER);
    }

    static BelayDriver launchPrivate(final DriverConfig config)
    {
        return launch(config, Machine.probe(Path.of(config.directory())), () -> {}, Use.PRIVATE);
    }

    /**
     * Start one for a program that talks to other machines alone, unless it names a driver or one runs where programs look first.
     * The program may end without closing it.
     *
     * @param directoryName that the program names, or null.
     * @param link          that the program names; null for what its process is told, as by {@code BELAY_LINK_SECRET_FILE}.
     * @return the driver, which the program closes last; null where it is to use the one that is there.
     * @throws DriverRefusedException if it cannot start here, or the one that is there does not seal as the program asks.
     */
    public static BelayDriver launchWhereNoneRuns(final String directoryName, final LinkConfig link)
    {
        final DriverConfig config = DriverConfig.embedded().withLink(null == link ? LinkConfig.ofProcess() : link);
        final String directory = DriverNodes.driverDirectory(directoryName);
        if (null != directoryName || isAliveIn(directory))
        {
            RunningLink.require(Path.of(directory), config.link());

            return null;
        }

        synchronized (LAUNCHING)
        {
            DriverDirectory.deleteLeft();
        }

        return launch(config, Machine.probe(Path.of(config.directory())), () -> {}, Use.FORGETFUL_PROGRAM);
    }

    /**
     * Return if a driver lives in a directory, one of Belay or another one. That a driver was killed is seen at once, long
     * before its heartbeat is old.
     *
     * @throws DriverRefusedException if that cannot be seen.
     */
    public static boolean isAliveIn(final String directory)
    {
        return new DriverDirectory(Path.of(directory)).livePid() >= 0;
    }

    /** Hold a configuration against a machine without starting anything. */
    public static Preflight preflight(final DriverConfig config, final Machine machine)
    {
        synchronized (LAUNCHING)
        {
            AeronKeys.readWith(config.loan());
            final DriverNeeds needs = PropertyLoan.whileLent(config.loan(), () -> needs(config));

            return Preflight.check(config, needs, machine);
        }
    }

    /** What clients pass to {@code Aeron.Context#aeronDirectoryName}. */
    public String aeronDirectoryName()
    {
        return mediaDriver.aeronDirectoryName();
    }

    /** The configuration that it runs with, lowered where the machine allowed less. */
    public DriverConfig config()
    {
        return config;
    }

    /** What does not suit this machine but did not keep the driver from starting. */
    public List<Finding> warnings()
    {
        return warnings;
    }

    /** What a thread borrows; null unless it was launched to be lent, and is one whose single thread would sleep. */
    public LentDriver lent()
    {
        return lent;
    }

    /** Its secrets; null where it has no secret file. */
    public Link link()
    {
        return link;
    }

    /** Why it has ended by itself, null if it has not. */
    public Throwable failure()
    {
        return failure;
    }

    private void end(final Throwable cause, final Runnable onTermination)
    {
        failure = cause;
        try
        {
            close(); // Its clients see that at once.
        }
        finally
        {
            onTermination.run();
        }
    }

    @Override
    public void close()
    {
        if (!directoryWatch.isThere())
        {
            mediaDriver.context().dirDeleteOnShutdown(false); // What is there now belongs to the next driver.
        }

        Interrupts.runCleared(() -> CloseHelper.closeAll(directoryWatch, link, lent, mediaDriver, wokenThread, lifeLock));
    }

    private static DriverNeeds needs(final DriverConfig config)
    {
        try
        {
            return DriverNeeds.of(config, new MediaDriver.Context());
        }
        catch (final IllegalArgumentException ex)
        {
            throw new DriverRefusedException("the configuration is not valid: " + ex.getMessage(), ex);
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
        final boolean isForgettable = Use.FORGETFUL_PROGRAM == use;
        try
        {
            final MortalThreads threads = new MortalThreads(() -> TimerSlack.setNs(TIMER_SLACK_NS), isForgettable);
            final MediaDriver.Context context = context(directory, machine, onTermination);
            final DriverScheduling scheduling = new DriverScheduling(preflight.fitted());
            scheduling.setThreadFactories(context, threads);
            final boolean isWoken = isWoken(preflight.fitted());
            final LentDriver lent = isPrivate || (isWoken && Use.BORROWER == use) ? new LentDriver(context, isPrivate) : null;
            final WokenThread wokenThread = isWoken && null == lent ? WokenThread.of(context) : null;
            final MediaDriver mediaDriver = DriverLaunch.of(context, link, null == lent ? wokenThread : lent, (counters) ->
            {
                PublishedConfig.write(directory.path(), preflight.fitted());
                if (null != link)
                {
                    link.showBy(counters);
                }
            });
            directory.makePrivate();
            if (null != wokenThread)
            {
                wokenThread.open(); // A program that ends at once would not see, and so not delete, what comes later.
            }

            if (null != lent)
            {
                lent.start(mediaDriver, threads);
            }

            final List<Finding> warnings = new ArrayList<>(preflight.findings());
            warnings.addAll(scheduling.warnings(context.threadingMode()));
            scheduling.compiler().applySetting(System.err::println);
            final BelayDriver driver = new BelayDriver(
                preflight.fitted(), List.copyOf(warnings), mediaDriver, wokenThread, lent, link,
                DriverLife.hold(directory.path()), new DirectoryWatch(directory.path()));
            threads.onDeath((cause) -> driver.end(cause, onTermination));
            driver.directoryWatch.onGone(() -> driver.end(gone(directory.path()), onTermination));
            if (isForgettable)
            {
                driver.directoryWatch.deleteWhenProcessEnds();
            }

            return driver;
        }
        catch (final AeronException | IllegalArgumentException ex)
        {
            throw new DriverRefusedException("Aeron refuses this configuration: " + ex.getMessage(), ex);
        }
    }

    private static DriverRefusedException gone(final Path directory)
    {
        return new DriverRefusedException("the directory " + directory + " was deleted while this driver ran, so no program " +
            "could find it any more: start it again. systemd deletes what a user has in /dev/shm when that logs out, unless it " +
            "is a system user or 'loginctl enable-linger' was run for it");
    }

    private static boolean isWoken(final DriverConfig config)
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
            .dirDeleteOnStart(true) // It was found to be free, and no other launch can have come in between.
            .dirDeleteOnShutdown(true)
            .warnIfDirectoryExists(false)
            .terminationHook(onTermination)
            .epochClock(new SteadyEpochClock());

        // Aeron asks the file system what is free and fails where Java cannot tell which one it is. The preflight has
        // asked in a way that works there too.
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
