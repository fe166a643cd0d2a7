package io.belay.client.log;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.OutcomeHandler;
import io.belay.client.RefusalCode;
import org.agrona.DirectBuffer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A {@link LogAppender} that connects its {@link BelayClient} in the background, and reconnects after a failure. */
public final class ClientLogAppender implements LogAppender, MarketConnection
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A market appears only when a node restarts, and each attempt costs the node a session and its buffers. */
    private static final long UNKNOWN_MARKET_DELAY_NS = TimeUnit.SECONDS.toNanos(5);

    private final Supplier<Target> targets;
    private final Executor connector;
    private CompletableFuture<Opened> opening;
    private Opened opened;
    private Listener listener = (sequence, txid, w) -> { };
    private OutcomeHandler outcomeHandler = (outcome) -> { };
    private long failedNs = System.nanoTime() - RETRY_NS;
    private String lastError = "";
    private int lengthMax;
    /** Whether the market refuses the client's id, so that a new client is needed. */
    private boolean isForgotten;

    /** The client settings and the market for the next connection attempt. */
    public record Target(BelayClient.Context context, String market)
    {
    }

    private record Opened(BelayClient client, Market market)
    {
    }

    /** @param connector runs the connection attempts, which block. */
    public ClientLogAppender(final Supplier<Target> targets, final Executor connector)
    {
        this.targets = targets;
        this.connector = connector;
    }

    @Override
    public boolean open()
    {
        if (null == opened && null == opening && System.nanoTime() - failedNs >= RETRY_NS)
        {
            final Target target = targets.get();
            opening = CompletableFuture.supplyAsync(() -> connect(target), connector);
        }

        if (null != opening && opening.isDone())
        {
            try
            {
                opened = opening.join();
                lengthMax = opened.client.frameLengthMax();
                lastError = "";
                isForgotten = false;
            }
            catch (final CompletionException ex)
            {
                if (ex.getCause() instanceof Error error) // For example a missing jar, which retrying cannot fix.
                {
                    throw error;
                }

                lastError = String.valueOf(ex.getCause().getMessage());
                final boolean isUnknownMarket =
                    ex.getCause() instanceof BelayException failure && BelayException.Code.UNKNOWN_MARKET == failure.code();
                failedNs = System.nanoTime() + (isUnknownMarket ? UNKNOWN_MARKET_DELAY_NS : 0);
            }

            opening = null;
        }

        return null != opened;
    }

    private Opened connect(final Target target)
    {
        final BelayClient client = BelayClient.connect(target.context.outcomeHandler(this::onOutcome));
        try
        {
            return new Opened(client, client.market(target.market));
        }
        catch (final RuntimeException ex)
        {
            client.close();
            throw ex;
        }
    }

    private void onOutcome(final Outcome outcome)
    {
        lastError = report(outcome, listener);
        isForgotten |= RefusalCode.CLIENT_FORGOTTEN == outcome.code();
        outcomeHandler.onOutcome(outcome);
    }

    /** Passes an outcome to a listener, and returns the value for {@link #lastError}. */
    public static String report(final Outcome outcome, final Listener target)
    {
        target.onOutcome(
            outcome.clientSequence(), outcome.isDurable() ? outcome.txid() : outcome.isRefused() ? REFUSED : 0, outcome.w());

        return outcome.isDurable() ? "" : "an append failed with " + outcome;
    }

    @Override
    public long append(final DirectBuffer buffer, final int length)
    {
        try
        {
            return open() ? opened.market.append(buffer, 0, length) : Market.TRY_LATER;
        }
        catch (final BelayException | IllegalArgumentException ex)
        {
            lastError = ex.getMessage(); // The client keeps searching for an owner.
            return Market.TRY_LATER;
        }
    }

    @Override
    public void poll(final Listener newListener)
    {
        listener = newListener;
        pollClient();
    }

    @Override
    public Market market()
    {
        return open() ? opened.market : null;
    }

    @Override
    public void pollOutcomes(final OutcomeHandler handler)
    {
        outcomeHandler = handler;
        pollClient();
    }

    @Override
    public void beginBatch()
    {
        if (null != opened)
        {
            opened.client.beginBatch();
        }
    }

    @Override
    public void flush()
    {
        if (null != opened)
        {
            opened.client.flush();
        }
    }

    private void pollClient()
    {
        if (null != opened)
        {
            opened.client.poll();
            if (isForgotten || !opened.client.isUsable())
            {
                close();
            }
        }
    }

    @Override
    public int lengthMax()
    {
        lengthMax = null == opened ? lengthMax : opened.client.frameLengthMax();

        return lengthMax;
    }

    @Override
    public String lastError()
    {
        return lastError;
    }

    /** Closes the connection. The log may be opened again afterwards. */
    @Override
    public void close()
    {
        if (null != opening)
        {
            final CompletableFuture<Void> _ = opening.thenAccept((late) -> late.client.close());
            opening = null;
        }

        if (null != opened)
        {
            opened.client.close();
            opened = null;
        }
    }
}
