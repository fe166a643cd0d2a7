package io.belay.bench.load;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

import io.belay.bench.result.HiccupFigures;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.IntervalFigures;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Runs loads against one target in sequence and measures each. Not thread-safe.
 * <p>
 * Latency runs from a request's <em>scheduled</em> send time until its response is processed, which avoids coordinated omission.
 * In an open loop the scheduled time is the arrival time, even if back pressure delayed the send. In a closed loop it is the
 * moment at which a response freed a slot. Every request scheduled within the window is measured to completion, however late.
 * This class does no allocation or I/O while a load runs: the interval histograms are preallocated.
 */
public final class LoadRun implements CompletionListener
{
    private static final int RING_LENGTH = LoadPlan.IN_FLIGHT_MAX;
    private static final int RING_MASK = RING_LENGTH - 1;
    private static final int INTERVALS = 60;
    private static final long INTERVAL_NS_MIN = 50_000_000;
    private static final long DRAIN_STEP_NS = 1_000_000;
    private static final long DRAIN_NS_MAX = 20_000_000_000L;
    private static final double RATE_TOLERANCE = 0.99;

    private final String system;
    private final int round;
    private final NanoClock clock;
    private final IdleStrategy idle;
    private final List<Long> pids;
    private final Function<String, long[]> arrivals;
    private final long[] dueNs = new long[RING_LENGTH];
    private final long[] ids = new long[RING_LENGTH];
    private Target target;
    private long firstId;
    private long sent;
    private long ended;

    private Histogram[] intervals = new Histogram[0];
    private long intervalNs;
    private long windowStartNs;
    private long windowEndNs;
    private boolean isClosed;
    private long completedInWindow;
    private long failed;
    private String failure;

    /**
     * Creates a load runner.
     *
     * @param system   the name of the measured system.
     * @param round    the round number, starting at 1.
     * @param clock    the source of all timestamps.
     * @param idle     this thread's idle strategy, or null to use the target's own way of waiting.
     * @param pids     the processes under test.
     * @param arrivals reads the arrival times of an order file: at least two, in ascending nanoseconds.
     */
    public LoadRun(
        final String system,
        final int round,
        final NanoClock clock,
        final IdleStrategy idle,
        final List<Long> pids,
        final Function<String, long[]> arrivals)
    {
        this.system = system;
        this.round = round;
        this.clock = clock;
        this.idle = idle;
        this.pids = pids;
        this.arrivals = arrivals;
        Arrays.fill(ids, -1);
    }

    /**
     * Sets the target, which must have been created with this listener.
     */
    public void target(final Target system)
    {
        target = system;
    }

    /**
     * Runs a load to completion.
     *
     * @return the measurement, or null if the plan only warms up.
     * @throws LoadException if responses do not arrive.
     */
    public Measurement run(final LoadPlan plan)
    {
        final boolean isMeasured = plan.windowNs() > 0;
        intervalNs = Math.max(INTERVAL_NS_MIN, (plan.windowNs() + INTERVALS - 1) / INTERVALS);
        intervals = isMeasured ? histograms((int)((plan.windowNs() + intervalNs - 1) / intervalNs)) : new Histogram[0];
        isClosed = LoadPlan.Kind.CLOSED == plan.kind();
        completedInWindow = 0;
        failed = 0;
        failure = null;
        final Arrivals due = arrivals(plan);
        final CpuUsageMeter cpu = new CpuUsageMeter(pids);
        cpu.begin();
        final String startedAt = Instant.now().plusNanos(plan.warmupNs()).toString();
        final HiccupMeter hiccups = new HiccupMeter(plan.warmupNs(), intervalNs, intervals.length);
        hiccups.start();
        target.beginLoad(plan);
        final long startNs = clock.nanoTime();
        windowStartNs = startNs + plan.warmupNs();
        windowEndNs = windowStartNs + plan.windowNs();
        load(plan, due, startNs, windowStartNs);
        if (isClosed && 0 == ended && sent > 0)
        {
            // A cold system's first response can take longer than warm-up and window together, which would leave nothing to
            // measure.
            drain();
            completedInWindow = 0;
            windowStartNs = clock.nanoTime();
            windowEndNs = windowStartNs + plan.windowNs();
        }

        load(plan, due, startNs, windowEndNs);
        final long backlog = backlog(plan, due);
        sendBacklog(plan, due, startNs);
        drain();
        target.endLoad();
        final HiccupFigures hiccupFigures = hiccups.stop();

        return isMeasured ? figures(plan, startedAt, cpu.end(), backlog, hiccupFigures) : null;
    }

    private Arrivals arrivals(final LoadPlan plan)
    {
        if (LoadPlan.Kind.CLOSED == plan.kind())
        {
            return null;
        }

        firstId = sent;

        return null == plan.orders() ? Arrivals.even(plan.rate(), plan.burst()) :
            Arrivals.repeated(arrivals.apply(plan.orders()), plan.speed());
    }

    private void load(final LoadPlan plan, final Arrivals due, final long startNs, final long untilNs)
    {
        final int inFlightMax = plan.inFlight();
        for (long nowNs = clock.nanoTime(); nowNs - untilNs < 0; nowNs = clock.nanoTime())
        {
            int work = 0;
            while (sent - ended < inFlightMax)
            {
                final long atNs = null == due ? nowNs : startNs + due.dueNs(sent - firstId);
                if (atNs - nowNs > 0 || !send(atNs))
                {
                    break;
                }
                work++;
            }

            idle(work + target.poll(), (null == due ? untilNs : Math.min(untilNs, startNs + due.dueNs(sent - firstId))));
        }
    }

    private void idle(final int work, final long nextNs)
    {
        if (null != idle)
        {
            idle.idle(work);
        }
        else if (0 == work)
        {
            target.await(Math.max(1, nextNs - clock.nanoTime()));
        }
    }

    private boolean send(final long atNs)
    {
        final int slot = (int)(sent & RING_MASK);
        if (ids[slot] != sent)
        {
            if (ids[slot] >= 0)
            {
                return false; // The earlier request in this ring slot is still outstanding.
            }
            ids[slot] = sent;
            dueNs[slot] = atNs;
        }
        if (!target.send(sent))
        {
            return false;
        }

        sent++;

        return true;
    }

    /** Returns the number of requests that were scheduled before the end of the window but not sent. */
    private long backlog(final LoadPlan plan, final Arrivals due)
    {
        if (null == due)
        {
            return 0;
        }

        final long endNs = plan.lengthNs();
        long next = sent - firstId;
        while (due.dueNs(next) < endNs && next - (sent - firstId) < Integer.MAX_VALUE)
        {
            next++;
        }

        return next - (sent - firstId);
    }

    /** Sends the requests that back pressure delayed beyond the window. They belong to the measurement. */
    private void sendBacklog(final LoadPlan plan, final Arrivals due, final long startNs)
    {
        if (null == due)
        {
            return;
        }

        final long giveUpNs = clock.nanoTime() + DRAIN_NS_MAX;
        final long endNs = plan.lengthNs();
        while (due.dueNs(sent - firstId) < endNs)
        {
            final boolean isSent = sent - ended < plan.inFlight() && send(startNs + due.dueNs(sent - firstId));
            if (!isSent && clock.nanoTime() - giveUpNs > 0)
            {
                onFailed(sent, "the system was still behind " + DRAIN_NS_MAX / 1_000_000_000 + " s after the window");
                return;
            }

            idle(target.poll() + (isSent ? 1 : 0), clock.nanoTime() + DRAIN_STEP_NS);
        }
    }

    private void drain()
    {
        // Withdraw a request that was back pressured at the end of a closed loop.
        final int slot = (int)(sent & RING_MASK);
        if (ids[slot] == sent)
        {
            ids[slot] = -1;
        }

        final long giveUpNs = clock.nanoTime() + DRAIN_NS_MAX;
        while (ended < sent)
        {
            if (clock.nanoTime() - giveUpNs > 0)
            {
                throw new LoadException(system + ": " + (sent - ended) + " of " + sent + " requests still had no response " +
                    DRAIN_NS_MAX / 1_000_000_000 + " s after the load had ended");
            }
            idle(target.poll(), clock.nanoTime() + DRAIN_STEP_NS);
        }
    }

    @Override
    public boolean onCompleted(final long id)
    {
        final long nowNs = clock.nanoTime();
        final long atNs = dueNs(id);
        ids[(int)(id & RING_MASK)] = -1;
        ended++;
        final long sinceStartNs = atNs - windowStartNs;
        final boolean isMeasured = sinceStartNs >= 0 && atNs - windowEndNs < 0;
        final boolean isInWindow = nowNs - windowStartNs >= 0 && nowNs - windowEndNs < 0;
        if (isInWindow && (isClosed || isMeasured))
        {
            // Responses to an open loop's backlog from the warm-up do not count, because they would inflate the rate.
            completedInWindow++;
        }

        if (isMeasured)
        {
            intervals[(int)(sinceStartNs / intervalNs)].recordValue(
                Math.max(1, Math.min(nowNs - atNs, HistogramText.VALUE_NS_MAX)));
        }

        return isMeasured;
    }

    @Override
    public void onFailed(final long id, final String reason)
    {
        failed++;
        if (null == failure)
        {
            failure = reason;
        }

        final int slot = (int)(id & RING_MASK);
        if (id < sent && ids[slot] == id)
        {
            ids[slot] = -1;
            ended++;
        }
    }

    @Override
    public long dueNs(final long id)
    {
        final int slot = (int)(id & RING_MASK);
        if (ids[slot] != id || id >= sent)
        {
            throw new LoadException(system + " responded to request " + id + ", which was never sent or has already completed");
        }

        return dueNs[slot];
    }

    private Measurement figures(
        final LoadPlan plan,
        final String startedAt,
        final CpuUsageMeter.Shares cpu,
        final long backlog,
        final HiccupFigures hiccups)
    {
        final Histogram all = HistogramText.empty();
        final List<IntervalFigures> stretches = new ArrayList<>();
        for (int i = 0; i < intervals.length; i++)
        {
            final Histogram each = intervals[i];
            all.add(each);
            stretches.add(new IntervalFigures(
                i * intervalNs,
                each.getTotalCount(),
                each.getValueAtPercentile(50),
                each.getValueAtPercentile(99),
                each.getMaxValue()));
        }

        final String invalid = invalidReason(plan, backlog, all.getTotalCount());

        return new Measurement(
            system,
            loadOf(plan),
            round,
            startedAt,
            plan.windowNs(),
            all.getTotalCount(),
            failed,
            completedInWindow * 1e9 / plan.windowNs(),
            null == invalid,
            invalid,
            false,
            cpu.foreign(),
            cpu.ownCores(),
            cpu.loadCores(),
            all.getValueAtPercentile(50),
            all.getValueAtPercentile(90),
            all.getValueAtPercentile(99),
            all.getValueAtPercentile(99.9),
            all.getMaxValue(),
            HistogramText.of(all),
            stretches,
            target.stages(),
            hiccups);
    }

    private String invalidReason(final LoadPlan plan, final long backlog, final long count)
    {
        if (failed > 0)
        {
            return failed + " requests failed; first failure: " + failure;
        }
        if (0 == count)
        {
            return "no request completed";
        }

        final long late = Math.min(backlog, count);
        if (LoadPlan.Kind.OPEN == plan.kind() && late > (1 - RATE_TOLERANCE) * count)
        {
            return "the target rate was missed: " + late + " of " + count +
                " scheduled requests could not be sent within the window";
        }

        return null;
    }

    private static Load loadOf(final LoadPlan plan)
    {
        final boolean isClosed = LoadPlan.Kind.CLOSED == plan.kind();

        return new Load(
            isClosed ? "closed" : null != plan.orders() ? "open-file" : plan.burst() > 1 ? "open-bursts" : "open",
            isClosed ? plan.inFlight() : 0,
            plan.rate(),
            plan.burst(),
            plan.bytes(),
            plan.markets(),
            plan.text());
    }

    private static Histogram[] histograms(final int count)
    {
        final Histogram[] histograms = new Histogram[count];
        Arrays.setAll(histograms, (i) -> HistogramText.empty());

        return histograms;
    }
}
