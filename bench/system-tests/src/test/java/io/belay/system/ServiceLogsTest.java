package io.belay.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Logger;

import io.belay.cli.Belay;
import io.belay.cli.log.JsonRecord;
import io.belay.fixture.Child;
import io.belay.node.Node;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The node of these tests runs a market at W=1, about which it warns when it starts. */
@Tag("slow")
class ServiceLogsTest
{
    private static final String JSON = "-Dbelay.log.format=json";

    @TempDir
    private Path directory;
    private String file;

    @BeforeEach
    void configure() throws IOException
    {
        file = Files.write(directory.resolve("solo.properties"), List.of("belay.node=solo", "belay.node.solo.id=1",
            "belay.node.solo.endpoint=localhost:" + UdpPorts.free(1), "belay.markets=M", "belay.market.owner=solo",
            "belay.market.w=1", "belay.driver.profile=frugal", "belay.journal.pool.files=0",
            "belay.dir=" + directory.resolve("data"), "aeron.dir=" + directory.resolve("driver"))).toString();
    }

    private static Child belay(final String... arguments)
    {
        return Child.start(Child.java(Belay.class.getName(), arguments).redirectErrorStream(true));
    }

    private static List<JsonRecord> recordsOf(final Child child)
    {
        return child.output().lines().filter((line) -> !line.startsWith("READY "))
            .map((line) -> JsonRecord.parse(line).orElseThrow(() -> new AssertionError("not JSON: " + line))).toList();
    }

    @Test
    void shouldRelayJsonWithTheNameOfTheService()
    {
        try (Child up = belay("up", file, "--only", "driver,node", JSON))
        {
            assertEquals(143, up.awaitLine("READY up").terminate(), up::output);
            assertTrue(recordsOf(up).stream().anyMatch((json) -> "node".equals(json.service()) &&
                Node.class.getName().equals(json.logger()) && "WARNING".equals(json.level())), up::output);
        }
    }

    @Test
    void shouldBecomeReadyAtTheHighestLevel()
    {
        try (Child up = belay("up", file, "--only", "driver,node", "-Dbelay.log.level=error"))
        {
            assertEquals(143, up.awaitLine("READY up name=solo services=driver,node").terminate(), up::output);
            assertEquals(1, up.output().lines().count(), up::output);
        }
    }

    @Test
    void shouldPrintTheWarningsOfAStartBeforeTheReadyLine()
    {
        try (Child node = belay("node", file, "-Dbelay.driver.embedded=true"))
        {
            assertTrue(node.awaitLine("READY").output().matches("(?s).*belay: WARNING market M.*\nREADY.*"), node::output);
        }
    }

    /** apache/accumulo#5574. */
    @Test
    void shouldReportAFailedStartAsJson() throws IOException
    {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            Child metrics = belay("metrics", "--config", file, "--listen", "127.0.0.1:" + taken.getLocalPort(), JSON,
                "-Dbelay.log.level=error"))
        {
            assertEquals(6, metrics.awaitExit(), metrics::output);
            assertEquals(List.of("ERROR"), recordsOf(metrics).stream().map(JsonRecord::level).toList());
        }
    }

    @Test
    void shouldPassTheMessagesOfAnEmbeddedNodeToTheApplication()
    {
        final Queue<String> received = new ConcurrentLinkedQueue<>();
        final Logger framework = Logger.getLogger(Node.class.getName());
        framework.setFilter((record) -> !received.add(record.getLevel() + ": " + record.getMessage()));
        final Settings settings =
            Settings.load(List.of(Path.of(file)), Map.of(), new Properties(), Map.of("belay.driver.embedded", "true"));
        try (Node node = Node.launch(NodeConfig.from(settings), (failure) -> received.add(failure.message())))
        {
            Await.until(node + " warns", () -> received.toString().contains("WARNING: market M"), received::toString);
        }
        finally
        {
            framework.setFilter(null);
        }
    }
}
