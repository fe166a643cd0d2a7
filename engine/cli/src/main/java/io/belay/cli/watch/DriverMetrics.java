package io.belay.cli.watch;

import java.io.File;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

import io.belay.driver.PrivateDriver;
import io.belay.node.NodeStatus;

/**
 * Writes the metrics of the media drivers that running nodes use: the shared driver, and a node's private driver for its links to
 * other nodes.
 */
final class DriverMetrics
{
    private final MetricWriter out;
    /** The counters of each driver, keyed by its metric labels. */
    private final Map<String, DriverCounters> drivers = new LinkedHashMap<>();

    private DriverMetrics(final MetricWriter out)
    {
        this.out = out;
    }

    static void write(final List<NodeStatus> nodes, final MetricWriter out)
    {
        final DriverMetrics metrics = new DriverMetrics(out);
        for (final NodeStatus node : nodes)
        {
            final Path shared = Path.of(node.aeronDirectory());
            metrics.read(node, "shared", shared);
            final Integer id = MonitoredNodes.configuredAt(node).get(node.nodeName());
            if (null != id)
            {
                metrics.read(node, "private", PrivateDriver.directoryIn(shared, id));
            }
        }

        metrics.counter("belay_driver_errors_total", "errors logged by the media driver", DriverCounters::errors);
        metrics.counter("belay_driver_retransmits_total", "retransmissions sent to other drivers", DriverCounters::retransmits);
        metrics.counter("belay_driver_naks_total", "retransmissions requested from other drivers", DriverCounters::naks);
        metrics.space("belay_shared_memory_free_bytes", "free space", nodes, File::getUsableSpace);
        metrics.space("belay_shared_memory_size_bytes", "size", nodes, File::getTotalSpace);
    }

    private void read(final NodeStatus node, final String kind, final Path directory)
    {
        final DriverCounters counters = DriverCounters.read(directory);
        if (null != counters)
        {
            drivers.put(MetricWriter.labels("node", node.nodeName(), "driver", kind), counters);
        }
    }

    private void counter(final String name, final String help, final ToLongFunction<DriverCounters> value)
    {
        out.begin(name, "counter", help);
        drivers.forEach((labels, counters) -> out.sample(labels, value.applyAsLong(counters)));
    }

    private void space(final String name, final String help, final List<NodeStatus> nodes, final ToLongFunction<File> bytes)
    {
        out.begin(name, "gauge", help + " of the file system that holds the media driver's directory");
        for (final NodeStatus node : nodes)
        {
            out.sample(MetricWriter.labels("node", node.nodeName()), bytes.applyAsLong(new File(node.aeronDirectory())));
        }
    }
}
