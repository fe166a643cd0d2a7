package io.belay.cli.machine;

import io.belay.cli.common.ReloadText;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Makes SIGHUP reload a machine's configuration. The loss of the terminal, which sends the same signal, stops the process. */
final class ReloadSignal
{
    private static final int HANGUP_STATUS = 129;
    private static final int TERMINAL_FIELD = 4;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private final ServicePlan plan;
    private final Consumer<String> log;
    private final boolean hadTerminal = hasTerminal();

    ReloadSignal(final ServicePlan plan, final Consumer<String> log)
    {
        this.plan = plan;
        this.log = log;
    }

    /** Uses reflection, because the compiler's warning about {@code sun.misc} cannot be suppressed. */
    void install()
    {
        try
        {
            final Class<?> signal = Class.forName("sun.misc.Signal");
            final Class<?> handler = Class.forName("sun.misc.SignalHandler");
            final Runnable action = this::onSignal;
            final MethodHandle run = MethodHandles.publicLookup().unreflect(Runnable.class.getMethod("run")).bindTo(action);
            signal.getMethod("handle", signal, handler).invoke(null, signal.getConstructor(String.class).newInstance("HUP"),
                MethodHandleProxies.asInterfaceInstance(handler, MethodHandles.dropArguments(run, 0, signal)));
        }
        catch (final ReflectiveOperationException ex)
        {
            log.accept("WARNING this JVM cannot handle SIGHUP (" + ex + "): use 'belay config reload'");
        }
    }

    /** Each signal has a thread of its own. */
    private void onSignal()
    {
        if (hadTerminal && !hasTerminal())
        {
            Runtime.getRuntime().exit(HANGUP_STATUS);
        }

        if (null == plan.node())
        {
            log.accept("nothing was reloaded: the settings of a coordinator change only at a restart");
            return;
        }

        try (BelayClient client = BelayClient.connect(
            new BelayClient.Context().aeronDirectoryName(plan.driverDirectory()).node(plan.name()).clientName("belay-up")))
        {
            ReloadText.lines(plan.name(), false, client.operator().reloadConfig(false, TIMEOUT_NS)).forEach(log);
        }
        catch (final BelayException ex)
        {
            log.accept("ERROR the reload has failed: " + ex.getMessage());
        }
    }

    private static boolean hasTerminal()
    {
        try
        {
            final String stat = Files.readString(Path.of("/proc/self/stat"));

            return !"0".equals(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[TERMINAL_FIELD]);
        }
        catch (final IOException ex)
        {
            return false;
        }
    }
}
