package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.CoordinatorConfig;
import io.belay.node.config.ClusterStatusMode;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares {@code belay.cluster.status=coordinators} with the command of 77afd287, character by character. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedClusterStatusTest
{
    private static final String LONG_MARKET = "XETR.DE000BASF111.CONTINUOUS";
    private static final String LONG_MEMBER = "coordinator-of-frankfurt";

    @TempDir
    private Path directory;

    @Test
    void shouldPrintAndExitAsTheSecondRelease()
    {
        try (Cluster cluster = Cluster.withDriver(directory).withCoordinators(3))
        {
            cluster.with(CoordinatorConfig.MEMBERS, cluster.get(CoordinatorConfig.MEMBERS).replace("c3@", LONG_MEMBER + "@"))
                .with("belay.markets", LONG_MARKET).with("belay.market.standby.lost", "ARBITER")
                .with(ClusterStatusMode.KEY, "coordinators");
            final String file = cluster.file(ALPHA).toString();
            awaitSame(file, 4, "no leader answers");

            List.of("c1", "c2").forEach(cluster.coordinators()::start);
            List.of(ALPHA, BETA).forEach(cluster::start);
            awaitSame(file, 1, LONG_MARKET);
        }
    }

    /** The two commands do not ask at the same instant, so they may differ while the coordinators' state changes. */
    private void awaitSame(final String file, final int code, final String text)
    {
        final AtomicReference<String> both = new AtomicReference<>();
        Await.until("both versions exit with " + code + " and print the same", () ->
        {
            final CommandRun today = CommandRun.of("cluster", "status", "--config", file);
            if (code != today.code() || !today.out().contains(text))
            {
                both.set(today.toString());

                return false;
            }

            try (Child old = Child.belayOn(Release.SECOND.classPath(), "cluster", "status", "--config", file))
            {
                final CommandRun released = new CommandRun(old.awaitExit(), old.output() + "\n", "");
                both.set(released + "\n" + today);

                return released.equals(today);
            }
        }, both::get);
    }
}
