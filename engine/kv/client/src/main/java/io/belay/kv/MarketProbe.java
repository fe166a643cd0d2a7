package io.belay.kv;

import io.belay.client.BelayClient;
import io.belay.support.thread.Interrupts;
import io.belay.wake.Backoffs;

/** Finds out, on a thread and with a client of its own, whether a market can be opened. That can take seconds. */
final class MarketProbe implements AutoCloseable
{
    private final Thread thread;
    private volatile String error = "the market could not be opened";

    MarketProbe(final BelayClient.Context context, final String market)
    {
        thread = new Thread(() -> run(context.idleStrategy(Backoffs.parkAtOnce()), market), "belay-kv-probe");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(final BelayClient.Context context, final String market)
    {
        try (BelayClient client = BelayClient.connect(context))
        {
            client.market(market);
            error = null;
        }
        catch (final RuntimeException ex)
        {
            error = String.valueOf(ex.getMessage());
        }
    }

    boolean hasEnded()
    {
        return !thread.isAlive();
    }

    /** Returns why the probe has failed, or null if it has succeeded. It must have ended. */
    String error()
    {
        return error;
    }

    /** Ends the probe and waits for its thread, which uses the caller's connection to the media driver. */
    @Override
    public void close()
    {
        boolean wasInterrupted = false;
        thread.interrupt();
        while (thread.isAlive())
        {
            try
            {
                thread.join();
            }
            catch (final InterruptedException ex)
            {
                wasInterrupted = true;
            }
        }

        Interrupts.restore(wasInterrupted);
    }
}
