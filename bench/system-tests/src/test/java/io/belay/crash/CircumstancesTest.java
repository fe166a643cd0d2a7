package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.network.Network;
import io.belay.fixture.Cluster;
import io.belay.fixture.Service;
import io.belay.fixture.Services;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies each {@link Circumstance} to a running installation. Appends must continue, or a process must log why they do not.
 * Afterwards everything must recover without an operator. Only a soak run applies all of them by default.
 * {@code -Dbelay.test.circumstances=all} or {@code -Dbelay.test.circumstances=PAUSED,FULL_DISK} selects others.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class CircumstancesTest
{
    private static final long UNEXPLAINED_PAUSE_MS_MAX = 5_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private Cluster cluster;
    private TradingWorkload workload;

    static Stream<Arguments> cases()
    {
        final String names = System.getProperty(
            "belay.test.circumstances", Boolean.getBoolean("belay.test.soak") ? "all" : "STALLED_DISK,PAUSED");
        final Stream<Circumstance> circumstances =
            "all".equals(names) ? Stream.of(Circumstance.values()) : Stream.of(names.split(",", -1)).map(Circumstance::valueOf);

        return circumstances.flatMap((circumstance) -> circumstance.targets().stream()
            .map((target) -> Arguments.of(circumstance, Named.of(Objects.toString(target, "all processes"), target))));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("cases")
    void shouldRecoverWithoutAnOperator(final Circumstance circumstance, final Component target, final TestInfo test)
        throws IOException
    {
        try
        {
            if (null == cluster)
            {
                cluster = Cluster.inNamespaces(
                    Files.createTempDirectory(directory, "cluster"), Network.Family.IPV4, TradingWorkload.HOST);
                workload = new TradingWorkload(cluster);
            }

            apply(circumstance, target, test.getDisplayName());
            workload.awaitHealthy();
            if (Component.COORDINATOR == target)
            {
                cluster.services().awaitCoordinators(); // Appends at W=2 do not show whether it has recovered.
            }

            workload.assertNothingIsLost();
        }
        catch (final IOException | RuntimeException | AssertionError ex)
        {
            close(); // The next case gets a new cluster.
            throw ex;
        }
    }

    private void apply(final Circumstance circumstance, final Component target, final String title) throws IOException
    {
        final Services services = cluster.services();
        services.all().forEach(Service::clearMessages);
        final long startNs = System.nanoTime();
        circumstance.apply(workload, null == target ? null : services.get(target.serviceName));

        final long pauseMs = workload.longestPauseMs(startNs);
        final List<String> messages = services.all().stream()
            .flatMap((service) -> service.messages().stream().map((line) -> "  " + service.name() + ": " + line)).toList();
        System.out.println(title + ": longest pause of appends " + pauseMs + " ms");
        messages.forEach(System.out::println);
        // No other process can know why a client has stopped sending.
        assertFalse(pauseMs > UNEXPLAINED_PAUSE_MS_MAX && Component.CLIENT != target && messages.isEmpty(),
            () -> "appends paused for " + pauseMs + " ms, and no process logged the cause:\n" + services);
    }

    @AfterAll
    void close()
    {
        CloseHelper.close(cluster);
        cluster = null;
    }
}
