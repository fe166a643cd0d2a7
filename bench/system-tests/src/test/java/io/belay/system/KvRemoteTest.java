package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.Failures.awaitFailure;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static io.belay.fixture.StoreCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.StoreCalls;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.Watch;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A store whose nodes and clients have a media driver each, as on three machines. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KvRemoteTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldFollowOwnerToAnotherMachineIfAllowed()
    {
        try (Cluster cluster = Cluster.onMachines(directory))
        {
            cluster.withStore(STORE);
            Stream.of("alpha.clients", "alpha.kv", "beta.clients", "beta.kv")
                .forEach((key) -> cluster.with("belay.node." + key, "127.0.0.1:" + UdpPorts.free()));
            for (final String node : List.of(ALPHA, BETA))
            {
                cluster.start(node);
                cluster.stores().serve(node);
            }

            final String address = cluster.get("belay.node.beta.kv");
            final BelayStore afar = cluster.stores().connect(cluster.machine(GAMMA).storeContext(STORE).remote(address));
            final BelayStore beside = cluster.stores().connect(cluster.machine(ALPHA).storeContext(STORE).remote(true));
            final BelayStore bound = cluster.stores().connect(cluster.machine(BETA).storeContext(STORE).timeoutNs(1_000_000_000));
            final byte[] large = new byte[1_000_000];
            new Random(35).nextBytes(large);
            afar.put(bytes("large"), large);
            assertArrayEquals(large, afar.get("large").value());
            awaitFailure(Result.NO_OWNER, "enable remote access for this client", () -> bound.put("a", "0"));
            awaitFailure(Result.NO_OWNER, "belay.node.NAME.kv", () -> bound.put("a", "0"));
            beside.put("a", "1");
            assertEquals("1", cluster.stores().connect(cluster.machine(BETA).storeContext(STORE)).get("a").text());

            final Watch watch = afar.watch(Range.key("a"));
            expect(0, "", Commands.belay(
                "handover", "--aeron-dir", cluster.machine(ALPHA).aeronDirectory(), "--node", ALPHA, "--market", STORE, "--to",
                BETA));

            for (final BelayStore store : List.of(afar, beside))
            {
                store.transaction((transaction) -> transaction.put("a", transaction.get("a").text() + "+"));
            }

            assertEquals("1++", afar.get("a").text());
            assertEquals("[PUT a=1+, PUT a=1++]", StoreCalls.take(watch, 2).toString());
            assertArrayEquals(large, beside.get("large").value());
            Await.until("the copies know their roles", () -> !awaitEqual(afar).isOwner(), afar::status);
            expect(0, "1++", Commands.belay(
                "kv", "get", "a", "--config", cluster.file(GAMMA), "--aeron-dir", cluster.machine(GAMMA).aeronDirectory()));
        }
    }
}
