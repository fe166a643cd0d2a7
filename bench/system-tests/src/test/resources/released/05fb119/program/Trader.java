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
import org.agrona.concurrent.YieldingIdleStrategy;

/** A trading process that uses all of the client, and prints what a user relies on. */
public final class Trader
{
    private static final long TIMEOUT_NS = 30_000_000_000L;

    private final List<Outcome> outcomes = new ArrayList<>();
    private BelayClient client;

    public static void main(final String[] args)
    {
        new Trader().trade(args[0], args[1]);
    }

    private void trade(final String aeronDirectory, final String node)
    {
        final BelayClient connected = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(aeronDirectory)
            .node(node)
            .clientId(4711)
            .clientName("trader")
            .window(64)
            .resendBufferLength(1 << 20)
            .outcomeTimeoutNs(TIMEOUT_NS)
            .connectTimeoutNs(TIMEOUT_NS)
            .idleStrategy(new YieldingIdleStrategy())
            .errorHandler(Throwable::printStackTrace)
            .outcomeHandler((outcome) -> outcomes.add(outcome.copy())));
        client = connected;
        try (connected)
        {
            System.out.println(client.nodeName() + " " + client.clientId() + " " + client.windowMax() + " " + client.frameLengthMax() +
                " " + client.isUsable());
            useMarket(client.market("BTC-USD"));
            useUnknownMarket();
        }

        System.out.println("usable when closed: " + client.isUsable());
    }

    private void useMarket(final Market market)
    {
        final UnsafeBuffer order = bytes("buy 100 at 42");
        long sequence = Market.TRY_LATER;
        for (int i = 0; i < 5; i++)
        {
            do
            {
                sequence = market.append(order, 0, order.capacity());
                client.poll();
            }
            while (Market.TRY_LATER == sequence);
        }

        while (Market.TRY_LATER == market.claim(8))
        {
            client.poll();
        }

        market.buffer().putLong(market.offset(), 8);
        market.commit();
        showOutcomes("appended", 6);
        show("awaited", market.appendAndAwait(order, 0, order.capacity()));
        market.retry(sequence, order, 0, order.capacity());
        showOutcomes("sent again", 1);
        final UnsafeBuffer other = bytes("sell");
        market.retry(sequence, other, 0, other.capacity());
        showOutcomes("sent again with other bytes", 1);
        try
        {
            market.append(order, 0, client.frameLengthMax() + 1);
        }
        catch (final IllegalArgumentException | IndexOutOfBoundsException ex)
        {
            System.out.println("too long: " + ex.getClass().getSimpleName());
        }

        final SnapshotOutcome snapshot = client.snapshot(market.name(), 7, order, 0, order.capacity(), TIMEOUT_NS);
        System.out.println("snapshot " + snapshot.result() + " " + snapshot.txid() + " " + snapshot.sha256());
        final Change change = client.operator().handOver(market.name(), "beta", TIMEOUT_NS);
        System.out.println("handed over " + change.ending() + " " + change.owner() + " " + change.w());
        show("at the new owner", market.appendAndAwait(order, 0, order.capacity()));
    }

    private void useUnknownMarket()
    {
        try
        {
            client.market("NONE").append(bytes("x"), 0, 1);
        }
        catch (final BelayException ex)
        {
            System.out.println("no such market: " + ex.code());
        }
    }

    private void showOutcomes(final String what, final int count)
    {
        while (outcomes.size() < count)
        {
            client.poll();
        }

        outcomes.forEach((outcome) -> show(what, outcome));
        outcomes.clear();
    }

    private static void show(final String what, final Outcome outcome)
    {
        System.out.println(what + ": " + outcome.kind() + " " + outcome.code() + " " + outcome.clientSequence() + " txid=" +
            outcome.txid() + " w=" + outcome.w() + " repeated=" + outcome.isRepeated());
    }

    private static UnsafeBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }
}
