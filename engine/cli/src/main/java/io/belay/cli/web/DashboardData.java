package io.belay.cli.web;

import io.belay.cli.status.StatusJson;
import io.belay.cli.watch.ClusterPoller;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.cli.watch.MonitoredSettings;
import io.belay.cli.watch.MonitoredStores;
import io.belay.files.FilesDirectory;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;
import io.belay.node.history.Event;
import io.belay.node.history.EventFile;
import io.belay.node.status.ObservedReplica;
import io.belay.support.internal.log.Loggers;
import io.belay.support.text.JsonLine;
import org.agrona.CloseHelper;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Supplies the dashboard's data as JSON. The cluster is polled only on request, and the result is cached briefly, so additional
 * viewers cause no additional polls.
 */
final class DashboardData implements AutoCloseable
{
    private static final long CACHE_TTL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int EVENTS_MAX = 50;

    private final Settings settings;
    private final MonitoredNodes nodes;
    private final MonitoredStores stores;
    private final MonitoredSettings reloads;
    /** Null if the configuration defines no nodes. In that case only this machine's nodes are shown. */
    private final ClusterPoller cluster;
    private String json;
    private long refreshedNs;

    /** Takes ownership of {@code stores}, and closes it. */
    DashboardData(final Settings settings, final MonitoredNodes nodes, final MonitoredStores stores)
    {
        this.settings = settings;
        this.nodes = nodes;
        this.stores = stores;
        reloads = new MonitoredSettings(settings, nodes.directories(), Loggers.of(DashboardData.class));
        cluster = settings.between("belay.node.", ".endpoint").isEmpty() ? null : new ClusterPoller(settings);
    }

    synchronized String json() throws IOException
    {
        if (null == json || System.nanoTime() - refreshedNs >= CACHE_TTL_NS)
        {
            if (null != cluster)
            {
                reloads.poll(cluster::reload);
            }
            final String view = null == cluster ? "null" : cluster.poll().json();
            final List<String> statuses = new ArrayList<>();
            final List<String> files = new ArrayList<>();
            final List<Event> events = new ArrayList<>();
            final List<MonitoredNodes.NodeSample> sample = nodes.sample();
            for (final MonitoredNodes.NodeSample node : sample.stream().filter((each) -> null != each.status()).toList())
            {
                statuses.add(StatusJson.of(node.status(), node.status().markets(), ObservedReplica.of(node.status()), null));
                files.add(files(node));
                events.addAll(new EventFile(node.directory()).newest());
            }

            events.sort(Comparator.comparingLong(Event::timeMs));
            final JsonLine line = new JsonLine();
            line.number("timeMs", System.currentTimeMillis());
            line.nested("cluster", view);
            line.nested("statuses", statuses);
            line.nested("files", files);
            line.objects("stores", StoreRow.of(stores.sample(sample)), (row) -> row.addTo(line));
            line.nested("events", events.stream().skip(Math.max(0, events.size() - EVENTS_MAX)).map(Event::json).toList());
            json = line.take();
            refreshedNs = System.nanoTime();
        }

        return json;
    }

    private String files(final MonitoredNodes.NodeSample node)
    {
        final JsonLine line = new JsonLine();
        line.text("node", node.name());
        line.number("journalBytes", bytesOf(node.directory().resolve("journal").toFile()));
        line.number("freeBytes", node.directory().toFile().getUsableSpace());
        line.number("diskBytes", node.directory().toFile().getTotalSpace());
        if (settings.has(FilesKeys.MARKET))
        {
            line.text("announced", downloadState(new FilesDirectory(
                settings.has("belay.files.dir") ? settings.path("belay.files.dir") : node.directory().resolve("files"))));
        }

        return line.take();
    }

    private static long bytesOf(final File file)
    {
        final File[] parts = file.listFiles();

        return null == parts ? file.length() : Stream.of(parts).mapToLong(DashboardData::bytesOf).sum();
    }

    private static String downloadState(final FilesDirectory filesDirectory)
    {
        try
        {
            return !filesDirectory.isLocked() ? "no puller runs" :
                Objects.equals(1L, filesDirectory.state().get(FilesDirectory.COMPLETE)) ? "all here" : "some are missing";
        }
        catch (final IOException ex)
        {
            return "cannot be seen";
        }
    }

    @Override
    public synchronized void close()
    {
        CloseHelper.closeAll(cluster, stores);
    }
}
