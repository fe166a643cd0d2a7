package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import com.fasterxml.jackson.databind.JsonNode;
import org.agrona.IoUtil;

/**
 * Stands in for the kubelets and the DNS of a cluster: runs the pods that were scheduled, reports their state, and stops those
 * that are deleted. Each new pod gets a new loopback address, which the others learn late. It isolates nothing, so images,
 * resource limits, security contexts and network policies have no effect.
 */
final class Kubelet implements AutoCloseable
{
    static final String NAMESPACE = "/api/v1/namespaces/belay";

    private static final long SYNC_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long DNS_DELAY_NS = TimeUnit.SECONDS.toNanos(15);

    private final ControlPlane plane;
    private final Path disk;
    private final Path memory;
    private final Consumer<RunningPod> beforeStop;
    private final Map<String, RunningPod> pods = new ConcurrentHashMap<>();
    private final Set<String> broken = ConcurrentHashMap.newKeySet();
    private final Map<String, String> dns = new HashMap<>();
    private final Map<RunningPod, Long> dnsDueNs = new HashMap<>();
    private final Thread thread = new Thread(this::run, "kubelet");
    private int podCount;
    private volatile boolean isClosed;
    private volatile AssertionError failure;

    /** @param beforeStop is called for each deleted pod just before its containers get SIGTERM. */
    Kubelet(final ControlPlane plane, final Path disk, final Consumer<RunningPod> beforeStop) throws IOException
    {
        this.plane = plane;
        this.disk = disk;
        this.beforeStop = beforeStop;
        memory = Files.createTempDirectory(Path.of("/dev/shm"), "belay-pods-");
    }

    /** Registers machines, and volumes that each of them can use. */
    void start(final int machineCount, final int volumeCount)
    {
        for (int i = 0; i < machineCount; i++)
        {
            plane.create("/api/v1/nodes", ("{'metadata': {'name': 'NAME', 'labels': {'kubernetes.io/hostname': 'NAME'}}, " +
                "'status': {'capacity': {'cpu': '8', 'memory': '16Gi', 'pods': '10'}}}").replace("NAME", "machine-" + i));
        }

        for (int i = 0; i < volumeCount; i++)
        {
            plane.create("/api/v1/persistentvolumes", "{'metadata': {'name': 'volume-" + i + "'}, 'spec': {'capacity': " +
                "{'storage': '100Gi'}, 'accessModes': ['ReadWriteOnce'], 'hostPath': {'path': '/unused'}}}");
        }

        thread.start();
    }

    /** Kills the main container of the pod with that name, and of its successors, until {@link #repair}. */
    void crash(final String name)
    {
        broken.add(name);
    }

    void repair(final String name)
    {
        broken.remove(name);
    }

    Optional<RunningPod> pod(final String name)
    {
        return pods.values().stream().filter((pod) -> pod.name.equals(name)).findAny();
    }

    /** Throws what has stopped this kubelet's thread, if anything. */
    void check()
    {
        if (null != failure)
        {
            throw failure;
        }
    }

    private void run()
    {
        try
        {
            while (!isClosed)
            {
                for (final JsonNode pod : plane.get(NAMESPACE + "/pods").get("items"))
                {
                    if (pod.get("spec").has("nodeName"))
                    {
                        sync(pod, pod.at("/metadata/uid").asText());
                    }
                }

                updateDns();
                LockSupport.parkNanos(SYNC_NS);
            }
        }
        catch (final IOException | RuntimeException | AssertionError ex)
        {
            failure = new AssertionError(ex.getMessage(), ex);
        }
    }

    private void sync(final JsonNode pod, final String uid) throws IOException
    {
        if (pod.get("metadata").has("deletionTimestamp"))
        {
            stop(pod.at("/metadata/name").asText(), uid);

            return;
        }

        if (!pods.containsKey(uid))
        {
            pods.put(uid, create(pod));
        }

        final RunningPod running = pods.get(uid);
        running.run(broken.contains(running.name));
        report(pod, running);
    }

    private RunningPod create(final JsonNode pod) throws IOException
    {
        podCount++;
        final String folder = podCount + "-" + pod.at("/metadata/name").asText();
        final long pid = ProcessHandle.current().pid(); // Keeps concurrent runs apart, since the manifests' ports are fixed.
        final RunningPod running = new RunningPod(pod, "127." + (1 + pid / 256 % 250) + "." + pid % 256 + "." + podCount,
            new PodFiles(plane, pod, disk.resolve(folder), memory.resolve(folder), disk), disk.resolve(folder));
        running.resolveBy(dns);
        dnsDueNs.keySet().removeIf((earlier) -> earlier.name.equals(running.name));
        dnsDueNs.put(running, System.nanoTime() + (dns.containsKey(running.host) ? DNS_DELAY_NS : 0));

        return running;
    }

    private void updateDns() throws IOException
    {
        for (final RunningPod due : Set.copyOf(dnsDueNs.keySet()))
        {
            if (System.nanoTime() - dnsDueNs.get(due) >= 0)
            {
                dnsDueNs.remove(due);
                dns.put(due.host, due.address);
                for (final RunningPod pod : pods.values())
                {
                    pod.resolveBy(dns);
                }
            }
        }
    }

    private void stop(final String name, final String uid)
    {
        final RunningPod running = pods.get(uid);
        if (null != running && !running.isStopping())
        {
            beforeStop.accept(running);
        }

        if (null == running || running.stop())
        {
            pods.remove(uid);
            plane.send("DELETE", NAMESPACE + "/pods/" + name,
                "{'gracePeriodSeconds': 0, 'preconditions': {'uid': '" + uid + "'}}");
        }
    }

    /** Endpoints may not have loopback addresses, so the status has one from a documentation range. Nothing connects to it. */
    private void report(final JsonNode pod, final RunningPod running)
    {
        final String ready = running.isReady() ? "True" : "False";
        final String state = running.isRunning(running.mainContainer()) ? "running" : "waiting";
        final Optional<JsonNode> condition = pod.get("status").findParents("type").stream()
            .filter((each) -> "Ready".equals(each.get("type").asText()) && ready.equals(each.get("status").asText())).findAny();
        if (condition.isPresent() && pod.at("/status/containerStatuses/0/state").has(state))
        {
            return;
        }

        final String since = condition.map((each) -> each.get("lastTransitionTime").asText())
            .orElse(Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        final HttpResponse<String> response = plane.send("PATCH", NAMESPACE + "/pods/" + running.name + "/status",
            "{'status': {'phase': 'Running', 'podIP': '192.0.2." + running.address.replaceFirst(".*\\.", "") + "', " +
            "'conditions': [{'type': 'Ready', 'status': '" + ready + "', 'lastTransitionTime': '" + since + "'}], " +
            "'containerStatuses': [{'name': '" + running.mainContainer() + "', 'state': {'" + state + "': {}}}]}}");
        assertEquals(200, response.statusCode(), response::body);
    }

    @Override
    public void close()
    {
        isClosed = true;
        while (thread.isAlive() || pods.values().stream().filter((pod) -> !pod.stop()).count() > 0)
        {
            LockSupport.parkNanos(SYNC_NS);
        }

        IoUtil.delete(memory.toFile(), true);
    }
}
