package io.belay.cli.watch;

import java.io.File;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

import io.belay.coordination.server.CoordinatorReport;
import io.belay.node.Settings;

/**
 * Writes the metrics of this machine's standalone coordinators. A coordinator that is embedded in a node is covered by that
 * node's metrics.
 */
public final class CoordinatorMetrics
{
    private static final String DIRECTORY_KEY = "belay.coordination.directory";

    private final List<Path> explicitDirectories;

    /**
     * Creates the exporter.
     *
     * @param explicitDirectories the coordinator directories given on the command line. If there are none, the configured
     *                            directory is used, or else those of the packaged services.
     * @param settings            the settings of this machine.
     */
    public CoordinatorMetrics(final List<Path> explicitDirectories, final Settings settings)
    {
        this.explicitDirectories = explicitDirectories.isEmpty() && settings.has(DIRECTORY_KEY) &&
            settings.has("belay.coordination.member") ?
            List.of(settings.path(DIRECTORY_KEY)) : explicitDirectories;
    }

    /** Returns the directories of the coordinators whose metrics are currently exported. */
    public List<Path> directories()
    {
        return !explicitDirectories.isEmpty() ? explicitDirectories :
            Stream.ofNullable(MonitoredNodes.PACKAGE_DATA_DIRECTORY.toFile().listFiles()).flatMap(Stream::of)
            .map(File::toPath).filter(CoordinatorReport::isMemberDirectory).sorted().toList();
    }

    void write(final MetricWriter out)
    {
        // An old copy of a directory contains the same coordinator name as the original, so prefer the running one.
        final Map<String, CoordinatorReport> byName = new TreeMap<>();
        directories().stream().map(CoordinatorReport::read)
            .forEach((status) -> byName.merge(status.name(), status, (one, other) -> one.isRunning() ? one : other));
        final Collection<CoordinatorReport> all = byName.values();
        if (all.isEmpty())
        {
            return;
        }

        final List<CoordinatorReport> known =
            all.stream().filter((status) -> CoordinatorReport.Role.UNKNOWN != status.role()).toList();
        gauge("up", "the coordinator's process is running", all, (status) -> status.isRunning() ? 1 : 0, out);
        gauge("active", "the coordinator is the leader or follows one; 0 during an election", known,
            (status) -> CoordinatorReport.Role.ELECTING == status.role() ? 0 : 1, out);
        gauge("leader", "the coordinator is the leader", known,
            (status) -> CoordinatorReport.Role.LEADER == status.role() ? 1 : 0, out);
        gauge("start_time_seconds", "start time of the coordinator, in seconds since the Unix epoch", known, (status) ->
            status.startMs() / 1000, out);
    }

    private static void gauge(
        final String name,
        final String help,
        final Collection<CoordinatorReport> coordinators,
        final ToLongFunction<CoordinatorReport> value,
        final MetricWriter out)
    {
        out.begin("belay_coordinator_" + name, "gauge", help);
        coordinators.forEach((each) -> out.sample(MetricWriter.labels("coordinator", each.name()), value.applyAsLong(each)));
    }
}
