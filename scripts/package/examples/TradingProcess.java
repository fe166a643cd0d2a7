import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * A trading process whose orders are stored exactly once and in order, even if the market's owner dies, or this process is killed
 * and restarted.
 * <pre>
 *   TradingProcess DRIVER NODE MARKET FILE COUNT
 * </pre>
 * DRIVER is the directory of the media driver, and NODE is the node to connect to first. Each order is written to FILE before it
 * is appended to MARKET. COUNT is the total number of orders.
 * <p>
 * This example expects both nodes to use the same media driver. To follow the owner to another machine, add {@code remote(true)}
 * to the context. FILE is not fsynced, so it survives a killed process but not a power failure.
 */
public final class TradingProcess
{
    /** Unique to this application and the same on every start, so that the market can deduplicate retries after a restart. */
    private static final long CLIENT_ID = 4711;
    /** The maximum number of appends in flight. A market can deduplicate only the last 2,048 appends of a client. */
    private static final int WINDOW = 64;
    private static final long MILLISECOND_NS = 1_000_000;

    private final BelayClient client;
    private final Market market;

    private TradingProcess(final BelayClient client, final Market market)
    {
        this.client = client;
        this.market = market;
    }

    public static void main(final String[] args) throws IOException
    {
        final BelayClient.Context context = new BelayClient.Context()
            .aeronDirectoryName(args[0])
            .node(args[1]) // The first node to contact; the client finds each market's owner.
            .clientId(CLIENT_ID)
            .window(WINDOW)
            .resendBufferLength(1 << 20) // After a change of owner, the client resends the appends in flight.
            .outcomeHandler(TradingProcess::onOutcome);
        try (BelayClient client = BelayClient.connect(context))
        {
            final TradingProcess process = new TradingProcess(client, client.market(args[2]));
            final Path file = Path.of(args[3]);
            final List<String> written = Files.exists(file) ? Files.readAllLines(file) : List.of();
            process.repeat(written);
            process.requireAllOf(file, written.size());
            process.trade(file, written.size(), Integer.parseInt(args[4]));
        }
    }

    /**
     * Retries the orders whose outcome the previous process may have missed: one full window, and one more that was waiting for
     * space in the window. Retries are idempotent, so the market does not store an order twice.
     */
    private void repeat(final List<String> written)
    {
        for (int number = Math.max(1, written.size() - WINDOW); number <= written.size(); number++)
        {
            final UnsafeBuffer order = bytes(written.get(number - 1));
            while (Market.TRY_LATER == market.retry(number, order, 0, order.capacity()))
            {
                client.await(MILLISECOND_NS);
            }

            awaitOutcomes(); // Retry one at a time to preserve the order.
        }
    }

    /** Checks that the file has as many orders as the market has from this client id, before anything new is appended. */
    private void requireAllOf(final Path file, final int writtenCount)
    {
        long next = market.claim(1);
        while (Market.TRY_LATER == next) // A change of owner is in progress.
        {
            client.await(MILLISECOND_NS);
            next = market.claim(1);
        }

        market.abort(); // The claim served only to learn the next sequence.
        if (next != writtenCount + 1)
        {
            throw new IllegalStateException("market " + market.name() + " has " + (next - 1) + " orders of client id " +
                CLIENT_ID + ", but " + file.toAbsolutePath() + " has " + writtenCount + ". Nothing was appended. Specify the " +
                "file that this application has always used, or give a new application its own client id");
        }
    }

    private void trade(final Path file, final int writtenCount, final int count) throws IOException
    {
        for (int number = writtenCount + 1; number <= count; number++)
        {
            final String text = "order " + number; // A real application gets its orders from elsewhere.
            Files.writeString(file, text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            final UnsafeBuffer order = bytes(text);
            long sequence = market.append(order, 0, order.capacity());
            while (Market.TRY_LATER == sequence) // The window is full, or a change of owner is in progress.
            {
                client.await(MILLISECOND_NS);
                sequence = market.append(order, 0, order.capacity());
            }

            client.poll();
        }

        awaitOutcomes();
    }

    private void awaitOutcomes()
    {
        while (client.inFlight() > 0)
        {
            client.await(MILLISECOND_NS);
        }
    }

    /** Called by poll and await, once for each append. The outcome is valid only during this call. */
    private static void onOutcome(final Outcome outcome)
    {
        if (!outcome.isDurable())
        {
            // Refused permanently, or no owner for two minutes. Fix the cause, then restart this process.
            throw new IllegalStateException(outcome.toString());
        }

        System.out.println("order " + outcome.clientSequence() + " is on " + outcome.w() + " disks, txid " + outcome.txid());
    }

    private static UnsafeBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }
}
