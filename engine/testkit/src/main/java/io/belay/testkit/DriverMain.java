package io.belay.testkit;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.support.internal.log.Loggers;
import io.belay.support.process.ShutdownHook;
import io.belay.support.thread.Interrupts;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The media driver process of a {@link TestCluster}. It reads the process ids of the nodes from standard input. When that ends
 * because the test has died, it kills them, since a paused node cannot notice the end of its own input.
 */
final class DriverMain
{
    private static final long EXIT_POLL_MS = 10;
    private static final int EXIT_POLLS_MAX = 500;

    private DriverMain()
    {
    }

    /** The arguments are the name of the profile, and the configuration file of a node. */
    public static void main(final String[] args)
    {
        Loggers.redirect((event) -> System.err.println("belay: " + event.text()));
        final List<ProcessHandle> nodes = new CopyOnWriteArrayList<>();
        final BelayDriver driver = BelayDriver.launch(DriverConfig.of(DriverProfile.of(args[0])).withFile(args[1]));
        new ShutdownHook("belay-testkit-cleanup", () -> cleanUp(nodes, driver)).register();
        System.out.println(ClusterProcess.READY + " aeron.dir=" + driver.aeronDirectoryName());
        try
        {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines()
                .forEach((line) -> ProcessHandle.of(Long.parseLong(line)).ifPresent(nodes::add));
        }
        finally
        {
            System.exit(0);
        }
    }

    private static void cleanUp(final List<ProcessHandle> nodes, final BelayDriver driver)
    {
        nodes.forEach(ProcessHandle::destroyForcibly); // A handle never signals a later process that has the same id.
        // A node that is still running could create files in the driver's directory while that is being deleted.
        for (int i = 0; i < EXIT_POLLS_MAX && nodes.stream().anyMatch(ProcessHandle::isAlive); i++)
        {
            Interrupts.runUninterruptibly(() -> Thread.sleep(EXIT_POLL_MS));
        }

        driver.close();
    }
}
