package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NameResolverAgent;
import io.aeron.driver.ThreadingMode;
import io.belay.fixture.Cluster;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose peer's host name temporarily does not resolve. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class UnknownHostTest
{
    private static final String HOST = "beta.invalid";

    @TempDir
    private Path directory;
    private MediaDriver driver;
    private Cluster cluster;
    private volatile boolean isKnown;

    /** Launches a driver with a scripted name resolver. */
    @BeforeEach
    void start()
    {
        final NameResolverAgent names = (name, uriParamName, isReResolution) ->
            !HOST.equals(name) || isKnown ? InetAddress.getLoopbackAddress() : null;
        driver = MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(CommonContext.generateRandomDirName())
            .threadingMode(ThreadingMode.SHARED)
            .dirDeleteOnShutdown(true)
            .nameResolver(names));
        cluster = Cluster.withoutDriver(directory).with("aeron.dir", driver.aeronDirectoryName())
            .with("belay.markets", "BTC-USD,ETH-USD,SOL-USD")
            .with("belay.market.ETH-USD.standby.lost", "DEGRADE").with("belay.market.ETH-USD.degrade.after", "200ms")
            .with("belay.market.SOL-USD.w", "1").with("belay.market.SOL-USD.standby", "");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
        driver.close();
    }

    @Test
    void shouldServeWithoutPeerAndConnectOnceItsNameResolves()
    {
        final RunningNode beta = cluster.start(BETA);
        final RunningNode first = cluster.start(ALPHA);
        first.awaitLive("BTC-USD");
        first.awaitLive("ETH-USD");
        first.crash();

        final String endpoint = cluster.get("belay.node.beta.endpoint");
        cluster.with("belay.node.beta.endpoint", HOST + endpoint.substring(endpoint.indexOf(':')));
        final RunningNode alpha = cluster.start(ALPHA);
        alpha.awaitLive("SOL-USD");
        alpha.awaitLive("ETH-USD");
        assertEquals(1, alpha.market("ETH-USD").w(), "the policy lets the market run degraded");
        final String words = "belay.node.beta.endpoint=" + cluster.get("belay.node.beta.endpoint") +
            ": the host name cannot be resolved; retrying until it can";
        assertTrue(alpha.err().contains(words), alpha.err());
        assertTrue(alpha.status().errors().stream().anyMatch((error) -> error.firstLine().contains(words)),
            () -> alpha.status().errors().toString());

        isKnown = true;
        alpha.awaitLive("BTC-USD");
        Await.until("both disks", () -> 2 == alpha.market("ETH-USD").w(), () -> alpha.status().markets());
        assertTrue(beta.status().alive());
    }
}
