package app;

import java.nio.file.Path;

import io.belay.testkit.TestCluster;

/** Starts a test cluster, whose processes must find the jars that this process has on its module path. */
final class WithTestKit
{
    public static void main(final String[] args)
    {
        try (TestCluster cluster = TestCluster.start(Path.of("cluster"), "LOG"))
        {
            System.out.println("owner: " + cluster.owner("LOG"));
        }
    }
}
