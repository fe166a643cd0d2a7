package io.belay.cli.watch;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.belay.files.FilesDirectory;
import io.belay.files.pull.AnnouncementLog;
import io.belay.files.pull.DownloadCounter;

/**
 * Writes the metrics of the puller, which downloads published files to each node's machine. A puller that is not running exports
 * only {@code belay_files_puller_up}.
 */
final class PullerMetrics
{
    private static final String UP = "up";

    private final MetricWriter out;
    /** The state of each puller, keyed by its metric labels. */
    private final Map<String, Map<String, Long>> states = new LinkedHashMap<>();

    private PullerMetrics(final MetricWriter out)
    {
        this.out = out;
    }

    static void write(final List<MonitoredNodes.NodeSample> nodes, final MetricWriter out)
    {
        final PullerMetrics metrics = new PullerMetrics(out);
        nodes.forEach(metrics::read);
        if (metrics.states.isEmpty())
        {
            return;
        }

        metrics.family("belay_files_puller_up", UP, "the puller, which downloads published files, is running and its state can " +
            "be read");
        metrics.family("belay_files_caught_up", FilesDirectory.CAUGHT_UP,
            "the puller has processed all earlier file announcements");
        metrics.family("belay_files_complete", FilesDirectory.COMPLETE, "every published file is on this machine");
        metrics.family("belay_files_queue_depth", FilesDirectory.QUEUE_DEPTH, "files queued for a download worker");
        for (final DownloadCounter count : DownloadCounter.values())
        {
            metrics.family("belay_files_" + count.key() + "_total", count.key(), count.help());
        }
    }

    private void read(final MonitoredNodes.NodeSample node)
    {
        final Map<String, Long> state = new HashMap<>();
        try
        {
            final FilesDirectory filesDirectory = FilesDirectory.ofNode(node.directory());
            if (Files.notExists(AnnouncementLog.fileIn(filesDirectory.path())))
            {
                return; // No puller has ever run here.
            }

            state.putAll(filesDirectory.isLocked() ? filesDirectory.state() : Map.of());
        }
        catch (final IOException ignore)
        {
            // A puller whose state cannot be read is reported as down.
        }

        state.put(UP, state.isEmpty() ? 0L : 1L);
        states.put(MetricWriter.labels("node", node.name()), state);
    }

    private void family(final String name, final String key, final String help)
    {
        out.begin(name, name.endsWith("_total") ? "counter" : "gauge", help);
        states.forEach((labels, state) ->
        {
            if (state.containsKey(key))
            {
                out.sample(labels, state.get(key));
            }
        });
    }
}
