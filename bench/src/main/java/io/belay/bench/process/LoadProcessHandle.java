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
 * The parent's handle for a {@link LoadProcess}.
 */
public final class LoadProcessHandle implements LoadedSystem
{
    /** The timeout for start-up and shutdown, and the allowance beyond the duration of a plan. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(150);

    private final RunProcesses processes;
    private final ChildProcess child;

    /**
     * Starts the load generator, and waits until it has connected to its system.
     *
     * @param processes the group of processes that the load generator joins.
     * @param name      the process name, for messages and the log file.
     * @param command   the command line, without the final argument.
     * @param spec      the final argument.
     */
    public LoadProcessHandle(final RunProcesses processes, final String name, final List<String> command, final ChildSpec spec)
        throws RunException
    {
        this.processes = processes;
        child = processes.startWithArgument(name, command, spec);
        processes.awaitLine(child, ChildMain.READY, TIMEOUT_NS);
    }

    @Override
    public Measurement run(final LoadPlan plan) throws RunException
    {
        begin(plan);

        return await(plan);
    }

    /** Starts a load without waiting for it, for callers that have other work to do while it runs. */
    public void begin(final LoadPlan plan)
    {
        child.writeLine(BenchJson.line(plan));
    }

    /** Waits for the load started by {@link #begin}, and returns its measurement. */
    public Measurement await(final LoadPlan plan) throws RunException
    {
        return BenchJson.ofLine(processes.awaitLine(child, LoadProcess.MEASURED, plan.lengthNs() + TIMEOUT_NS),
            Measurement.class);
    }

    @Override
    public ChildResult end() throws RunException, InterruptedException
    {
        child.writeLine(LoadProcess.END);

        return processes.result(child, ChildResult.class, TIMEOUT_NS);
    }
}
