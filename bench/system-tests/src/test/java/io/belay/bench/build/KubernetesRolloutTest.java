package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

import com.fasterxml.jackson.databind.JsonNode;
import io.belay.bench.process.JavaCommand;
import io.belay.cli.Belay;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Outcome;
import io.belay.node.NodeStatus;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Updates and drains the shipped manifests, unchanged, on three machines. Each must finish, and none may stop the last current
 * replica or a majority of the coordinators. After a failure the temporary directory keeps the logs of all processes.
 */
@Tag("soak")
class KubernetesRolloutTest
{
    private static final List<String> NODES = List.of("node-0", "node-1");
    private static final List<String> COORDINATORS = List.of("coordinator-0", "coordinator-1", "coordinator-2");
    private static final List<String> MARKETS = List.of("BTC-USD", "ETH-USD");
    private static final Map<String, Long> ACKNOWLEDGED_TXIDS = new HashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;
    private static ControlPlane plane;
    private static Kubelet kubelet;

    /** Also shows that the first start does not deadlock. */
    @BeforeAll
    static void install() throws IOException, GeneralSecurityException
    {
        plane = new ControlPlane(Files.createDirectory(directory.resolve("control-plane")));
        plane.start();
        plane.kubectl("create", "namespace", "belay");
        kubelet = new Kubelet(plane, Files.createDirectory(directory.resolve("pods")), KubernetesRolloutTest::assertMayStop);
        kubelet.start(3, NODES.size() + COORDINATORS.size());

        final Path secret = directory.resolve("secret");
        assertEquals(0, new ProcessBuilder(JavaCommand.ofThisProcess().running(Belay.class, List.of("link", "new")))
            .redirectOutput(secret.toFile()).start().onExit().join().exitValue());
        plane.kubectl("create", "secret", "generic", "link", "--from-file=secret=" + secret);
        final Path manifests = Repository.root().resolve("scripts/package/kubernetes");
        final String output = plane.kubectl(
            "apply", "--validate=strict", "-f", manifests.resolve("admin").toString(), "-f", manifests.toString()) +
            plane.kubectl("apply", "--validate=strict", "--dry-run=server", "-f", manifests.resolve("redis").toString());
        assertFalse(output.contains("Warning"), output);
        awaitSettled();
    }

    @AfterEach
    void awaitRecovery()
    {
        kubelet.check();
        NODES.forEach(kubelet::repair);
        COORDINATORS.forEach(kubelet::repair);
        awaitSettled();
    }

    @AfterAll
    static void stop()
    {
        CloseHelper.closeAll(kubelet, plane);
    }

    @Test
    void shouldNotUpdateOrEvictTheOnlyCurrentReplicaButReplaceItsBrokenPeer()
    {
        kubelet.crash("node-0");
        await("the failover", () -> status("node-1").markets().stream().allMatch((row) -> row.isWell() && 1 == row.w()));
        append(1);

        final RunningPod survivor = pod("node-1");
        assertUpdateWaitsFor("node-0", survivor, List.of("node-1"));
        append(1);

        kubelet.repair("node-0");
        awaitSettled();
        assertNotSame(survivor, pod("node-1"));
    }

    @Test
    void shouldNotUpdateOrEvictASecondCoordinatorButReplaceABrokenOne()
    {
        kubelet.crash("coordinator-0");
        await("the crash", () -> !isRunning("coordinator-0"));
        final RunningPod last = pod("coordinator-2");
        assertUpdateWaitsFor("coordinator-0", last, List.of("coordinator-1", "coordinator-2"));
        append(2);

        kubelet.repair("coordinator-0");
        awaitSettled();
        assertNotSame(last, pod("coordinator-2"));
    }

    @Test
    void shouldWaitForAStandbyThatItsOwnerCannotReachYet()
    {
        final RunningPod first = pod("node-0");
        final RunningPod second = pod("node-1");
        plane.kubectl("rollout", "restart", "statefulset/node");
        await("the first restart", () -> kubelet.pod("node-1").filter((pod) -> !second.equals(pod)).isPresent());
        append(1);

        awaitSettled();
        assertNotSame(first, pod("node-0"));
    }

    @Test
    void shouldDrainTheMachineOfEachNodeWhileItsCoordinatorHasNowhereToGo()
    {
        for (final String node : NODES)
        {
            final String machine = plane.get(Kubelet.NAMESPACE + "/pods/" + node).at("/spec/nodeName").asText();
            drain(machine, "--pod-selector=app.kubernetes.io/component=coordinator");
            await("both nodes to miss it",
                () -> NODES.stream().allMatch((each) -> !status(each).coordinators().away().isEmpty()));
            awaitProbes(NODES);

            drain(machine, "--pod-selector=");
            awaitProbes(NODES);
            append(2);
            assertEquals(2, COORDINATORS.stream().filter(KubernetesRolloutTest::isRunning).count());

            plane.kubectl("uncordon", machine);
            awaitSettled();
        }
    }

    /** The controller begins with the last pod. It is refused, also at the moment when the broken pod is recreated. */
    private static void assertUpdateWaitsFor(final String broken, final RunningPod last, final List<String> healthy)
    {
        awaitProbes(healthy);
        plane.kubectl("rollout", "restart", "statefulset/" + last.mainContainer());
        await("the refusal", () -> plane.get(Kubelet.NAMESPACE + "/events").findValuesAsText("message").stream()
            .anyMatch((message) -> message.contains(last.name) && message.contains("the update waits until")));
        assertEquals(429, evict(last.name));

        final RunningPod replaced = pod(broken);
        await("the eviction of " + broken, () -> 201 == evict(broken));
        await("its successor", () -> kubelet.pod(broken).filter((pod) -> !replaced.equals(pod)).isPresent());
        awaitProbes(healthy);
        assertSame(last, pod(last.name));
    }

    /** Judges by the pod that is about to stop and by the processes that run, so it does not rely on any probe. */
    private static void assertMayStop(final RunningPod pod)
    {
        if (!pod.isRunning(pod.mainContainer()))
        {
            return;
        }

        final boolean isNode = NODES.contains(pod.name);
        for (final String other : isNode ? NODES : COORDINATORS)
        {
            assertTrue(isRunning(other), pod.name + " is stopped while " + other + " is down");
        }

        for (final NodeStatus.Market row : isNode ? status(pod.name).markets() : List.<NodeStatus.Market>of())
        {
            assertFalse(row.isShortOfDisks(), pod.name + " is stopped with the only current replica of " + row.name());
        }
    }

    private static void drain(final String machine, final String selector)
    {
        plane.kubectl("drain", machine, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=5m", selector);
    }

    private static int evict(final String name)
    {
        return plane.send("POST", Kubelet.NAMESPACE + "/pods/" + name + "/eviction",
            "{'apiVersion': 'policy/v1', 'kind': 'Eviction', 'metadata': {'name': '" + name + "'}}").statusCode();
    }

    /** Until both sets are updated and available, and appends reach two disks. */
    private static void awaitSettled()
    {
        await("all pods to be updated and available", () -> isSettled("node", NODES) && isSettled("coordinator", COORDINATORS));
        append(2);
    }

    private static boolean isSettled(final String name, final List<String> pods)
    {
        final JsonNode set = plane.get("/apis/apps/v1/namespaces/belay/statefulsets/" + name);

        return set.at("/metadata/generation").equals(set.at("/status/observedGeneration")) &&
            pods.size() == set.at("/status/updatedReplicas").asInt() &&
            pods.size() == set.at("/status/availableReplicas").asInt() &&
            pods.stream().allMatch(KubernetesRolloutTest::isRunning);
    }

    private static void awaitProbes(final List<String> names)
    {
        final long nowNs = System.nanoTime();
        await(names + " to pass a new probe",
            () -> names.stream().allMatch((name) -> kubelet.pod(name).filter((pod) -> pod.isReadySince(nowNs)).isPresent()));
    }

    private static void append(final int w)
    {
        for (final String market : MARKETS)
        {
            await("an append to " + market + " at W=" + w, () -> NODES.stream().anyMatch((node) -> tryAppend(node, market, w)));
        }
    }

    /** A replica that lacked acknowledged frames would use their txids again. */
    private static boolean tryAppend(final String node, final String market, final int w)
    {
        if (!isRunning(node) || status(node).markets().stream().noneMatch((row) -> row.isOwner() && row.isWell()))
        {
            return false;
        }

        try (BelayClient client =
            BelayClient.connect(new BelayClient.Context().aeronDirectoryName(status(node).aeronDirectory()).node(node)))
        {
            final Outcome outcome = client.market(market).appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8);
            if (outcome.isDurable())
            {
                assertTrue(outcome.txid() > ACKNOWLEDGED_TXIDS.getOrDefault(market, 0L), outcome::toString);
                ACKNOWLEDGED_TXIDS.put(market, outcome.txid());
            }

            return outcome.isDurable() && w == outcome.w();
        }
        catch (final BelayException ownerHasChanged)
        {
            return false;
        }
    }

    private static boolean isRunning(final String name)
    {
        return kubelet.pod(name).filter((pod) -> !pod.isStopping() && pod.isRunning(pod.mainContainer())).isPresent();
    }

    private static RunningPod pod(final String name)
    {
        return kubelet.pod(name).orElseThrow();
    }

    private static NodeStatus status(final String node)
    {
        return NodeStatus.readShown(directory.resolve("pods/data-" + node + "/node"));
    }

    private static void await(final String what, final BooleanSupplier condition)
    {
        plane.await(what, () ->
        {
            kubelet.check();

            return condition.getAsBoolean();
        }, () -> "the logs are in " + directory + "\n" + plane.kubectl("get", "pods,poddisruptionbudgets"));
    }
}
