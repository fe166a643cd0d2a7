package io.belay.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.Specs;
import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.ChangeGoals;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the process of a cluster's leader. */
@Timeout(300)
@WholeBenchmark
@Tag("slow")
class ClusterFailoverTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldMeasureEachLeaderThatIsKilled() throws InterruptedException
    {
        final ChildResult result =
            ClusterFailover.run(Specs.of(directory, ChangeGoals.CLUSTER, "adaptive", 256, Map.of("failovers", "2")));

        assertEquals(2, result.figures().size(), result.settings()::toString);
        assertTrue(result.figures().stream().allMatch((each) -> each.value() > 100 && each.value() < 60_000),
            result.figures()::toString);
    }
}
