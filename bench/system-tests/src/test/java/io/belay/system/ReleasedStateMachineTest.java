package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static io.belay.system.ReleaseLedger.COMMANDS;
import static io.belay.system.ReleaseLedger.ORDERS;
import static io.belay.system.ReleaseLedger.gatewayAt;
import static io.belay.system.ReleaseLedger.newLedger;
import static io.belay.system.ReleaseLedger.replicaAt;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Replica;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.Role;
import io.belay.runner.StateMachine;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A state machine continues from the log and snapshot of a release, and can be upgraded one replica at a time. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReleasedStateMachineTest
{
    @TempDir
    private Path directory;
    private Cluster cluster;
    private String driver;

    private void startNodes(final Release release) throws IOException
    {
        release.unpack(ReleaseLedger.ARCHIVE, directory);
        cluster = Cluster.withDriver(directory);
        driver = cluster.aeronDirectory();
        ReleaseLedger.startNodes(cluster);
    }

    @AfterEach
    void stop()
    {
        CloseHelper.close(cluster);
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void shouldRestoreStateRepliesAndTimersWithoutRepeatingOutputs(final Release release) throws IOException
    {
        startNodes(release);
        final StateMachine ledger = newLedger(release);
        try (Replica primary = Replica.start(replicaAt(driver, ALPHA), ledger);
            ConcurrentGateway gateway = ConcurrentGateway.connect(gatewayAt(driver).firstSequence(1)))
        {
            assertEquals(release.lines("ledger.txt"), ReleaseLedger.submit(gateway, COMMANDS));
            assertEquals("restored {anna=100, ben=30}", primary.query(ledger::toString).join());
            assertEquals(List.of("cancelled", "no such timer", "cancelled", "{anna=105, ben=31}"),
                Stream.of("cancel 1", "cancel 2", "cancel 3", "deposit ben 1")
                    .map((command) -> gateway.submit(command).join().text()).toList());

            ReleaseLedger.awaitOutputs(cluster, "deposit ben 1");
            ReleaseLedger.assertReplays(release, driver, ALPHA, COMMANDS.size() + 4);
            assertFalse(primary.status().hasDiverged());
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    @Tag("slow")
    void shouldExchangeThePrimaryRoleWithAReleasedReplica(final Release release) throws IOException
    {
        startNodes(release);
        try (Child released = Child.start(Child.javaOn(release.classPath(), "Ledger", driver, ALPHA).redirectErrorStream(true));
            Replica current = Replica.start(replicaAt(driver, BETA), newLedger(release));
            ConcurrentGateway gateway = ConcurrentGateway.connect(gatewayAt(driver)))
        {
            assertEquals("{anna=105, ben=31}", gateway.submit("deposit ben 1").join().text(), released::output);
            Await.until("the standby is ready", () -> Role.STANDBY == current.role(), current::status);
            handOver(ALPHA, BETA);
            assertEquals("{anna=105, ben=33}", gateway.submit("deposit ben 2").join().text());
            assertEquals(Role.PRIMARY, current.role());
            handOver(BETA, ALPHA);
            assertEquals("{anna=105, ben=36}", gateway.submit("deposit ben 3").join().text(), released::output);

            ReleaseLedger.awaitOutputs(cluster, "deposit ben 1", "deposit ben 2", "deposit ben 3");
            ReleaseLedger.assertReplays(release, driver, ALPHA, COMMANDS.size() + 3);
            assertEquals(List.of("alpha PRIMARY false", "beta STANDBY false"), ReplicaStatus.in(Path.of(driver)).stream()
                .map((replica) -> replica.node() + " " + replica.role() + " " + replica.hasDiverged()).sorted().toList());
        }
    }

    private void handOver(final String from, final String to)
    {
        expect(0, "DONE", belay("handover", "--aeron-dir", driver, "--node", from, "--market", ORDERS, "--to", to));
    }
}
