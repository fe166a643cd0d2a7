import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Reply;

import java.time.Duration;

/** Submits commands to a Ledger, and then submits them again as a gateway does after a crash. */
public final class LedgerUser
{
    public static void main(final String[] args)
    {
        for (int commands = 2; commands <= 3; commands++)
        {
            try (ConcurrentGateway gateway = ConcurrentGateway.connect(new Gateway.Context().aeronDirectoryName(args[0])
                .market("ORDERS").name("teller").firstSequence(1).connectTimeout(Duration.ofMinutes(1))))
            {
                for (int i = 1; i <= commands; i++)
                {
                    final Reply reply = gateway.submit("deposit anna " + i).join();
                    System.out.println(reply.sequence() + " " + reply.code() + " " + reply.text());
                }
            }
        }
    }
}
