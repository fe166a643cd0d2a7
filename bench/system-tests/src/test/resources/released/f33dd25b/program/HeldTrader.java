import io.belay.client.BelayClient;
import io.belay.client.Market;

import java.util.LinkedHashMap;
import java.util.Map;

import org.agrona.concurrent.UnsafeBuffer;

/** Appends a burst, and reports whether each early acknowledgement came in order and before its outcome. */
public final class HeldTrader
{
    private static final long TIMEOUT_NS = 30_000_000_000L;

    public static void main(final String[] args)
    {
        final Map<Long, String> events = new LinkedHashMap<>();
        try (BelayClient client = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(args[0]).node(args[1]).resendBufferLength(1 << 20)
            .connectTimeoutNs(TIMEOUT_NS).outcomeTimeoutNs(TIMEOUT_NS)
            .heldHandler((held) -> events.merge(held.clientSequence(), " held txid=" + held.txid(), String::concat))
            .outcomeHandler((outcome) -> events.merge(
                outcome.clientSequence(), " " + outcome.kind() + " txid=" + outcome.txid(), String::concat))))
        {
            final Market market = client.market("BTC-USD");
            final UnsafeBuffer order = new UnsafeBuffer(new byte[32]);
            for (int i = 0; i < 20; i++)
            {
                while (Market.TRY_LATER == market.append(order, 0, order.capacity()))
                {
                    client.await(1_000_000);
                }
            }

            while (client.inFlight() > 0)
            {
                client.await(1_000_000);
            }
        }

        events.forEach((sequence, text) -> System.out.println(sequence + text));
    }
}
