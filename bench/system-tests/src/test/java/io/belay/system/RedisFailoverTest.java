package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.StoreCalls;
import io.belay.kv.BelayStore;
import io.belay.node.RunningNode;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A Python program writes through a {@code belay redis} on each of two machines, while the owner's node is killed. */
@Tag("slow")
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RedisFailoverTest
{
    /** Debian's python3-redis is installed for this interpreter, which need not be the first on the path. */
    private static final String PYTHON = "/usr/bin/python3";
    private static final String PROGRAM = "src/test/resources/redis-failover.py";

    @TempDir
    private Path directory;
    private Cluster cluster;

    @Test
    void shouldNeitherLoseNorDuplicateWhenOwnerIsKilled() throws IOException
    {
        assumeTrue(Files.isExecutable(Path.of(PYTHON)) && 0 == python("-c", "import redis").awaitExit(), "needs python3-redis");
        try (Cluster opened = Cluster.onMachines(directory))
        {
            cluster = opened;
            cluster.withStore(STORE).with("belay.market.failover.after", "2s");
            Stream.of("alpha.clients", "alpha.kv", "beta.clients", "beta.kv")
                .forEach((key) -> cluster.with("belay.node." + key, ClusterConfig.freeEndpoint()));
            final Child owner = cluster.children().belay("node", config(ALPHA));
            Stream.of(ALPHA, BETA).forEach((node) -> cluster.children().belay("kv", "serve", "--config", config(node)));
            final RunningNode standby = cluster.start(BETA);
            final Child onOwner =
                gateway(ALPHA, "--from", cluster.machine(ALPHA).serveReaders() + "," + cluster.machine(BETA).serveReaders());
            final Child onStandby = gateway(BETA);
            Stream.of(BTC, STORE).forEach((market) -> standby.awaitState(market, "FOLLOWING"));
            awaitReplicas();

            final Path killed = directory.resolve("killed");
            final Child program = cluster.closeLater(python(PROGRAM, killed.toString(), portOf(onOwner), portOf(onStandby)));
            Await.until("the program is writing", () -> !program.output().isEmpty(), onOwner::output);
            assertEquals("FOLLOWING", standby.market(BTC).state(), "the owner has changed before it was killed");
            owner.kill();
            Files.createFile(killed);

            assertEquals(0, program.awaitExit(),
                () -> String.join("\n--\n", program.output(), onOwner.output(), onStandby.output()));
            assertTrue(program.output().contains("VERIFIED"), program::output);
            assertReportedUntilStopped(onOwner, onStandby);
        }
    }

    private void assertReportedUntilStopped(final Child onOwner, final Child onStandby)
    {
        final String up = "belay_redis_up{address=\"127.0.0.1:" + portOf(onOwner) + "\"} ";
        expect(ExitCodes.OK, up + 1, Commands.belay("metrics", "--once", "--config", config(ALPHA)));
        onOwner.kill();
        expect(ExitCodes.OK, up + 0, Commands.belay("metrics", "--once", "--config", config(ALPHA)));
        assertEquals(ExitCodes.TERMINATED, onStandby.terminate(), onStandby::output);
    }

    private void awaitReplicas()
    {
        try (BelayStore store =
            BelayStore.connect(new BelayStore.Context(STORE).aeronDirectoryName(cluster.machine(BETA).aeronDirectory())
            .remote(true).timeoutNs(Cluster.TIMEOUT_NS).connectTimeoutNs(Cluster.TIMEOUT_NS)))
        {
            StoreCalls.awaitEqual(store);
        }
    }

    /** Writes the configuration of a machine, which names its own media driver. */
    private String config(final String node)
    {
        return cluster.file(node).toString();
    }

    private Child gateway(final String node, final String... options)
    {
        final List<String> common =
            List.of("redis", "--config", config(node), "--listen", "0", "--read-markets", BTC, "--write-markets", BTC);

        return cluster.children().belay(Stream.concat(common.stream(), Stream.of(options)).toArray(String[]::new));
    }

    private static String portOf(final Child gateway)
    {
        return gateway.awaitLine("READY redis").output().replaceFirst("(?s).*READY redis [^\n]*address=[\\d.]+:(\\d+).*", "$1");
    }

    private static Child python(final String... args)
    {
        return Child.start(
            new ProcessBuilder(Stream.concat(Stream.of(PYTHON), Stream.of(args)).toList()).redirectErrorStream(true));
    }
}
