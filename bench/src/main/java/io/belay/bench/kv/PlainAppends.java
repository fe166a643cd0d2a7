package io.belay.bench.kv;

import java.util.function.Consumer;

import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Target;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import org.agrona.concurrent.UnsafeBuffer;

import static io.belay.bench.process.LocalCluster.OWNER;

/** Appends to a market that has no key-value store. Each append has the same length as the frame of a put. */
final class PlainAppends implements AutoCloseable
{
    static final String LABEL = "plain append of " + StoreClient.PUT_BYTES + " bytes";

    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[StoreClient.PUT_BYTES]);
    private final KvFixture site;
    private final BelayClient client;
    private final Market market;
    private Consumer<Outcome> outcomeHandler = (outcome) -> { };

    PlainAppends(final KvFixture site)
    {
        this.site = site;
        client = BlockingCallTarget.guarded(
            () -> BelayClient.connect(new BelayClient.Context().aeronDirectoryName(site.driverDirectory())
            .node(OWNER).clientName("belay-bench").connectTimeoutNs(KvFixture.TIMEOUT_NS)
            .outcomeTimeoutNs(KvFixture.TIMEOUT_NS).outcomeHandler((outcome) -> outcomeHandler.accept(outcome))));
        market = client.market(KvFixture.PLAIN_MARKET);
    }

    void append()
    {
        final Outcome outcome = market.appendAndAwait(payload, 0, payload.capacity());
        if (!outcome.isDurable())
        {
            throw new LoadException("a plain append failed: " + outcome);
        }
    }

    /** Returns a load of pipelined appends. */
    AlternatingRunner.Loaded appends()
    {
        return BlockingCallTarget.of(site, Pipeline::new);
    }

    @Override
    public void close()
    {
        outcomeHandler = (outcome) -> { };
        client.close();
    }

    private final class Pipeline implements Target
    {
        private long sequenceOfIdZero;

        Pipeline(final CompletionListener listener)
        {
            outcomeHandler = (outcome) ->
            {
                if (outcome.isDurable())
                {
                    listener.onCompleted(outcome.clientSequence() - sequenceOfIdZero);
                }
                else
                {
                    listener.onFailed(outcome.clientSequence() - sequenceOfIdZero, "a plain append failed: " + outcome);
                }
            };
        }

        @Override
        public boolean send(final long id)
        {
            final long sequence = market.append(payload, 0, payload.capacity());
            sequenceOfIdZero = Market.TRY_LATER == sequence ? sequenceOfIdZero : sequence - id;

            return Market.TRY_LATER != sequence;
        }

        @Override
        public int poll()
        {
            return client.poll();
        }

        @Override
        public void await(final long timeoutNs)
        {
            client.await(timeoutNs);
        }
    }
}
