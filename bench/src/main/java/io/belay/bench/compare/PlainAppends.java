package io.belay.bench.compare;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunProcesses;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import org.agrona.concurrent.UnsafeBuffer;

import static io.belay.bench.process.LocalCluster.OWNER;

/** Appends to a market that no other program uses, as the baseline for a program that is built on the log. */
public final class PlainAppends implements AutoCloseable
{
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private final UnsafeBuffer payload;
    private final RunProcesses processes;
    private final boolean isBatching;
    private final BelayClient client;
    private final Market market;
    private Consumer<Outcome> outcomeHandler = (outcome) -> { };

    /**
     * Connects to the cluster's initial owner.
     *
     * @param bytes      the length of each append.
     * @param isBatching whether the client batches its appends, as in {@code bench compare}.
     */
    public PlainAppends(final LocalCluster cluster, final String marketName, final int bytes, final boolean isBatching)
    {
        this.isBatching = isBatching;
        payload = new UnsafeBuffer(new byte[bytes]);
        processes = cluster.processes();
        client = BlockingCallTarget.guarded(
            () -> BelayClient.connect(new BelayClient.Context().aeronDirectoryName(cluster.directories().aeron().toString())
            .node(OWNER).clientName("belay-bench").connectTimeoutNs(TIMEOUT_NS).batchAppends(isBatching)
            .outcomeTimeoutNs(TIMEOUT_NS).outcomeHandler((outcome) -> outcomeHandler.accept(outcome))));
        market = client.market(marketName);
    }

    public String label()
    {
        return "plain append of " + payload.capacity() + " bytes";
    }

    public void append()
    {
        final Outcome outcome = market.appendAndAwait(payload, 0, payload.capacity());
        if (!outcome.isDurable())
        {
            throw new LoadException("a plain append failed: " + outcome);
        }
    }

    /** Returns a load of pipelined appends. */
    public AlternatingRunner.Loaded appends()
    {
        return BlockingCallTarget.of(processes, Pipeline::new);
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
        private boolean announcesBursts;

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
        public void beginLoad(final LoadPlan plan)
        {
            announcesBursts = isBatching && plan.inFlight() > 1;
        }

        @Override
        public boolean send(final long id)
        {
            if (announcesBursts)
            {
                client.beginBatch();
            }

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
