package io.belay.cli.watch;

import io.belay.node.NodeBackups;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.internal.MachineReport;
import io.belay.node.internal.ServiceProbe;
import io.belay.node.runtime.NodeReport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A service that cannot be checked is neither running nor stopped. */
class UnknownServiceTest
{
    private Path notADirectory;

    @BeforeEach
    void createFile(@TempDir final Path directory) throws IOException
    {
        notADirectory = Files.createFile(directory.resolve("aeron"));
    }

    @Test
    void shouldListItSeparatelyInJson()
    {
        final Map<String, String> problems = new ServiceProbe("alpha", notADirectory).problems(List.of("files"));
        assertTrue(new MachineReport(problems, true, Map.of()).isDegraded());
        problems.putAll(new ServiceProbe("alpha", notADirectory.getParent()).problems(List.of("kv")));
        final NodeReport report = new NodeReport(0, 0, Map.of(), List.of(), NodeBackups.NONE, "", List.of(),
            MachineReport.parse(new MachineReport(problems, true, Map.of()).format()));

        final String json =
            ClusterView.of(Instant.EPOCH, List.of(new NodeView("alpha", "h:1", report)), List.of(), List.of(),
                (any) -> true).json();

        assertTrue(json.contains("\"stoppedServices\":[\"kv\"],\"unknownServices\":[\"files\"]"), json);
    }

    @Test
    void shouldExportItOnlyAsUnknown()
    {
        final Settings settings = Settings.load(List.of(), Map.of(), new Properties())
            .with("belay.node.alpha.id", "1", "test").with("belay.node.alpha.serve", "h:1", "test");
        final NodeStatus status = new NodeStatus("alpha", 1, true, false, 0, 0, notADirectory.toString(), 0, 0, false, 0, 0, 0, 0,
            0, Map.of(), List.of(), List.of(), null, List.of(), NodeBackups.NONE);
        final MetricWriter out = new MetricWriter(false);

        new ExpectedResources(settings).writeServices(List.of(new MonitoredNodes.NodeSample(Path.of("alpha"), status, "")), out);

        assertEquals(List.of("belay_service_unknown{node=\"alpha\",name=\"serve\"} 1"),
            out.end().lines().filter((line) -> !line.startsWith("#")).toList());
    }
}
