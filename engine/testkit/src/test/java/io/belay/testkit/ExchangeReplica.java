package io.belay.testkit;

import io.belay.runner.Replica;
import io.belay.runner.Role;
import io.belay.transport.Await;

import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A process with one replica of the {@link ExchangeMachine}. It follows the instructions on its standard input. */
final class ExchangeReplica
{
    private ExchangeReplica()
    {
    }

    /** The arguments are the media driver's directory, the node, and the test's directory. */
    public static void main(final String[] args) throws IOException
    {
        final ExchangeMachine machine = new ExchangeMachine()
        {
            @Override
            public void onStart(final DataInputStream snapshot, final int version) throws IOException
            {
                super.onStart(snapshot, version);
                System.out.println("started " + commandCount());
            }

            @Override
            public void onRole(final Role role)
            {
                System.out.println("role " + role);
            }
        };
        final Replica.Context context = new Replica.Context().aeronDirectoryName(args[0]).node(args[1])
            .market(ExchangeCoreTest.MARKET).temporaryDirectory(Path.of(args[2])).snapshotEvery(3_000)
            .stateHashInterval(Duration.ofMillis(1)).takeoverAfter(Duration.ZERO).connectTimeout(Duration.ofMinutes(2));
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Replica replica = Replica.start(context, machine))
        {
            for (String line = input.readLine(); null != line; line = input.readLine())
            {
                final String[] words = line.split(" ", -1);
                final long count = Long.parseLong(words[1]);
                Await.until(count + " commands are applied", () -> replica.query(machine::commandCount).join() >= count,
                    replica::status);
                if ("snapshot".equals(words[0]))
                {
                    System.out.println("stored " + replica.snapshot().join());
                }
                else
                {
                    Files.write(Path.of(args[2], args[1] + ".report"), replica.query(machine::report).join());
                    System.out.println("diverged " + replica.status().hasDiverged());
                }
            }
        }
    }
}
