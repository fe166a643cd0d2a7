package io.belay.system;

import static io.belay.node.Cluster.ALPHA;
import static io.belay.node.Cluster.BETA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.node.Cluster;
import io.belay.node.JournalContent;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** A pair of nodes, the processes for files beside them, and what their operator types. */
public final class Site implements AutoCloseable
{
    public static final String BTC = "BTC-USD";

    final Cluster cluster;
    RunningNode alpha;
    RunningNode beta;

    private final List<Child> children = new ArrayList<>();

    Site(final Path directory)
    {
        cluster = Cluster.withDriver(directory).with("belay.files.cold.interval", "300ms").with("belay.files.rate", "0");
        List.of(ALPHA, BETA).forEach((node) -> cluster.with("belay.node." + node + ".files", "127.0.0.1:" + UdpPorts.free()));
    }

    void startNodes()
    {
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        alpha.awaitOwner(BTC, 2);
    }

    String[] filesCommand(final String machine, final String... args)
    {
        return Stream.of(Stream.of("files"), Stream.of(args), Stream.of("--config", cluster.file(machine).toString()))
            .flatMap((each) -> each).toArray(String[]::new);
    }

    Child start(final String... args)
    {
        final Child child = Child.belay(args);
        children.add(child);

        return child;
    }

    Child runFiles(final String machine, final String... defines)
    {
        return start(filesCommand(machine, Stream.concat(Stream.of("run"), Stream.of(defines)).toArray(String[]::new)))
            .awaitLine("READY files");
    }

    CommandRun files(final String machine, final Object... args)
    {
        return CommandRun.of(filesCommand(machine, texts(args)));
    }

    /** As an operator, at a node. */
    void operate(final String command, final String node, final String... args)
    {
        expect(0, "", CommandRun.of(Stream.concat(
            Stream.of(command, "--aeron-dir", cluster.aeronDirectory(), "--node", node, "--market", BTC), Stream.of(args))
            .toArray(String[]::new)));
    }

    public static CommandRun belay(final Object... args)
    {
        return CommandRun.of(texts(args));
    }

    private static String[] texts(final Object... args)
    {
        return Stream.of(args).map(String::valueOf).toArray(String[]::new);
    }

    public static CommandRun expect(final int code, final String words, final CommandRun run)
    {
        assertTrue(code == run.code() && (run.out() + run.err()).contains(words), () -> code + " and '" + words + "': " + run);

        return run;
    }

    /** Answers the last txid. */
    long append(final String node, final int count, final int length)
    {
        final List<Outcome> failed = new ArrayList<>();
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[length]);
        try (BelayClient client = BelayClient.connect(cluster.context(node)
            .outcomeHandler((outcome) -> failed.addAll(outcome.isDurable() ? List.of() : List.of(outcome.copy())))))
        {
            final Market market = client.market(BTC);
            for (int i = 1; i < count; i++)
            {
                frame.putLong(0, System.nanoTime());
                while (Market.TRY_LATER == market.append(frame, 0, length))
                {
                    client.await(1_000_000);
                }
            }

            while (client.inFlight() > 0)
            {
                client.await(1_000_000);
            }

            final Outcome last = market.appendAndAwait(frame, 0, length);
            assertTrue(last.isDurable() && failed.isEmpty(), () -> last + " " + failed);

            return last.txid();
        }
    }

    void snapshot(final long txid)
    {
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA)))
        {
            final byte[] state = ("as of " + txid).getBytes(UTF_8);
            assertTrue(client.snapshot(BTC, txid, new UnsafeBuffer(state), 0, state.length, 60_000_000_000L).isStored());
        }
    }

    /** Until retention has deleted a frame. */
    void awaitRetired(final RunningNode node, final long txid)
    {
        Await.until("txid " + txid + " is retired", () -> txid < JournalContent.of(node.directory()).frames(BTC).get(0).txid());
    }

    /** Processes, nodes and disks. */
    void burn()
    {
        children.forEach(Child::kill);
        for (final RunningNode node : List.of(alpha, beta))
        {
            node.close();
            IoUtil.delete(node.directory().toFile(), false);
        }
    }

    String said()
    {
        return children.stream().map(Child::output).collect(Collectors.joining("\n--\n"));
    }

    @Override
    public void close()
    {
        children.forEach(Child::kill);
        cluster.close();
    }
}
