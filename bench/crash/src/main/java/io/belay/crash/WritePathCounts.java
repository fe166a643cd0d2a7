package io.belay.crash;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

import io.belay.node.NodeCounters.NodeField;
import io.belay.support.text.JsonLine;

/** Counts how much a run has exercised reused files and the I/O thread. The nodes are sampled, so these are lower bounds. */
final class WritePathCounts
{
    /** The last counters of each node process, by its process id. */
    private final Map<Long, Sample> samples = new HashMap<>();
    private int faults;
    private int powerCuts;

    private record Sample(long reusedFiles, long backgroundFsyncs)
    {
    }

    void sample(final Pair pair)
    {
        for (final Machine machine : pair.machines())
        {
            if (machine.isNodeReady())
            {
                machine.status().ifPresent((status) -> samples.put(machine.node().pid(),
                    new Sample(status.value(NodeField.FILES_REUSED), status.value(NodeField.BACKGROUND_FORCES))));
            }
        }
    }

    /** Counts a fault if it began while both nodes were writing to reused files. */
    void onFault(final FaultKind kind, final boolean isInReusedFiles)
    {
        faults += isInReusedFiles ? 1 : 0;
        powerCuts += isInReusedFiles && kind.name().startsWith("power-") ? 1 : 0;
    }

    boolean isEmpty()
    {
        return samples.isEmpty();
    }

    String line()
    {
        return String.format(Locale.ROOT, "files reused %,d, fsyncs on the I/O thread %,d; faults while both nodes wrote to " +
            "reused files %,d, of which power cuts %,d", reusedFiles(), backgroundFsyncs(), faults, powerCuts);
    }

    void writeTo(final JsonLine json)
    {
        json.number("filesReused", reusedFiles());
        json.number("backgroundForces", backgroundFsyncs());
        json.number("faultsInReusedFiles", faults);
        json.number("powerCutsInReusedFiles", powerCuts);
    }

    private long reusedFiles()
    {
        return samples.values().stream().mapToLong(Sample::reusedFiles).sum();
    }

    private long backgroundFsyncs()
    {
        return samples.values().stream().mapToLong(Sample::backgroundFsyncs).sum();
    }
}
