import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Change;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.SnapshotOutcome;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;

/** A trading process beside a node, which sleeps while it waits. */
public final class Trader
{
    private static final String MARKET = "BTC-USD";
    private static final long TIMEOUT_NS = 30_000_000_000L;
    private static final long PATIENCE_NS = 1_000_000;

    private final List<Outcome> outcomes = new ArrayList<>();

    public static void main(final String[] args)
    {
        new Trader().trade(args[0], args[1]);
    }

    private void trade(final String aeronDirectory, final String node)
    {
        try (BelayClient client = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(aeronDirectory)
            .node(node)
            .remote(true)
            .clientId(4711)
            .outcomeTimeoutNs(TIMEOUT_NS)
            .connectTimeoutNs(TIMEOUT_NS)
            .outcomeHandler((outcome) -> outcomes.add(outcome.copy()))))
        {
            final Market market = client.market(MARKET);
            final UnsafeBuffer order = bytes("buy 100 at 42");
            long sequence = Market.TRY_LATER;
            for (int i = 0; i < 5; i++)
            {
                sequence = market.append(order, 0, order.capacity());
                while (Market.TRY_LATER == sequence)
                {
                    client.await(PATIENCE_NS);
                    sequence = market.append(order, 0, order.capacity());
                }
            }

            show(client, "appended");
            market.retry(sequence, order, 0, order.capacity());
            show(client, "sent again");

            final SnapshotOutcome snapshot = client.snapshot(MARKET, 5, order, 0, order.capacity(), TIMEOUT_NS);
            System.out.println("snapshot " + snapshot.result() + " " + snapshot.txid());
            final Change change = client.operator().handOver(MARKET, "beta", TIMEOUT_NS);
            System.out.println("handed over " + change.ending() + " " + change.owner() + " " + change.w());
            final Outcome last = market.appendAndAwait(order, 0, order.capacity());
            System.out.println("at the new owner: " + last.kind() + " txid=" + last.txid());
            System.out.println("sent again by itself " + client.resentCount() + ", late " + client.lateOutcomes());
            client.market("NONE");
        }
        catch (final BelayException ex)
        {
            System.out.println("no such market: " + ex.code());
        }
    }

    private void show(final BelayClient client, final String what)
    {
        while (client.inFlight() > 0)
        {
            client.await(PATIENCE_NS);
        }

        outcomes.forEach((outcome) -> System.out.println(what + ": " + outcome.kind() + " " + outcome.code() + " " +
            outcome.clientSequence() + " txid=" + outcome.txid() + " w=" + outcome.w() + " repeated=" + outcome.isRepeated()));
        outcomes.clear();
    }

    private static UnsafeBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }
}
