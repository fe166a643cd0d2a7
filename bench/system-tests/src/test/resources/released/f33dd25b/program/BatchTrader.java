import io.belay.client.BelayClient;
import io.belay.client.Market;

import org.agrona.concurrent.UnsafeBuffer;

/** Appends in batches. */
public final class BatchTrader
{
    private static final long TIMEOUT_NS = 60_000_000_000L;

    public static void main(final String[] args)
    {
        try (BelayClient client = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(args[0]).node(args[1]).batchAppends(true)
            .connectTimeoutNs(TIMEOUT_NS).outcomeTimeoutNs(TIMEOUT_NS)
            .outcomeHandler((outcome) ->
                System.out.println(outcome.clientSequence() + " " + outcome.kind() + " txid=" + outcome.txid()))))
        {
            final Market market = client.market("BTC-USD");
            final UnsafeBuffer order = new UnsafeBuffer(new byte[32]);
            for (int batch = 0; batch < 3; batch++)
            {
                for (int i = 0; i < 5; i++)
                {
                    while (Market.TRY_LATER == market.append(order, 0, order.capacity()))
                    {
                        client.await(1_000_000);
                    }
                }

                client.flush();
                while (client.inFlight() > 0)
                {
                    client.await(1_000_000);
                }
            }

            System.out.println("next sequence " + market.nextSequence());
        }
    }
}
