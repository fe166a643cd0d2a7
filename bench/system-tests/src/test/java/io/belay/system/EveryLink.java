package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.STORE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;

import io.belay.cli.Belay;
import io.belay.cli.common.FatalErrors;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.runner.Command;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;

/** The programs of one host in {@link DatagramSizesTest}. They share a JVM to save CPU time. Prints DONE at the end. */
public final class EveryLink
{
    static final String ORDERS = "ORDERS";

    private static final String LARGE = "x".repeat(20_000);
    private static final Duration TIMEOUT = Duration.ofNanos(Cluster.TIMEOUT_NS);

    private EveryLink()
    {
    }

    private static final class Echo implements StateMachine
    {
        @Override
        public void onStart(final DataInputStream snapshot, final int version)
        {
            // There is no state.
        }

        @Override
        public void onCommand(final Command command, final Step step)
        {
            step.reply(command.text());
        }

        @Override
        public void onSnapshot(final DataOutputStream snapshot)
        {
            // There is no state.
        }
    }

    /** @param args the host's name, its configuration file, and the directory of its media driver. */
    public static void main(final String[] args) throws IOException
    {
        FatalErrors.install();
        final String config = args[1];
        if (ALPHA.equals(args[0]))
        {
            serve(config, args[2]);
        }
        else
        {
            use(config, args[2]);
        }

        System.out.println("DONE");
    }

    private static void serve(final String config, final String driver) throws IOException
    {
        start("node", config);
        awaitTest();
        start("kv", "serve", "--config", config);
        start("serve", "--aeron-dir", driver, "--listen", "alpha:40500");
        start("files", "run", "--config", config);
        Replica.start(new Replica.Context().aeronDirectoryName(driver).market(ORDERS).listen("alpha:20140"), new Echo());
        assertEquals(0, run("files", "add", Files.writeString(Path.of("large"), LARGE).toString(), "--config", config));
    }

    private static void use(final String config, final String driver)
    {
        start("coordinator", config);
        start("driver", "--profile", "frugal", "--dir", driver, config);
        awaitTest();

        append(driver);
        try (BelayReader reader =
            BelayReader.connect(new BelayReader.Context().aeronDirectoryName(driver).from("alpha:40500").markets(BTC)))
        {
            final List<Integer> lengths = new ArrayList<>();
            Await.until("the large frame", () ->
                reader.poll((frame) -> lengths.add(frame.length()), 1) > 0 && lengths.contains(LARGE.length()));
        }

        try (BelayStore store = BelayStore.connect(new BelayStore.Context(STORE).aeronDirectoryName(driver)
            .remote("alpha:20130").connectTimeoutNs(Cluster.TIMEOUT_NS).timeoutNs(Cluster.TIMEOUT_NS)))
        {
            store.put("key", LARGE);
            assertEquals(LARGE, store.get("key").text());
        }

        try (ConcurrentGateway gateway = ConcurrentGateway.connect(new Gateway.Context().aeronDirectoryName(driver)
            .market(ORDERS).replicas("alpha:20140").connectTimeout(TIMEOUT).timeout(TIMEOUT)))
        {
            assertEquals(LARGE, gateway.submit(LARGE).join().text());
        }

        assertEquals(0, run("files", "pull", "--config", config));
        assertTrue(CommandRun.of("files", "verify", "--config", config).out().contains("good=1"));
        Await.until("only the state machine lacks a standby", () ->
        {
            final CommandRun status = CommandRun.of("cluster", "status", "--config", config);

            return 1 == status.code() && status.out().contains("no ready standby") && !status.out().contains("AWAY");
        });
    }

    private static void append(final String driver)
    {
        try (BelayClient client = BelayClient.connect(new BelayClient.Context().aeronDirectoryName(driver)
            .remoteNode(ALPHA, "alpha:20125").connectTimeoutNs(Cluster.TIMEOUT_NS).outcomeTimeoutNs(Cluster.TIMEOUT_NS)
            .outcomeHandler((outcome) -> assertTrue(outcome.isDurable(), outcome::toString))))
        {
            final Market market = client.market(BTC);
            assertTrue(market.claimLengthMax() > 1300, "the limit of 0.3.0");
            for (int i = 0; i < 100; i++)
            {
                Await.until("a claim", () -> client.poll() >= 0 && Market.TRY_LATER != market.claim(market.claimLengthMax()));
                market.commit();
            }

            final UnsafeBuffer large = new UnsafeBuffer(LARGE.getBytes(UTF_8));
            final long txid = market.appendAndAwait(large, 0, large.capacity()).txid();
            assertEquals(101, txid);
            assertTrue(client.snapshot(BTC, txid, large, 0, large.capacity(), Cluster.TIMEOUT_NS).isStored());
        }
    }

    /** Waits until the test has seen that the other hosts are ready. */
    private static void awaitTest()
    {
        new Scanner(System.in, UTF_8).nextLine();
    }

    private static void start(final String... command)
    {
        new Thread(() -> System.exit(run(command))).start();
    }

    private static int run(final String... command)
    {
        return Belay.commandLineFor(command).execute(command);
    }
}
