package io.belay.bench.followers;

import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.change.PacedTrader;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.bench.result.Goals;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.node.cli.ExitCodes;
import org.agrona.concurrent.UnsafeBuffer;

/** A client on the first host that appends to its markets in turn, at a fixed rate, and follows them to any host. */
final class SteadyClient implements AutoCloseable
{
    private static final int RESEND_BUFFER_LENGTH = 4 << 20;
    private static final long INTERVAL_NS = 1_000_000_000L / Trio.RATE;
    /** While the window is full, frequent polling would only take CPU time from the nodes. */
    private static final long BLOCKED_PARK_NS = 1_000_000;
    private static final long POLL_INTERVAL_MS = 10;

    private final Thread thread = new Thread(this::run, "steady-client");
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[Goals.BYTES]);
    private final LocalCluster cluster;
    private final List<String> names;
    private final BelayClient client;
    private final AckLog acks;
    private volatile boolean isAppending = true;
    private volatile boolean isPaused;
    private volatile boolean isClosed;
    private volatile String failure;

    SteadyClient(final LocalCluster cluster, final List<String> names)
    {
        this.cluster = cluster;
        this.names = names;
        client = BelayClient.connect(PacedTrader.context(cluster, LocalCluster.OWNER).remote(true)
            .resendBufferLength(RESEND_BUFFER_LENGTH).outcomeHandler(this::onOutcome));
        acks = new AckLog(client.clientId(), names.size());
    }

    AckLog acks()
    {
        return acks;
    }

    /** Starts appending, and waits until every market has acknowledged an append. */
    void start() throws RunException, InterruptedException
    {
        thread.start();
        await("a market has acknowledged nothing", acks::hasAllMarkets);
    }

    /** The appends of a pause are left out, and not made up for. */
    void setPaused(final boolean value)
    {
        isPaused = value;
    }

    void stopAppending()
    {
        isAppending = false;
    }

    /** Returns whether appends are still being sent, or are in flight. */
    boolean isRunning()
    {
        return thread.isAlive();
    }

    /** Stops appending, and waits for the remaining outcomes. */
    void finish() throws RunException, InterruptedException
    {
        stopAppending();
        await("appends have no outcome", () -> !thread.isAlive());
    }

    /** Waits for a condition. Fails early if an append or a process has failed. */
    void await(final String what, final Until.Condition<RuntimeException> condition) throws RunException, InterruptedException
    {
        cluster.await(what, POLL_INTERVAL_MS, Trio.TIMEOUT_NS, () -> null != failure || condition.holds());
        if (null != failure)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, failure);
        }
    }

    private void onOutcome(final Outcome outcome)
    {
        if (outcome.isDurable())
        {
            acks.onDurable(
                outcome.clientSequence(), outcome.market().id(), outcome.txid(), outcome.epoch(), outcome.w(), System.nanoTime());
        }
        else if (null == failure)
        {
            failure = "an append failed: " + outcome;
        }
    }

    private void run()
    {
        try (client)
        {
            append(names.stream().map(client::market).toList());
        }
        catch (final RuntimeException ex)
        {
            failure = "the client failed: " + ex;
        }
    }

    /** The schedule does not wait for the nodes, so the appends that were due in a pause follow it at once. */
    private void append(final List<Market> markets)
    {
        long dueNs = System.nanoTime();
        int next = 0;
        while (!isClosed && (isAppending || client.inFlight() > 0))
        {
            int work = client.poll();
            if (isPaused)
            {
                dueNs = System.nanoTime();
            }
            else if (isAppending && System.nanoTime() - dueNs >= 0 &&
                Market.TRY_LATER != markets.get(next).append(payload, 0, payload.capacity()))
            {
                dueNs += INTERVAL_NS;
                next = (next + 1) % markets.size();
                work++;
            }

            if (0 == work)
            {
                LockSupport.parkNanos(System.nanoTime() - dueNs > BLOCKED_PARK_NS ? BLOCKED_PARK_NS : INTERVAL_NS);
            }
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        try
        {
            thread.join();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
