package io.belay.system;

import static io.belay.node.Cluster.ALPHA;
import static io.belay.node.Cluster.BETA;
import static io.belay.node.Cluster.GAMMA;
import static io.belay.system.KvSite.STORE;
import static io.belay.system.KvSite.awaitEqual;
import static io.belay.system.KvSite.awaitFailure;
import static io.belay.system.KvSite.bytes;
import static io.belay.system.Site.expect;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.driver.DriverConfig;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.Watch;
import io.belay.node.Cluster;
import io.belay.node.Machines;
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

    private static BelayStore.Context on(final Machines machines, final String machine)
    {
        return new BelayStore.Context(STORE).aeronDirectoryName(machines.driver(machine)).timeoutNs(KvSite.TIMEOUT_NS)
            .connectTimeoutNs(KvSite.TIMEOUT_NS);
    }

    @Test
    void shouldFollowTheOwnerToAnotherMachineIfItMay()
    {
        try (Machines machines = new Machines(directory, DriverConfig.embedded()))
        {
            final Cluster cluster = KvSite.configure(machines.cluster, STORE);
            Stream.of("alpha.clients", "alpha.kv", "beta.clients", "beta.kv")
                .forEach((key) -> cluster.with("belay.node." + key, "127.0.0.1:" + UdpPorts.free()));
            for (final String node : List.of(ALPHA, BETA))
            {
                machines.start(node);
                final Properties properties = cluster.properties(node);
                properties.setProperty("aeron.dir", machines.driver(node));
                machines.opened(KvSite.serve(properties, (words) -> {}));
            }

            final String address = cluster.get("belay.node.beta.kv");
            final BelayStore afar = machines.opened(BelayStore.connect(on(machines, GAMMA).remote(address)));
            final BelayStore beside = machines.opened(BelayStore.connect(on(machines, ALPHA).remote(true)));
            final BelayStore bound = machines.opened(BelayStore.connect(on(machines, BETA).timeoutNs(1_000_000_000)));
            final byte[] large = new byte[1_000_000];
            new Random(35).nextBytes(large);
            afar.put(bytes("large"), large);
            assertArrayEquals(large, afar.get("large").value());
            awaitFailure(Result.NO_OWNER, "enable remote access for this client", () -> bound.put("a", "0"));
            beside.put("a", "1");
            assertEquals("1", machines.opened(BelayStore.connect(on(machines, BETA))).get("a").text());

            final Watch watch = afar.watch(Range.key("a"));
            expect(0, "", Site.belay(
                "handover", "--aeron-dir", machines.driver(ALPHA), "--node", ALPHA, "--market", STORE, "--to", BETA));

            for (final BelayStore store : List.of(afar, beside))
            {
                store.transaction((transaction) -> transaction.put("a", transaction.get("a").text() + "+"));
            }

            assertEquals("1++", afar.get("a").text());
            assertEquals("[PUT a=1+, PUT a=1++]", KvSite.take(watch, 2).toString());
            assertArrayEquals(large, beside.get("large").value());
            Await.until("the copies know their roles", () -> !awaitEqual(afar).isOwner(), afar::status);
            expect(0, "1++", Site.belay(
                "kv", "get", "a", "--config", cluster.file(GAMMA), "--aeron-dir", machines.driver(GAMMA)));
        }
    }
}
