package io.belay.bench.change;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.result.HistogramText;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A trading client that appends at a fixed rate, and relies on {@link BelayClient} to follow the market's owner. Records the
 * longest gap between acknowledgements, and the latency of each append from its scheduled send time. Any outcome other than
 * DURABLE counts as an error.
 */
public final class PacedTrader
{
    /** The only market in the owner change, recovery and fault benchmarks. */
    public static final String MARKET = "BTC-USD";

    private static final long CLIENT_TIMEOUT_NS = 30_000_000_000L;
    private static final int IN_FLIGHT_MAX = 1024;
    private static final int SLOT_MASK = IN_FLIGHT_MAX - 1;
    static final int RESEND_BUFFER_LENGTH = 4 << 20;
    /**
     * Half the interval between appends at the default rate. With shorter parks this thread uses more CPU than any other on a
     * two-core machine.
     */
    static final long IDLE_NS = 100_000;
    /** The description of the idle strategy for the result file. */
    static final String IDLE = "parks for " + IDLE_NS / 1_000 + " us";

    private static final long DRAIN_NS = 5_000_000_000L;

    private final long intervalNs;
    private final UnsafeBuffer payload;
    private final Map<String, Long> failedOutcomes = new TreeMap<>();
    private final long[] dueNs = new long[IN_FLIGHT_MAX];
    private final long[] firstAckNs = new long[3];
    private final BelayClient client;
    private final Thread thread = new Thread(this::run, "trader");
    private Market market;
    private long lastAckNs;
    private long longestNs;
    private long epoch;
    private long betweenOwnersNs;
    private Histogram times = HistogramText.empty();
    private volatile boolean isRunning = true;
    private volatile Throwable failure;
    private volatile long durable;
    private volatile long errors;
    private volatile long repeated;
    private volatile long unanswered;

    PacedTrader(final BelayClient.Context context, final int rate, final int bytes)
    {
        intervalNs = 1_000_000_000L / rate;
        payload = new UnsafeBuffer(new byte[bytes]);
        client = BelayClient.connect(
            context.resendBufferLength(RESEND_BUFFER_LENGTH).outcomeHandler(this::onOutcome));
    }

    /** Rejects an invalid rate. Call this before starting any process. */
    static void check(final int rate)
    {
        if (rate < 1)
        {
            throw new LoadException("--rate must be at least 1 append per second, but is " + rate);
        }
    }

    /** Returns the context for a client of one node, with timeouts long enough for an owner change. */
    public static BelayClient.Context context(final LocalCluster cluster, final String node)
    {
        return new BelayClient.Context()
            .aeronDirectoryName(cluster.directories().aeron().toString())
            .node(node)
            .connectTimeoutNs(CLIENT_TIMEOUT_NS)
            .outcomeTimeoutNs(CLIENT_TIMEOUT_NS);
    }

    /** Starts appending on a separate thread. */
    void start()
    {
        start(MARKET);
    }

    void start(final String marketName)
    {
        market = client.market(marketName);
        lastAckNs = System.nanoTime();
        thread.start();
    }

    private synchronized void onOutcome(final Outcome outcome)
    {
        if (outcome.isDurable())
        {
            final long nowNs = System.nanoTime();
            times.recordValue(Math.min(nowNs - dueNs[(int)outcome.clientSequence() & SLOT_MASK], HistogramText.VALUE_NS_MAX));
            longestNs = Math.max(longestNs, nowNs - lastAckNs);
            betweenOwnersNs = epoch == outcome.epoch() ? betweenOwnersNs : nowNs - lastAckNs;
            epoch = outcome.epoch();
            lastAckNs = nowNs;
            firstAckNs[outcome.w()] = 0 == firstAckNs[outcome.w()] ? nowNs : firstAckNs[outcome.w()];
            durable++;
            repeated += outcome.isRepeated() ? 1 : 0;
        }
        else
        {
            errors++;
            failedOutcomes.merge(outcome.kind() + " " + outcome.code(), 1L, Long::sum);
        }
    }

    /** Returns the longest time without an acknowledgement since the previous call, including the gap that is still open. */
    synchronized long takeLongestNs()
    {
        final long nowNs = System.nanoTime();
        final long taken = Math.max(longestNs, nowNs - lastAckNs);
        longestNs = 0;
        lastAckNs = nowNs;

        return taken;
    }

    /** Returns the epoch of the last acknowledgement. */
    synchronized long epoch()
    {
        return epoch;
    }

    /** Returns, for the most recent epoch change, the time from the last acknowledgement before it to the first one after it. */
    synchronized long betweenOwnersNs()
    {
        return betweenOwnersNs;
    }

    /** Returns the latencies of the appends acknowledged since the previous call, measured from their scheduled send times. */
    synchronized Histogram takeTimes()
    {
        final Histogram taken = times;
        times = HistogramText.empty();

        return taken;
    }

    /** Returns the time of the first acknowledgement with the given W, or 0 if there has been none. */
    synchronized long firstAckNs(final int w)
    {
        return firstAckNs[w];
    }

    long durable()
    {
        return durable;
    }

    long errors()
    {
        return errors;
    }

    /** Returns the counts of the outcomes other than DURABLE, by kind and code. */
    synchronized Map<String, Long> failedOutcomes()
    {
        return new TreeMap<>(failedOutcomes);
    }

    /** Returns the number of acknowledgements for deduplicated retries. */
    long repeated()
    {
        return repeated;
    }

    /** Returns the number of appends that still had no outcome when {@link #stop} gave up waiting. */
    long unanswered()
    {
        return unanswered;
    }

    Throwable failure()
    {
        return failure;
    }

    /** Stops appending. Blocks until the appends in flight have been drained and the client is closed. */
    void stop() throws InterruptedException
    {
        isRunning = false;
        thread.join();
    }

    private void run()
    {
        try (client)
        {
            trade();
            drain();
            unanswered = client.inFlight();
        }
        catch (final RuntimeException ex)
        {
            failure = ex;
        }
    }

    private void trade()
    {
        long nextNs = System.nanoTime();
        while (isRunning)
        {
            int work = client.poll();
            if (System.nanoTime() - nextNs >= 0 && client.inFlight() < IN_FLIGHT_MAX && append(nextNs))
            {
                nextNs += intervalNs;
                work++;
            }

            if (0 == work)
            {
                LockSupport.parkNanos(IDLE_NS);
            }
        }
    }

    private boolean append(final long atNs)
    {
        final long sequence = market.append(payload, 0, payload.capacity());
        if (Market.TRY_LATER == sequence)
        {
            return false;
        }

        // Safe after the append, because this thread delivers the outcome in a later poll.
        dueNs[(int)sequence & SLOT_MASK] = atNs;

        return true;
    }

    /** Waits a limited time for the outcomes of the appends in flight. */
    private void drain()
    {
        final long startNs = System.nanoTime();
        while (client.inFlight() > 0 && System.nanoTime() - startNs < DRAIN_NS)
        {
            client.poll();
        }
    }
}
