package io.belay.node;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.driver.CompilerPriority;
import io.belay.driver.CpuAffinity;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.driver.DriverScheduling;
import io.belay.support.api.PublicApi;

/**
 * A node's settings for CPU affinity and JIT compiler priority.
 *
 * @param compiler the configured compiler priority, which every node applies, including an embedded one.
 * @param cpuByKey the values of the {@code belay.cpu.*} settings that are set, by key.
 */
@PublicApi
public record NodeScheduling(CompilerPriority compiler, Map<String, CpuAffinity> cpuByKey)
{
    public static final String OWNER = "belay.cpu.owner";
    public static final String JOURNAL = "belay.cpu.journal";

    static NodeScheduling from(final Settings settings)
    {
        final Map<String, CpuAffinity> cpuByKey = new HashMap<>();
        List.of(OWNER, JOURNAL).forEach((key) -> read(settings, key, cpuByKey));
        for (final String agent : DriverScheduling.AGENTS)
        {
            read(settings, DriverScheduling.PREFIX + agent, cpuByKey);
        }

        return new NodeScheduling(
            settings.choice(CompilerPriority.KEY, CompilerPriority.class, CompilerPriority.AUTO), Map.copyOf(cpuByKey));
    }

    private static void read(final Settings settings, final String key, final Map<String, CpuAffinity> cpuByKey)
    {
        final String text = settings.text(key, "");
        try
        {
            if (!text.isEmpty())
            {
                cpuByKey.put(key, CpuAffinity.parse(text));
            }
        }
        catch (final IllegalArgumentException ex)
        {
            throw settings.wrong(key, text, ex.getMessage());
        }
    }

    /** Adds a warning for each CPU setting that applies to no thread, or that assigns a second thread to the same CPU. */
    void check(final Settings settings, final NodeConfig.Threading threading)
    {
        final Map<CpuAffinity, String> keyByCpu = new HashMap<>();
        new TreeMap<>(cpuByKey).forEach((key, cpu) ->
        {
            if (JOURNAL.equals(key) && NodeConfig.Threading.SHARED == threading)
            {
                settings.warn(key, "has no effect: with belay.threading=SHARED the journal runs on the CPU of " + OWNER);
            }
            else if (null != keyByCpu.putIfAbsent(cpu, key))
            {
                settings.warn(key, "is also the CPU of " + keyByCpu.get(cpu) + "; give each thread its own CPU");
            }
        });
    }

    /** Checks that this process may use the node's CPUs. A media driver checks its own, because it may run in another cpuset. */
    void requireUsable()
    {
        cpuByKey.forEach((key, cpu) ->
        {
            try
            {
                if (!key.startsWith(DriverScheduling.PREFIX))
                {
                    cpu.requireUsable();
                }
            }
            catch (final IllegalArgumentException ex)
            {
                throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, key + "=" + cpu.cpu() + " " + ex.getMessage(), ex);
            }
        });
    }

    public CpuAffinity cpuOf(final String key)
    {
        return cpuByKey.getOrDefault(key, CpuAffinity.NONE);
    }

    /** Returns the configuration of an embedded driver with its CPUs added. */
    public DriverConfig pin(final DriverConfig driver)
    {
        DriverConfig pinned = driver;
        for (final String agent : DriverScheduling.AGENTS)
        {
            final CpuAffinity cpu = cpuOf(DriverScheduling.PREFIX + agent);
            if (cpu.isPinned())
            {
                pinned = pinned.with(DriverScheduling.PREFIX + agent, Integer.toString(cpu.cpu()), "configuration of the node");
            }
        }

        return pinned;
    }

    /** Returns the profile's default priority, which an embedded node does not apply; NORMAL if a priority is configured. */
    public CompilerPriority standaloneCompiler(final DriverProfile profile, final NodeConfig.Idle idle)
    {
        return CompilerPriority.AUTO != compiler ? CompilerPriority.NORMAL :
            CompilerPriority.of(profile, NodeConfig.Idle.SPIN == idle || NodeConfig.Idle.YIELD == idle);
    }
}
