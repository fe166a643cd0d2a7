package io.belay.driver;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.belay.support.api.Internal;
import io.belay.transport.MonitoredThreadFactory;

/** A driver's settings for CPU affinity and compiler priority. A thread that runs several agents uses the sender's CPU. */
@Internal
public final class DriverScheduling
{
    /** The key that pins an agent to a CPU consists of this prefix and one of {@link #AGENTS}. */
    public static final String PREFIX = "belay.cpu.driver.";
    /** The agents that can be pinned. */
    public static final List<String> AGENTS = List.of("sender", "receiver", "conductor");

    public static final List<String> KEYS =
        Stream.concat(AGENTS.stream().map(PREFIX::concat), Stream.of(CompilerPriority.KEY)).toList();

    private final DriverConfig config;
    private final Map<String, CpuAffinity> cpuByKey = new HashMap<>();
    private CompilerPriority compiler = CompilerPriority.AUTO;

    /**
     * Parses the scheduling settings of a configuration.
     *
     * @throws DriverRefusedException if a key or a value is invalid.
     */
    public DriverScheduling(final DriverConfig config)
    {
        this.config = config;
        config.settings().stream().filter((setting) -> isSchedulingKey(setting.key())).forEach(this::read);
    }

    /** Returns whether a key is a scheduling key. Also matches misspelled keys, so that they are rejected. */
    static boolean isSchedulingKey(final String key)
    {
        return key.startsWith("belay.cpu.driver") || key.startsWith("belay.compiler");
    }

    private void read(final DriverSetting setting)
    {
        if (!KEYS.contains(setting.key()))
        {
            throw new DriverRefusedException(setting + " is not a valid key; use " + String.join(", ", KEYS));
        }

        if (CompilerPriority.KEY.equals(setting.key()))
        {
            compiler = Stream.of(CompilerPriority.values())
                .filter((each) -> each.name().equals(setting.value().toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new DriverRefusedException(setting + " is not one of auto, idle, normal"));
        }
        else
        {
            check(setting, () -> cpuByKey.put(setting.key(), CpuAffinity.parse(setting.value())));
        }
    }

    private static void check(final DriverSetting setting, final Runnable step)
    {
        try
        {
            step.run();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new DriverRefusedException(setting + " " + ex.getMessage(), ex);
        }
    }

    /** Returns the explicitly configured priority, which every driver applies. */
    CompilerPriority compiler()
    {
        return compiler;
    }

    /** Returns the default priority of a standalone driver: the profile's, or {@code NORMAL} if a priority was configured. */
    public CompilerPriority standaloneCompiler()
    {
        return CompilerPriority.AUTO != compiler ? CompilerPriority.NORMAL :
            CompilerPriority.of(config.profile(), !DriverRequirements.spinningThreadsOf(config).isEmpty());
    }

    /**
     * Checks that this process can use all configured CPUs.
     *
     * @throws DriverRefusedException if it cannot.
     */
    void requireUsable()
    {
        cpuByKey.forEach((key, cpu) -> check(config.setting(key), cpu::requireUsable));
    }

    /** Returns how many CPUs the driver uses in addition to those that Java counts. */
    int reservedCpuCount(final ThreadingMode mode)
    {
        return (int)agentsWithThreads(mode).stream().map(this::cpuOf).distinct().filter(CpuAffinity::isReserved).count();
    }

    /** Returns a warning for each CPU that is assigned to an agent without its own thread, or to more than one thread. */
    List<Finding> warnings(final ThreadingMode mode)
    {
        final List<Finding> warnings = new ArrayList<>();
        final Map<CpuAffinity, String> agentByCpu = new HashMap<>();
        for (final String agent : AGENTS.stream().filter((each) -> cpuOf(each).isPinned()).toList())
        {
            final DriverSetting setting = config.setting(PREFIX + agent);
            if (!agentsWithThreads(mode).contains(agent))
            {
                warnings.add(new Finding(false, setting + " has no effect: the " + agent + " runs on the thread of the " +
                    (ThreadingMode.INVOKER == mode ? "node" : "sender"), "remove the setting"));
            }
            else if (null != agentByCpu.putIfAbsent(cpuOf(agent), agent))
            {
                warnings.add(new Finding(
                    false, setting + " is also the CPU of the " + agentByCpu.get(cpuOf(agent)), "give each thread its own CPU"));
            }
        }

        return warnings;
    }

    private static List<String> agentsWithThreads(final ThreadingMode mode)
    {
        return switch (mode)
        {
            case INVOKER -> List.of();
            case SHARED -> List.of("sender");
            case SHARED_NETWORK -> List.of("sender", "conductor");
            case DEDICATED -> AGENTS;
        };
    }

    void setThreadFactories(final MediaDriver.Context context, final MonitoredThreadFactory threads)
    {
        context
            .sharedThreadFactory(threads.wrapping(cpuOf("sender")))
            .sharedNetworkThreadFactory(threads.wrapping(cpuOf("sender")))
            .senderThreadFactory(threads.wrapping(cpuOf("sender")))
            .receiverThreadFactory(threads.wrapping(cpuOf("receiver")))
            .conductorThreadFactory(threads.wrapping(cpuOf("conductor")))
            .asyncExecutorThreadFactory(threads); // Monitored too, because streams cannot be opened without it.
    }

    private CpuAffinity cpuOf(final String agent)
    {
        return cpuByKey.getOrDefault(PREFIX + agent, CpuAffinity.NONE);
    }
}
