package io.belay.kv;

import io.belay.client.BelayClient;
import io.belay.support.thread.Interrupts;
import io.belay.wake.Backoffs;
import org.agrona.CloseHelper;

/**
 * Connects a new client and opens a market, on a thread of its own, because that can take seconds. No call waits for it, so it is
 * not limited by the timeout of calls, which may be shorter than a connection takes.
 */
final class MarketOpener implements AutoCloseable
{
    private final Thread thread;
    private volatile BelayClient client;
    private volatile String error = "the market could not be opened";

    MarketOpener(final BelayClient.Context context, final String market)
    {
        context.idleStrategy(Backoffs.parkAtOnce()).connectTimeoutNs(AeronEnvironment.NODE_TIMEOUT_NS);
        thread = new Thread(() -> run(context, market), "belay-kv-connect");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(final BelayClient.Context context, final String market)
    {
        try
        {
            client = BelayClient.connect(context);
            client.market(market);
            error = null;
        }
        catch (final RuntimeException ex)
        {
            error = String.valueOf(ex.getMessage());
            CloseHelper.quietClose(takeClient());
        }
    }

    boolean hasEnded()
    {
        return !thread.isAlive();
    }

    /** Returns why the market could not be opened, or null if it is open. The attempt must have ended. */
    String error()
    {
        return error;
    }

    /** Returns the client, which the caller then owns. The attempt must have ended. */
    BelayClient takeClient()
    {
        final BelayClient taken = client;
        client = null;

        return taken;
    }

    /** Ends the attempt and waits for its thread, which uses the caller's connection to the media driver. */
    @Override
    public void close()
    {
        thread.interrupt();
        Interrupts.runUninterruptibly(thread::join);
        CloseHelper.quietClose(takeClient());
    }
}
