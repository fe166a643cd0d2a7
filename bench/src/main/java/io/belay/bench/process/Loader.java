package io.belay.bench.process;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Measurement;
import io.belay.support.child.ChildProcess;

/**
 * A {@link LoadProcess}, as its parent sees it.
 */
public final class Loader implements LoadedSystem
{
    /** For a start or an end, and beyond the time of a plan. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(150);

    private final RunProcesses processes;
    private final ChildProcess child;

    /**
     * Starts it, and waits until its system is up.
     *
     * @param processes that it ends with.
     * @param name      of the process, for people.
     * @param command   without its argument.
     * @param spec      its argument.
     */
    public Loader(final RunProcesses processes, final String name, final List<String> command, final ChildSpec spec)
        throws RunException
    {
        this.processes = processes;
        child = processes.talk(name, command, spec);
        processes.hear(child, ChildMain.READY, TIMEOUT_NS);
    }

    @Override
    public Measurement run(final LoadPlan plan) throws RunException
    {
        begin(plan);

        return await(plan);
    }

    /** The first half of {@link #run}, for who has something to do meanwhile. */
    public void begin(final LoadPlan plan)
    {
        child.writeLine(BenchJson.line(plan));
    }

    /** The second half. */
    public Measurement await(final LoadPlan plan) throws RunException
    {
        return BenchJson.ofLine(processes.hear(child, LoadProcess.MEASURED, plan.lengthNs() + TIMEOUT_NS), Measurement.class);
    }

    @Override
    public ChildResult end() throws RunException, InterruptedException
    {
        child.writeLine(LoadProcess.END);

        return processes.result(child, ChildResult.class, TIMEOUT_NS);
    }
}
