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
 * A trading process that appends at a fixed rate, and leaves it to its client to follow the owner of the market. It notes
 * the longest time without an acknowledgement, and how long each took from when it was due. Anything that is not DURABLE
 * counts as an error.
 */
final class PacedTrader
{
    /** The one market of all runs with changes. */
    static final String MARKET = "BTC-USD";

    private static final long CLIENT_TIMEOUT_NS = 30_000_000_000L;
    private static final int IN_FLIGHT_MAX = 1024;
    private static final int SLOT_MASK = IN_FLIGHT_MAX - 1;
    private static final int RESEND_BUFFER_LENGTH = 4 << 20;
    /** Half of the time between two appends: with shorter ones this thread took more of the two cores than any other. */
    private static final long IDLE_NS = 100_000;
    /** What it does while there is nothing to do, in words. */
    static final String IDLE = "parks for " + IDLE_NS / 1_000 + " us";

    private static final long DRAIN_NS = 5_000_000_000L;

    private final long intervalNs;
    private final UnsafeBuffer payload;
    private final Map<String, Long> endings = new TreeMap<>();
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

    PacedTrader(final BelayClient.Context context, final int rate, final int bytes)
    {
        intervalNs = 1_000_000_000L / rate;
        payload = new UnsafeBuffer(new byte[bytes]);
        client = BelayClient.connect(
            context.resendBufferLength(RESEND_BUFFER_LENGTH).outcomeHandler(this::onOutcome));
    }

    /** Refuses, before anything is started, a rate that cannot be kept. */
    static void check(final int rate)
    {
        if (rate < 1)
        {
            throw new LoadException("--rate: there cannot be " + rate + " appends a second");
        }
    }

    /** For a client of one node, which waits as long as a change may take. */
    static BelayClient.Context context(final LocalCluster cluster, final String node)
    {
        return new BelayClient.Context()
            .aeronDirectoryName(cluster.directories().aeron().toString())
            .node(node)
            .connectTimeoutNs(CLIENT_TIMEOUT_NS)
            .outcomeTimeoutNs(CLIENT_TIMEOUT_NS);
    }

    /** Trades from now on, on a thread of its own. */
    void start()
    {
        market = client.market(MARKET);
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
            endings.merge(outcome.kind() + " " + outcome.code(), 1L, Long::sum);
        }
    }

    /** The longest time without an acknowledgement since the last call, and up to now. */
    synchronized long takeLongestNs()
    {
        final long nowNs = System.nanoTime();
        final long taken = Math.max(longestNs, nowNs - lastAckNs);
        longestNs = 0;
        lastAckNs = nowNs;

        return taken;
    }

    /** Of the last acknowledgement. */
    synchronized long epoch()
    {
        return epoch;
    }

    /** From the last acknowledgement of one epoch to the first one of the next, where that was newest. */
    synchronized long betweenOwnersNs()
    {
        return betweenOwnersNs;
    }

    /** How long the appends took that were acknowledged since the last call, from when they were due. */
    synchronized Histogram takeTimes()
    {
        final Histogram taken = times;
        times = HistogramText.empty();

        return taken;
    }

    /** When the first acknowledgement came that told of so many disks, 0 when none did. */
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

    /** How those ended that were not durable. */
    synchronized Map<String, Long> endings()
    {
        return new TreeMap<>(endings);
    }

    /** How many were answered for an earlier attempt. */
    long repeated()
    {
        return repeated;
    }

    Throwable failure()
    {
        return failure;
    }

    /** Returns when what was in flight is answered, and the client is closed. */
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

        dueNs[(int)sequence & SLOT_MASK] = atNs; // Its outcome is handed over by this thread, later.

        return true;
    }

    /** What is in flight is answered before the client closes. */
    private void drain()
    {
        final long startNs = System.nanoTime();
        while (client.inFlight() > 0 && System.nanoTime() - startNs < DRAIN_NS)
        {
            client.poll();
        }
    }
}
