package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.RunException;
import io.belay.bench.run.PartRecorder;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Starts and stops the etcd clusters. Each cluster is managed by a {@code bench/peers} process, which also runs its client. */
final class Etcd
{
    /** The typical time to start and fill one cluster. */
    private static final int START_SECONDS = 5;

    private Etcd()
    {
    }

    static int startSeconds(final List<Integer> sizes)
    {
        return START_SECONDS * sizes.size();
    }

    /**
     * Starts, fills and warms up the clusters, which stop with the fixture. A cluster that cannot be started is recorded as a
     * failure.
     *
     * @param sizes the number of members of each cluster.
     * @return the clusters by number of members.
     */
    static Map<Integer, LoadProcessHandle> start(
        final KvFixture site, final PartRecorder notes, final AlternatingRunner turns, final int keys,
        final Workload.Request request, final List<Integer> sizes)
    {
        final Map<Integer, LoadProcessHandle> clusters = new TreeMap<>();
        try
        {
            final Path program = find(System.getenv().getOrDefault("PATH", ""));
            final List<String> command = PeerCommand.of(PeerCommand.jar(), Workload.ETCD);
            for (final int members : sizes)
            {
                final Map<String, String> options = Map.of(Workload.OPTION_PROGRAM, program.toString(),
                    Workload.OPTION_MEMBERS, Integer.toString(members), Workload.OPTION_KEYS, Integer.toString(keys),
                    Workload.OPTION_REQUEST, request.name());
                final String name = Workload.ETCD + "-" + members;
                final LoadProcessHandle loader = new LoadProcessHandle(site.processes(), name, command,
                    site.processes().spec(name, 1, "wait", Workload.VALUE_BYTES, options));
                turns.warm(loader::run);
                clusters.put(members, loader);
            }
        }
        catch (final RunException | LoadException ex)
        {
            notes.failures().add(partOf(request) + ": " + ex.getMessage());
        }

        return clusters;
    }

    private static String partOf(final Workload.Request request)
    {
        return switch (request)
        {
            case PUT -> "rate";
            case TRANSACTION -> "txn";
            case GET -> "get";
            case WATCHED_PUT -> "watch";
        };
    }

    /** Stops the clusters, records their settings, and prints how they were driven. */
    static void end(final Map<Integer, LoadProcessHandle> clusters, final PartRecorder notes, final AlternatingRunner turns)
        throws RunException, InterruptedException
    {
        for (final Map.Entry<Integer, LoadProcessHandle> cluster : clusters.entrySet())
        {
            final Map<String, String> settings = cluster.getValue().end().settings();
            notes.found().describe(Workload.ETCD + "-" + cluster.getKey(), settings, turns.warmUp());
            notes.found().screen().line(
                settings.get("version") + "; members: " + settings.get("members") + "; client: " + settings.get("client"));
        }
    }

    static Path find(final String path)
    {
        return Stream.of(path.split(File.pathSeparator, -1)).filter((directory) -> !directory.isEmpty())
            .map((directory) -> Path.of(directory, Workload.ETCD).toAbsolutePath())
            .filter((file) -> Files.isRegularFile(file) && Files.isExecutable(file)).findFirst()
            .orElseThrow(() -> new LoadException("etcd was not found on the PATH; on Debian: apt install etcd-server"));
    }
}
