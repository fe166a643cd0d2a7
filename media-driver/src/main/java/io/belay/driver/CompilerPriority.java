package io.belay.driver;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.belay.support.api.PublicApi;

/**
 * The scheduling priority of C2, the JVM's optimising compiler. For some seconds after a start or a failover, C2 uses a whole
 * CPU, which delays appends on a small machine. C1 keeps its priority, because code is interpreted until C1 has compiled it.
 * <p>
 * The priority affects the whole JVM, so Belay's libraries change it only on request. A client program opts in, once it has
 * started up, with {@code CompilerPriority.IDLE.apply(System.err::println)}.
 */
@PublicApi
public enum CompilerPriority
{
    /** Belay's node, driver and store processes choose by profile and privileges. Elsewhere equal to {@link #NORMAL}. */
    AUTO,
    /** C2 runs under Linux's {@code SCHED_IDLE} policy, that is, only on an otherwise idle CPU, until the JVM exits. */
    IDLE,
    /** The priority is left unchanged. */
    NORMAL;

    /** The key of the setting for nodes, drivers and store processes. */
    public static final String KEY = "belay.compiler.priority";
    /** The prefix of the warning that {@link #IDLE} could not be applied. */
    public static final String NOT_APPLIED = "cannot run the JIT compiler at idle priority";

    private static final String THREAD_PREFIX = "C2 CompilerThre";
    private static final String DYNAMIC = "UseDynamicNumberOfCompilerThreads";
    private static final int C2_TIER = 4;

    private static boolean isLowered;

    /**
     * Returns the priority that {@link #AUTO} resolves to in Belay's own processes, subject to {@link #applyDefault}.
     *
     * @param isBusyWaiting whether a thread of the process never sleeps, and so could starve the compiler.
     */
    public static CompilerPriority of(final DriverProfile profile, final boolean isBusyWaiting)
    {
        return DriverProfile.FRUGAL == profile && !isBusyWaiting ? IDLE : NORMAL;
    }

    /**
     * Applies this priority to the running JVM. With four CPUs or more, {@link #IDLE} requires that Java was started with
     * {@code -XX:-UseDynamicNumberOfCompilerThreads}. The manual's guide to tuning describes the risks.
     *
     * @param onWarning receives the reason if the priority cannot be applied, in which case no exception is thrown. It is also
     *                  called later, on another thread, if the compiler starves and its priority cannot be raised.
     */
    public void apply(final Consumer<String> onWarning)
    {
        apply(onWarning, () -> true);
    }

    private void apply(final Consumer<String> onWarning, final BooleanSupplier isAllowed)
    {
        if (IDLE != this)
        {
            return;
        }

        try
        {
            if (hasC2() && isAllowed.getAsBoolean())
            {
                lower(onWarning);
            }
        }
        catch (final IOException | IllegalArgumentException | LinkageError ex) // Unchecked: no HotSpot, or no jdk.management.
        {
            onWarning.accept(NOT_APPLIED + ", so latency may be higher after a start or a failover: " +
                (IOException.class == ex.getClass() ? ex.getMessage() : ex));
        }
    }

    /** Like {@link #apply}, for a priority configured by {@link #KEY}. Warnings are log lines that name that setting. */
    public void applySetting(final Consumer<String> log)
    {
        apply(settingWarnings(log));
    }

    /**
     * Like {@link #applySetting}, for a priority resolved from {@link #AUTO}. Lowers the priority only if the process is allowed
     * to raise it again.
     */
    public void applyDefault(final Consumer<String> log)
    {
        apply(settingWarnings(log), () ->
        {
            final boolean mayRaise = NicePrivilege.isHeldBy(Path.of("/proc/self"));
            if (!mayRaise)
            {
                log.accept("belay: the JIT compiler keeps normal priority, so latency is higher for some seconds after a " +
                    "start. To avoid that, give this process " + NicePrivilege.REQUIREMENT + ". To hide this message, set " +
                    KEY + "=NORMAL");
            }

            return mayRaise;
        });
    }

    private static Consumer<String> settingWarnings(final Consumer<String> log)
    {
        return (warning) -> log.accept("belay: WARNING " + warning + "; correct that, or set " + KEY + "=NORMAL");
    }

    private static synchronized void lower(final Consumer<String> onWarning) throws IOException
    {
        if (isLowered)
        {
            return;
        }

        // Compiler threads start each other on demand. A new C1 thread would inherit the idle policy from C2, and a new C2 thread
        // might not get it.
        if (isOn(DYNAMIC) && Integer.parseInt(option("CICompilerCount")) > (isOn("TieredCompilation") ? 2 : 1))
        {
            throw new IOException("Java was started without -XX:-" + DYNAMIC);
        }

        final List<String> threadIds = Scheduler.threadIds(THREAD_PREFIX);
        if (threadIds.isEmpty())
        {
            throw new IOException("this JVM has no C2 compiler thread");
        }

        new CompilerWatchdog(threadIds, onWarning).start();
        isLowered = true;
    }

    private static boolean hasC2() throws IOException
    {
        return isOn("UseCompiler") && (!isOn("TieredCompilation") || Integer.parseInt(option("TieredStopAtLevel")) >= C2_TIER);
    }

    private static boolean isOn(final String name) throws IOException
    {
        return Boolean.parseBoolean(option(name));
    }

    private static String option(final String name) throws IOException
    {
        final HotSpotDiagnosticMXBean hotSpot = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (null == hotSpot)
        {
            throw new IOException("this JVM is not HotSpot");
        }

        return hotSpot.getVMOption(name).getValue();
    }
}
