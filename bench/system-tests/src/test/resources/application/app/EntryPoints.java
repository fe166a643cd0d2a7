package app;

import java.nio.file.Path;
import java.util.concurrent.Callable;

import io.aeron.Aeron;
import io.belay.client.BelayClient;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fanout.BelayReader;
import io.belay.files.ColdTier;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalFiles;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.node.NodeStatus;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.DeterminismCheck;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import io.belay.runner.ReplicaStatus;
import io.belay.testkit.TestCluster;
import io.belay.transport.AeronStreams;

/** Calls each entry point of the libraries, and prints one line with its result or its failure. */
final class EntryPoints
{
    private static final String DRIVER = "driver";
    private static final Path DATA = Path.of("data");

    public static void main(final String[] args)
    {
        final BelayReader.Context reader = new BelayReader.Context().aeronDirectoryName(DRIVER).markets("LOG");
        final Replica.Context replica = new Replica.Context().aeronDirectoryName(DRIVER).market("LOG");
        final Gateway.Context gateway = new Gateway.Context().aeronDirectoryName(DRIVER).market("LOG");

        call("BelayClient.connect", () -> BelayClient.connect(new BelayClient.Context().aeronDirectoryName(DRIVER)));
        call("BelayReader.connect", () -> BelayReader.connect(reader));
        call("BelayReader.extents", () -> BelayReader.extents(reader, null));
        call("BelayReader.newestSnapshot", () -> BelayReader.newestSnapshot(reader, "LOG"));
        call("ColdTier.archive", () -> ColdTier.archive(DATA.toString()));
        call("BelayStore.connect", () -> BelayStore.connect(new BelayStore.Context("risk").aeronDirectoryName(DRIVER)));
        call("Batch", Batch::new);
        call("Replica.start", () -> Replica.start(replica, new Echo()));
        call("Replica.open", () -> Replica.open(replica, new Echo()));
        call("ReplicaStatus.in", () -> ReplicaStatus.in(Path.of(DRIVER)));
        call("Gateway.connect", () -> Gateway.connect(gateway));
        call("ConcurrentGateway.connect", () -> ConcurrentGateway.connect(gateway));
        call("DeterminismCheck.run", () -> DeterminismCheck.run(replica, Echo::new));
        call("TestCluster.start", () -> TestCluster.start(DATA, "LOG"));
        call("Node.launch", Embedded::launch);
        call("NodeStatus.read", () -> NodeStatus.read(DATA));
        call("BelayDriver.launch", () -> BelayDriver.launch(DriverConfig.embedded()));
        call("BelayDriver.launchToLend", () -> BelayDriver.launchToLend(DriverConfig.embedded()));
        call("BelayDriver.isAliveIn", () -> BelayDriver.isAliveIn(DRIVER));
        call("AeronStreams.connect", () -> AeronStreams.connect(DRIVER, "app", 0, Throwable::printStackTrace));
        call("AeronStreams.connect with a context", () ->
            AeronStreams.connect(new Aeron.Context().aeronDirectoryName(DRIVER), Throwable::printStackTrace, (cause) -> {}));
        call("ChronicleJournal.open", () -> ChronicleJournal.open(JournalConfig.of(DATA), System::currentTimeMillis));
        call("JournalFiles.open", () -> JournalFiles.open(DATA));
    }

    private static void call(final String name, final Callable<?> entryPoint)
    {
        try
        {
            System.out.println(name + ": returned " + entryPoint.call());
        }
        catch (final Exception | LinkageError ex)
        {
            System.out.println(name + ": " + ex);
        }
    }
}
