package io.belay.cli.watch;

import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.ConfigReloads;
import io.belay.node.Settings;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ExpectedResourcesTest
{
    @TempDir
    private Path directory;

    private Settings settings(final String text) throws IOException
    {
        return Settings.load(List.of(Files.writeString(directory.resolve("belay.properties"), text)), Map.of(), new Properties());
    }

    private List<String> scrape(final ExpectedResources expected)
    {
        final MetricWriter out = new MetricWriter(false);
        expected.write(List.of(directory), List.of(), out);

        return out.end().lines().filter((line) -> !line.startsWith("#"))
            .map((line) -> line.replaceAll("belay_(\\w+)\\{.*\"(.*)\".*", "$1 $2")).toList();
    }

    @Test
    void shouldKeepExpectingEverythingIfTheNodesFilesAreUnreadable() throws IOException
    {
        final Settings settings = settings("belay.node.a.id=1\nbelay.markets=A");
        final List<String> warnings = new ArrayList<>();
        final ExpectedResources expected = new ExpectedResources(settings);
        final MonitoredSettings reloads = new MonitoredSettings(settings, List.of(directory), Loggers.to(warnings::add));
        Files.createDirectory(directory.resolve(MarketListFile.FILE));
        Files.createDirectory(directory.resolve(ConfigReloads.FILE));
        reloads.poll(expected::reload);
        reloads.poll(expected::reload);

        assertEquals(List.of("expected_node a", "expected_market A"), scrape(expected));
        assertEquals(1, warnings.size());
    }

    /** In jirwin/burrow_exporter#33 and apache/rocketmq-exporter#62, a deleted topic kept its series or its alerts. */
    @Test
    void shouldFollowDeletionsAndReloads() throws IOException
    {
        final Settings settings = settings("belay.node.a.id=1\nbelay.markets=A");
        final ExpectedResources expected = new ExpectedResources(settings);
        final MonitoredSettings reloads = new MonitoredSettings(settings, List.of(directory), Loggers.to(Assertions::fail));
        assertEquals(List.of("expected_node a", "expected_market A"), scrape(expected));

        new MarketListFile(directory).append(Stream.of("A", "CREATED")
            .map((name) -> MarketRecord.advanced(MarketId.of(name), "", MarketRecord.State.DELETED, 0)).toList());
        assertEquals(List.of("expected_node a", "deleted_market A"), scrape(expected));

        ConfigReloads.publish(directory, settings("belay.node.b.id=2\nbelay.markets=A,B"));
        reloads.poll(expected::reload);
        assertEquals(List.of("expected_node b", "expected_market B", "deleted_market A"), scrape(expected));
    }
}
