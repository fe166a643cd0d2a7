package io.belay.system;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Released clients can use created markets, and a released replica prevents their creation. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedMarketsTest
{
    private static final String CALL = "OPT-CALL";

    private Cluster cluster;

    @BeforeEach
    void createCluster(@TempDir final Path directory)
    {
        cluster = Cluster.withDriver(directory);
    }

    @AfterEach
    void closeCluster()
    {
        cluster.close();
    }

    @Test
    void shouldRefuseToCreateAMarketBesideAReleasedStandby()
    {
        cluster.closeLater(Child.belayOn(Release.FOURTH.classPath(), "node", cluster.file(BETA).toString())).awaitLine("READY");
        cluster.start(ALPHA, "belay.markets.dynamic", "OPT-*").awaitLive(BTC);

        expect(1, "runs version 0.3.0", market("create"));
        expect(1, "there is no market", market("list"));
    }

    @ParameterizedTest
    @EnumSource(names = {"THIRD", "FOURTH"})
    void shouldAcceptAppendsToACreatedMarketUntilItIsClosed(final Release release) throws IOException
    {
        cluster.with("belay.markets.dynamic", "OPT-*").startNodes();
        expect(0, "DONE", market("create"));
        expectAppend(release, 0, "DURABLE txid=1");

        expect(0, "DONE", market("close"));
        expectAppend(release, 5, "BAD_REQUEST");
    }

    private CommandRun market(final String command)
    {
        return belay("market", command, CALL, "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA);
    }

    private void expectAppend(final Release release, final int status, final String text) throws IOException
    {
        final Path lines = Files.writeString(cluster.directory().resolve("lines"), "buy\n");
        try (Child append = Child.belayOn(release.classPath(),
            "append", "--market", CALL, "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, lines.toString()))
        {
            assertEquals(status, append.awaitExit(), append::output);
            assertTrue(append.output().contains(text), append::output);
        }
    }
}
