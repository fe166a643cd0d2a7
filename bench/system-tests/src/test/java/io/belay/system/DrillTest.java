package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The drill, with a media driver for each node, as on two machines. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT) // Most of the time they wait for nodes.
@Tag("slow")
class DrillTest
{
    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private RunningNode beta;

    @BeforeEach
    void start()
    {
        cluster = Cluster.onMachines(directory);
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        alpha.awaitOwner(BTC, 2);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private String[] drill(final String machine, final String... more)
    {
        return Stream.concat(Stream.of("drill", "failover", "--aeron-dir", cluster.machine(machine).aeronDirectory()),
            Stream.of(more))
            .toArray(String[]::new);
    }

    @Test
    void shouldPrintRecoveryStepsWhenStandbyDiesDuringDrillAndThenRefuse() throws Exception
    {
        assertEquals(2, CommandRun.of("drill").code());
        assertEquals(2, CommandRun.of(drill(ALPHA, "--market", BTC, "--hold", "5")).code());
        assertEquals(6, CommandRun.of(drill(ALPHA, "--market", "XRP-USD")).code());

        final CommandRun[] run = new CommandRun[1];
        final Thread thread =
            new Thread(() -> run[0] = CommandRun.of(drill(ALPHA, "--market", BTC, "--hold", "1h", "--timeout", "2s")));
        thread.start();
        beta.awaitOwner(BTC, 2);
        alpha.awaitState(BTC, "FOLLOWING");
        beta.crash();
        alpha.awaitState(BTC, "OWNER_SILENT");
        thread.interrupt();
        thread.join();
        assertTrue(1 == run[0].code() && run[0].out().contains("NOT PASSED"), run[0]::toString);
        assertTrue(run[0].err().contains("may not be back at its original owner. Check 'belay status'. To restore the original " +
            "owner, run 'belay promote --node alpha"), run[0]::err);

        final CommandRun refused = CommandRun.of(drill(ALPHA, "--market", BTC));
        assertTrue(1 == refused.code() && refused.err().contains("not live at W=2"), refused::toString);
        assertFalse(alpha.market(BTC).isOwner());
    }

    @Test
    void shouldHandOverAndBackFromEitherNodeEvenWhenTerminated()
    {
        final CommandRun text = CommandRun.of(drill(ALPHA, "--market", BTC, "--hold", "0"));
        assertEquals(0, text.code(), text::toString);
        assertTrue(text.out().matches("hand BTC-USD over to beta: DONE, owner beta.*\\Rhand BTC-USD back to alpha: DONE, owner " +
            "alpha.*\\Rpassed: pause [\\d.]+ ms over, [\\d.]+ ms back; alpha owns BTC-USD\\R"), text::out);

        beta.awaitState(BTC, "FOLLOWING");
        final CommandRun json = CommandRun.of(drill(BETA, "--market", BTC, "--hold", "50ms", "--format", "json"));
        assertEquals(0, json.code(), json::toString);
        assertTrue(json.out().matches("(?s).*\"passed\":true,\"back\":true,\"pauseOverNs\":[1-9]\\d*,\"pauseBackNs\":[1-9]\\d*," +
            "\"heldNs\":\\d{8,}}\\R"), json::out);

        alpha.awaitOwner(BTC, 2);
        try (Child child = Child.belay(drill(ALPHA, "--market", BTC, "--hold", "1h")))
        {
            child.awaitLines("hand BTC-USD over to beta: DONE", 1);
            assertEquals(143, child.terminate());
        }

        alpha.awaitOwner(BTC, 2);
        assertEquals(0, alpha.market(BTC).txid(), "nothing was appended");
    }
}
