import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;

/** A trading process on a machine without a node. */
public final class RemoteTrader
{
    private static final long TIMEOUT_NS = 30_000_000_000L;
    private static final int COUNT = 5;

    public static void main(final String[] args)
    {
        final List<Outcome> outcomes = new ArrayList<>();
        try (BelayClient client = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(args[0])
            .remoteNode("alpha", args[1])
            .remoteNode("beta", args[2])
            .clientId(4712)
            .resendBufferLength(1 << 20)
            .outcomeTimeoutNs(TIMEOUT_NS)
            .connectTimeoutNs(TIMEOUT_NS)
            .outcomeHandler((outcome) -> outcomes.add(outcome.copy()))))
        {
            final Market market = client.market("BTC-USD");
            System.out.println("owner " + market.ownerName());
            for (int i = 0; i < COUNT; i++)
            {
                final byte[] order = ("order " + i).getBytes(StandardCharsets.UTF_8);
                while (Market.TRY_LATER == market.append(new UnsafeBuffer(order), 0, order.length))
                {
                    client.await(1_000_000);
                }
            }

            while (client.inFlight() > 0)
            {
                client.await(1_000_000);
            }
        }

        outcomes.forEach((outcome) -> System.out.println(outcome.kind() + " " + outcome.clientSequence() + " txid=" +
            outcome.txid() + " w=" + outcome.w() + " repeated=" + outcome.isRepeated()));
    }
}
