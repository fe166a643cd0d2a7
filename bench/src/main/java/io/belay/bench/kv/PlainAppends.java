package io.belay.bench.kv;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.NodeFile;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import org.agrona.concurrent.UnsafeBuffer;

/** Appends to the market that has no store, each as long as the frame of a put. */
final class PlainAppends implements AutoCloseable
{
    static final String LABEL = "plain append of " + StoreClient.PUT_BYTES + " bytes";

    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[StoreClient.PUT_BYTES]);
    private final BelayClient client;
    private final Market market;

    PlainAppends(final StoreSite site)
    {
        client = Calls.guarded(() -> BelayClient.connect(new BelayClient.Context().aeronDirectoryName(site.driverDirectory())
            .node(NodeFile.OWNER).clientName("belay-bench").connectTimeoutNs(StoreSite.TIMEOUT_NS)
            .outcomeTimeoutNs(StoreSite.TIMEOUT_NS)));
        market = client.market(StoreSite.PLAIN_MARKET);
    }

    void append()
    {
        final Outcome outcome = market.appendAndAwait(payload, 0, payload.capacity());
        if (!outcome.isDurable())
        {
            throw new LoadException("a plain append has ended " + outcome);
        }
    }

    @Override
    public void close()
    {
        client.close();
    }
}
