package io.belay.bench.build;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;
import io.belay.bench.process.JavaCommand;
import io.belay.cli.Belay;

/** Runs the commands and the readiness probe of one pod as processes on a loopback address. {@link Kubelet} drives it. */
final class RunningPod
{
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    /** All pods share one machine, which may be small or busy. A late result is more stale, so this hides no unsafe stop. */
    private static final int PROBE_TIMEOUT_FACTOR = 4;

    final String name;
    final String host;
    final String address;
    final PodFiles files;

    private final JsonNode spec;
    private final Path directory;
    private final Map<String, Process> containers = new ConcurrentHashMap<>();
    private CompletableFuture<Boolean> probe;
    private long probeStartNs;
    private long nextProbeNs = System.nanoTime();
    private volatile long passedProbeStartNs;
    private volatile boolean isProbePassing;
    private long killNs;
    private volatile boolean isStopping;

    RunningPod(final JsonNode pod, final String address, final PodFiles files, final Path directory)
    {
        this.address = address;
        this.files = files;
        this.directory = directory;
        spec = pod.get("spec");
        name = pod.at("/metadata/name").asText();
        host = name + "." + spec.get("subdomain").asText() + ".belay.svc.cluster.local";
    }

    /** The container that is named like the pod's set: {@code node} or {@code coordinator}. */
    String mainContainer()
    {
        return spec.get("subdomain").asText();
    }

    boolean isRunning(final String container)
    {
        return containers.containsKey(container) && containers.get(container).isAlive();
    }

    boolean isStopping()
    {
        return isStopping;
    }

    boolean isReady()
    {
        return isProbePassing && isRunning(mainContainer()) && containers.values().stream().allMatch(Process::isAlive);
    }

    /** Whether a probe that started after that time has passed. */
    boolean isReadySince(final long timeNs)
    {
        return isReady() && passedProbeStartNs - timeNs > 0;
    }

    /** A pod finds its own address at once, whatever DNS has. */
    void resolveBy(final Map<String, String> dns) throws IOException
    {
        final Map<String, String> hosts = new HashMap<>(dns);
        hosts.put(host, address);
        hosts.put("localhost", "127.0.0.1");
        Files.move(Files.writeString(directory.resolve("hosts.next"),
            hosts.entrySet().stream().map((each) -> each.getValue() + " " + each.getKey() + "\n").collect(Collectors.joining())),
            directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Starts the containers that do not run, and probes. The main container of a broken pod is killed and stays down. */
    void run(final boolean isBroken) throws IOException
    {
        for (final JsonNode container : containers("initContainers", "containers"))
        {
            final String each = container.get("name").asText();
            if (isBroken && each.equals(mainContainer()))
            {
                signal(container, true);
            }
            else if (!isRunning(each))
            {
                containers.put(each, launch(container, container.get("args"), 0, each));
            }

            if (container.has("readinessProbe"))
            {
                probe(container, container.get("readinessProbe"));
            }
        }
    }

    /** The first result counts, as with the manifests' thresholds of 1. */
    private void probe(final JsonNode container, final JsonNode settings) throws IOException
    {
        if (null != probe && probe.isDone())
        {
            final boolean hasPassed = probe.join();
            passedProbeStartNs = hasPassed ? probeStartNs : passedProbeStartNs;
            isProbePassing = hasPassed;
            probe = null;
        }

        if (null == probe && System.nanoTime() - nextProbeNs >= 0)
        {
            probeStartNs = System.nanoTime();
            nextProbeNs = probeStartNs + TimeUnit.SECONDS.toNanos(settings.get("periodSeconds").asLong());
            probe = settings.has("exec") ? execute(container, settings) : withTimeout(request(container, settings), settings);
        }
    }

    private static CompletableFuture<Boolean> withTimeout(final CompletableFuture<Boolean> result, final JsonNode settings)
    {
        return result.completeOnTimeout(false, PROBE_TIMEOUT_FACTOR * settings.get("timeoutSeconds").asLong(), TimeUnit.SECONDS);
    }

    private CompletableFuture<Boolean> execute(final JsonNode container, final JsonNode settings) throws IOException
    {
        final Process process = launch(container, settings.at("/exec/command"), 1, "probe");

        return withTimeout(process.onExit().thenApply((exited) -> 0 == exited.exitValue()), settings)
            .whenComplete((hasPassed, error) -> process.destroy());
    }

    private CompletableFuture<Boolean> request(final JsonNode container, final JsonNode settings)
    {
        final JsonNode port = container.findParents("containerPort").stream()
            .filter((each) -> each.get("name").equals(settings.at("/httpGet/port"))).findAny().orElseThrow();
        final URI uri = URI.create("http://" + address + ":" + port.get("containerPort") + settings.at("/httpGet/path").asText());

        return HTTP.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
            .handle((response, error) -> null == error && 200 == response.statusCode());
    }

    /** Runs {@code belay}, the image's entry point, with the words from index {@code first} on. */
    private Process launch(final JsonNode container, final JsonNode words, final int first, final String log) throws IOException
    {
        final List<String> arguments = new ArrayList<>();
        words.forEach((word) -> arguments.add(files.translate(word.asText()).replace("0.0.0.0", address)));
        final JavaCommand java = JavaCommand.ofThisProcess();
        final ProcessBuilder builder = new ProcessBuilder(java.with(List.of("-Xmx256m", "-XX:+UseSerialGC",
            "-Djdk.net.hosts.file=" + directory.resolve("hosts"), "-Djava.io.tmpdir=" + files.translate("/tmp")),
            java.classPath()).running(Belay.class, arguments.subList(first, arguments.size())));
        for (final JsonNode variable : container.path("env"))
        {
            final boolean isName = "metadata.name".equals(variable.at("/valueFrom/fieldRef/fieldPath").asText());
            builder.environment()
                .put(variable.get("name").asText(), isName ? name : files.translate(variable.get("value").asText()));
        }

        return builder.redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(log + ".log").toFile())).start();
    }

    /** Terminates the containers, then the sidecars. Call it until it returns true, which means that all have exited. */
    boolean stop()
    {
        if (!isStopping)
        {
            isStopping = true;
            killNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(spec.get("terminationGracePeriodSeconds").asLong());
        }

        for (final String kind : List.of("containers", "initContainers"))
        {
            containers(kind).forEach((container) -> signal(container, System.nanoTime() - killNs >= 0));
            if (containers(kind).stream().anyMatch((container) -> isRunning(container.get("name").asText())))
            {
                return false;
            }
        }

        return null == probe || probe.isDone();
    }

    private void signal(final JsonNode container, final boolean isKill)
    {
        final Process process = containers.get(container.get("name").asText());
        if (null != process && isKill)
        {
            process.destroyForcibly();
        }
        else if (null != process)
        {
            process.destroy();
        }
    }

    private List<JsonNode> containers(final String... kinds)
    {
        final List<JsonNode> all = new ArrayList<>();
        List.of(kinds).forEach((kind) -> spec.path(kind).forEach(all::add));

        return all;
    }
}
