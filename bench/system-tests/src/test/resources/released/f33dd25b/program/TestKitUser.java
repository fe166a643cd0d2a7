import io.belay.runner.ConcurrentGateway;
import io.belay.runner.DeterminismCheck;
import io.belay.runner.Replica;
import io.belay.testkit.TestCluster;

import java.nio.file.Path;

/** Tests a Ledger with the test kit: a failover, and a check for determinism. */
public final class TestKitUser
{
    private static final String MARKET = "ORDERS";

    public static void main(final String[] args)
    {
        try (TestCluster cluster = TestCluster.start(Path.of(args[0]), MARKET, "TRADES");
            Replica first = Replica.start(context(cluster, TestCluster.ALPHA), new Ledger());
            Replica second = Replica.start(context(cluster, TestCluster.BETA), new Ledger());
            ConcurrentGateway gateway = ConcurrentGateway.connect(cluster.gatewayContext(MARKET)))
        {
            System.out.println(gateway.submit("deposit anna 100").join().text() + " at " + cluster.owner(MARKET));
            cluster.failOverTo(TestCluster.BETA);
            System.out.println(gateway.submit("deposit ben 30").join().text() + " at " + cluster.owner(MARKET));
            System.out.println("deterministic for " +
                DeterminismCheck.run(context(cluster, TestCluster.BETA), Ledger::new).commandCount() + " commands");
        }
    }

    private static Replica.Context context(final TestCluster cluster, final String node)
    {
        return cluster.replicaContext(node, MARKET).outputMarket("TRADES");
    }
}
