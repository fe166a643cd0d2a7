package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.fixture.StoreCalls;
import org.agrona.concurrent.UnsafeBuffer;

/** Appends numbered orders in bursts, across changes of owner, and records the txid that each was given. */
final class BurstClient implements AutoCloseable
{
    private static final int BURST = 50;
    private static final long WAIT_NS = 1_000_000;

    private final String name;
    private final Map<Long, String> acknowledged;
    private final List<String> failures = new ArrayList<>();
    private final BelayClient client;
    private final Market market;
    private long sequence = 1;
    private long lastTxid;

    /** @param acknowledged receives the orders by txid; clients of one thread may share it. */
    BurstClient(final String name, final BelayClient.Context context, final Map<Long, String> acknowledged)
    {
        this.name = name;
        this.acknowledged = acknowledged;
        client = BelayClient.connect(context.resendBufferLength(1 << 20).outcomeHandler(this::onOutcome)
            .connectTimeoutNs(Cluster.TIMEOUT_NS).outcomeTimeoutNs(Cluster.TIMEOUT_NS));
        market = client.market(Release.BTC);
    }

    private String order(final long number)
    {
        return "order-" + name + "-" + number + "x".repeat((int)(number * 37 % 200));
    }

    private void onOutcome(final Outcome outcome)
    {
        if (!outcome.isDurable() || 2 != outcome.w() || outcome.txid() <= lastTxid ||
            null != acknowledged.put(outcome.txid(), order(outcome.clientSequence())))
        {
            failures.add(outcome.toString());
        }

        lastTxid = outcome.txid();
    }

    /** Waits for the outcomes of the previous burst, and leaves another one in flight. */
    void burst()
    {
        drain();
        for (int i = 0; i < BURST; i++)
        {
            final UnsafeBuffer order = new UnsafeBuffer(StoreCalls.bytes(order(sequence++)));
            while (Market.TRY_LATER == market.append(order, 0, order.capacity()))
            {
                client.await(WAIT_NS);
            }
        }

        client.flush();
    }

    private void drain()
    {
        while (client.inFlight() > 0)
        {
            client.await(WAIT_NS);
        }

        assertEquals(List.of(), failures);
    }

    @Override
    public void close()
    {
        try (client)
        {
            drain();
        }
    }
}
