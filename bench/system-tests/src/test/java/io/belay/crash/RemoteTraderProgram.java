package io.belay.crash;

import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client on a machine without a node: {@code MARKET NODE=HOST:PORT...}. It appends consecutive numbers at a constant rate, and
 * prints a line for each outcome. After any input, it waits for the remaining outcomes and exits.
 */
public final class RemoteTraderProgram
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Long2LongHashMap numbers = new Long2LongHashMap(0);
    private final PrintStream out = new PrintStream(System.out, false);
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Long.BYTES]);

    private RemoteTraderProgram()
    {
    }

    public static void main(final String[] args) throws IOException
    {
        new RemoteTraderProgram().run(args);
    }

    private void run(final String[] args) throws IOException
    {
        final BelayClient.Context context = new BelayClient.Context()
            .resendBufferLength(1 << 20).outcomeHandler(this::onOutcome).connectTimeoutNs(TimeUnit.MINUTES.toNanos(1));
        for (int i = 1; i < args.length; i++)
        {
            final String[] node = args[i].split("=", 2);
            context.remoteNode(node[0], node[1]);
        }

        try (BelayClient client = BelayClient.connect(context))
        {
            final Market market = client.market(args[0]);
            out.println("READY");
            long dueNs = System.nanoTime();
            for (long number = 1; System.in.available() == 0; dueNs += INTERVAL_NS)
            {
                do
                {
                    client.await(Math.max(1, dueNs - System.nanoTime()));
                }
                while (dueNs - System.nanoTime() > 0);

                buffer.putLong(0, number);
                final long sequence = market.append(buffer, 0, Long.BYTES);
                if (Market.TRY_LATER != sequence)
                {
                    numbers.put(sequence, number++);
                }

                out.flush();
            }

            while (client.inFlight() > 0)
            {
                client.await(INTERVAL_NS);
            }
        }

        out.println("END");
        out.flush();
    }

    private void onOutcome(final Outcome outcome)
    {
        out.println(numbers.remove(outcome.clientSequence()) + " " + outcome.kind() + " " + outcome.txid() + " " + outcome.w() +
            " " + System.nanoTime());
    }
}
