package io.belay.bench.compare;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import org.HdrHistogram.Histogram;

/**
 * Two processes that write and fsync concurrently on one disk, as two nodes on one machine do. The result combines the latencies
 * of both.
 */
record DiskFloor(LoadProcessHandle first, LoadProcessHandle second) implements LoadedSystem
{
    @Override
    public Measurement run(final LoadPlan plan) throws RunException
    {
        second.begin(plan);
        final Measurement one = first.run(plan);
        final Histogram times = HistogramText.parse(second.await(plan).histogram());
        times.add(HistogramText.parse(one.histogram()));
        final Load load = one.load();
        final String text = "two processes, " + (load.isClosed() ? "one record at a time" : load.text()) + " each";

        return Measurement.of(one.system(), new Load(load.kind(), load.inFlight(), load.rate(), 1, load.bytes(), 1, text),
            one.round(), one.startedAt(), one.windowNs(), times);
    }

    @Override
    public ChildResult end() throws RunException, InterruptedException
    {
        second.end();

        return first.end();
    }
}
