package io.belay.bench.compare;

import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;
import io.belay.bench.run.PartRecorder;

import java.io.IOException;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;

/**
 * Measures the systems of a comparison alternately in short slices, so that variations in disk and CPU speed affect all equally.
 *
 * @param warmupNs     warm-up time of each system.
 * @param settleNs     how long unrecorded rounds are repeated at most, until the JIT compilers are idle; 0 for one round.
 * @param durationNs   measurement time of each side in one round.
 * @param commitWaitNs time to wait after loading a store, so that its commit does not run during another side's turn.
 */
public record AlternatingRunner(long warmupNs, long settleNs, long durationNs, long commitWaitNs)
{
    public static final int SLICES = 10;
    public static final int IN_FLIGHT = 64;
    /** The length of a request, or of the value of a put. */
    public static final int REQUEST_BYTES = 100;

    /** One short measurement. */
    @FunctionalInterface
    public interface Slice
    {
        /** Returns the measured value, or NaN if no request completed. */
        double measure() throws RunException, IOException, InterruptedException;
    }

    /** A system to which a load can be applied. */
    @FunctionalInterface
    public interface Loaded
    {
        Measurement run(LoadPlan plan) throws RunException;
    }

    /** One side of a comparison, which yields one value per round. */
    public record Side(String name, String unit, String label, Slice slice)
    {
    }

    public long sliceNs()
    {
        return Math.max(1, durationNs / SLICES);
    }

    public void warm(final Loaded system) throws RunException
    {
        system.run(LoadPlan.closed(IN_FLIGHT, REQUEST_BYTES, warmupNs, 0));
    }

    /** Warms up blocking calls, which take turns. */
    public void warmCalls(final RunProcesses processes, final Runnable... calls) throws RunException
    {
        final List<Runnable> all = List.of(calls);
        BlockingCallTarget.oneByOne(processes, () -> all.forEach(Runnable::run))
            .run(LoadPlan.closed(1, REQUEST_BYTES, warmupNs, 0));
    }

    /**
     * Estimates how long it takes to warm up the given number of systems and to {@link #take} turns with the given number of
     * sides.
     */
    public double seconds(final int systems, final int sides, final int rounds)
    {
        return (systems * warmupNs + (0 == sides ? 0 : settleNs / 3) + (rounds + 1L) * sides * durationNs) / 1e9;
    }

    public String warmUp()
    {
        return warmupNs / 1_000_000 + " ms with " + IN_FLIGHT + " in flight";
    }

    /** Returns a side that measures the p50 of sequential requests. Each slice skips its start, while the system wakes up. */
    public Side latency(final String name, final String label, final Loaded system)
    {
        return latency(name, label, system, Measurement::p50Ns);
    }

    /** Like {@link #latency(String, String, Loaded)}, with a function that selects the p50 of a slice. */
    public Side latency(final String name, final String label, final Loaded system, final ToLongFunction<Measurement> p50Ns)
    {
        return new Side(name, "us", label + ", p50", () ->
        {
            final Measurement slice =
                requireNoFailures(system.run(LoadPlan.closed(1, REQUEST_BYTES, sliceNs() / 10, sliceNs())));

            return 0 == slice.count() ? Double.NaN : p50Ns.applyAsLong(slice) / 1e3;
        });
    }

    public static Measurement requireNoFailures(final Measurement measurement)
    {
        if (measurement.failed() > 0)
        {
            throw new LoadException(measurement.system() + ": " + measurement.invalidReason());
        }

        return measurement;
    }

    /** Runs warm-up rounds and then the measured rounds. */
    public void take(final PartRecorder notes, final int rounds, final List<Side> sides)
        throws RunException, IOException, InterruptedException
    {
        settle(notes, sides);
        for (int round = 1; round <= rounds; round++)
        {
            round(notes, round, SLICES, sides);
        }
    }

    /** Like {@link #take}, for builds whose processes run only during their own turns. Each side resumes and suspends them. */
    public void takeSuspended(
        final PartRecorder notes, final int rounds, final int slices, final List<Side> sides, final List<RunProcesses> builds)
        throws RunException, IOException, InterruptedException
    {
        settle(notes, () ->
        {
            builds.forEach(RunProcesses::pause);
            round(notes, 0, slices, sides);
            builds.forEach(RunProcesses::resume); // The JIT compilers finish their work between the rounds.

            return durationNs * sides.size();
        });
        builds.forEach(RunProcesses::pause);
        for (int round = 1; round <= rounds; round++)
        {
            round(notes, round, slices, sides);
        }
    }

    public void settle(final PartRecorder notes, final List<Side> sides) throws RunException, IOException, InterruptedException
    {
        settle(notes, () ->
        {
            round(notes, 0, SLICES, sides);
            return sides.size() * durationNs;
        });
    }

    /** Repeats a warm-up round until the JIT compilers are idle. On two cores they delay every request while they work. */
    public void settle(final PartRecorder notes, final WarmUp.Pass round) throws RunException, IOException, InterruptedException
    {
        if (0 == settleNs)
        {
            round.run();
        }
        else
        {
            notes.found().screen().line(WarmUp.run(round, settleNs).text("--settle"));
        }
    }

    /** Runs one round and records the median of each side's slices. Round 0 is a warm-up and is not recorded. */
    public static void round(final PartRecorder notes, final int round, final int slices, final List<Side> sides)
        throws RunException, IOException, InterruptedException
    {
        final double[][] values = new double[sides.size()][slices];
        for (int slice = 0; slice < slices; slice++)
        {
            for (int turn = 0; turn < sides.size(); turn++)
            {
                final int side = 0 == (round + slice) % 2 ? turn : sides.size() - 1 - turn;
                values[side][slice] = sides.get(side).slice().measure();
            }
        }

        for (int side = 0; round > 0 && side < sides.size(); side++)
        {
            note(notes, round, sides.get(side), values[side]);
        }
    }

    private static void note(final PartRecorder notes, final int round, final Side side, final double... slices)
    {
        final double median = PerRound.median(DoubleStream.of(slices).filter(Double::isFinite).toArray());
        if (!Double.isNaN(median))
        {
            notes.figure(side.name(), round, median, side.unit(), side.label());
        }
    }
}
