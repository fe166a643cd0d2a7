package io.belay.bench.markets;

import io.belay.bench.change.PacedTrader;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goals;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.MarketReport;
import io.belay.client.Outcome;
import io.belay.node.cli.ExitCodes;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static io.belay.bench.markets.DynamicPair.TIMEOUT_NS;

/** A client of the owner that creates markets under new names, appends once to each, and deletes them. */
final class ListingClient implements AutoCloseable
{
    private static final long AWAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[Goals.BYTES]);
    private final List<String> open = new ArrayList<>();
    private final BelayClient client;
    private int createdCount;
    private String failure;

    /** The milliseconds from the start of a creation until the call returned, and until every market had a durable append. */
    record Creation(double returnedMs, double durableMs)
    {
    }

    ListingClient(final LocalCluster cluster)
    {
        client = BelayClient.connect(PacedTrader.context(cluster, LocalCluster.OWNER).outcomeHandler(this::onOutcome));
    }

    /** Creates markets with one call, and waits until each has acknowledged an append at W=2. */
    Creation create(final int count) throws RunException
    {
        final List<String> names = IntStream.range(0, count).mapToObj((i) -> DynamicPair.PREFIX + (createdCount + i)).toList();
        createdCount += count;
        open.addAll(names);

        final long startNs = System.nanoTime();
        requireDone("create", client.operator().createMarkets(names, TIMEOUT_NS));
        final long returnedNs = System.nanoTime();
        for (final String name : names)
        {
            final Market market = client.market(name);
            while (Market.TRY_LATER == market.append(payload, 0, payload.capacity()))
            {
                awaitOutcomes(returnedNs);
            }
        }

        while (client.inFlight() > 0)
        {
            awaitOutcomes(returnedNs);
        }

        if (null != failure)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, failure);
        }

        return new Creation((returnedNs - startNs) / 1e6, (System.nanoTime() - startNs) / 1e6);
    }

    /** Closes and deletes the created markets. */
    void deleteAll() throws RunException
    {
        requireDone("close", client.operator().closeMarkets(open, TIMEOUT_NS));
        requireDone("delete", client.operator().deleteMarkets(open, false, TIMEOUT_NS));
        open.clear();
    }

    /** Waits, and polls the connection meanwhile. */
    void idle(final long durationNs) throws InterruptedException
    {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < durationNs)
        {
            client.poll();
            Thread.sleep(DynamicPair.POLL_INTERVAL_MS);
        }
    }

    private void awaitOutcomes(final long startNs) throws RunException
    {
        if (0 == client.await(AWAIT_NS) && System.nanoTime() - startNs > TIMEOUT_NS)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "the appends to created markets have timed out");
        }
    }

    private void onOutcome(final Outcome outcome)
    {
        if (null == failure && !(outcome.isDurable() && 2 == outcome.w()))
        {
            failure = "the first append to " + outcome.market().name() + " is not durable at W=2: " + outcome;
        }
    }

    private static void requireDone(final String verb, final MarketReport report) throws RunException
    {
        if (!report.isDone())
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "cannot " + verb + " markets: " + report.text());
        }
    }

    @Override
    public void close()
    {
        client.close();
    }
}
