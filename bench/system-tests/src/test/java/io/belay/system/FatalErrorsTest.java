package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.stream.Stream;

import io.belay.bench.network.Host;
import io.belay.bench.network.Network;
import io.belay.cli.Belay;
import io.belay.fixture.Cluster;
import io.belay.fixture.Service;
import io.belay.support.process.ExitCode;
import io.belay.support.thread.Daemons;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service that cannot continue must exit, because a supervisor restarts nothing else. */
@Tag("slow")
class FatalErrorsTest
{
    @TempDir
    private Path directory;

    /** Runs a {@code belay} command, and lets another thread die when a line arrives. */
    public static final class WithDyingThread
    {
        public static void main(final String[] args)
        {
            Daemons.create("victim", () ->
            {
                new Scanner(System.in, StandardCharsets.UTF_8).nextLine();
                throw new InternalError("planted");
            }).start();
            Belay.main(args);
        }
    }

    @Test
    void shouldExitWhenAnyThreadDiesOfAnError()
    {
        try (Cluster cluster = Cluster.inNamespaces(directory, Network.Family.IPV4, ALPHA))
        {
            final Service driver = cluster.services().addProgram("driver", ALPHA, WithDyingThread.class, "driver");
            startAndAwait(cluster, driver);

            driver.writeLine("");

            assertExits(driver, ExitCode.INTERNAL, "fatal error in thread 'victim'");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"files run", "redis"})
    void shouldExitWhenItsEmbeddedDriverHasFailed(final String command) throws IOException
    {
        final Path config = Files.writeString(directory.resolve("remote.properties"), """
            belay.node.alpha.id=1
            belay.node.alpha.endpoint=alpha:20121
            belay.node.alpha.clients=alpha:20125
            belay.node.alpha.files=alpha:20128
            belay.node.alpha.kv=alpha:20130
            belay.markets=files,limits
            belay.kv.limits.markets=limits
            belay.files.market=files
            belay.files.from=alpha:40500
            belay.files.dir=files
            """);
        try (Cluster cluster = Cluster.inNamespaces(directory, Network.Family.IPV4, ALPHA))
        {
            final Service service = cluster.services().add("service", ALPHA,
                Stream.concat(Stream.of(command.split(" ")), Stream.of("--config", config)).toArray());
            startAndAwait(cluster, service);

            cluster.network().host(ALPHA).run("cnc=$(ls /dev/shm/*/cnc.dat); mv \"${cnc%/*}\" /dev/shm/moved");

            assertExits(service, ExitCode.PRECONDITION, "the embedded media driver has failed");
        }
    }

    @Test
    void shouldWarnAboutBtrfsAndExitWhenItIsFull()
    {
        try (Cluster cluster = Cluster.inNamespaces(directory, Network.Family.IPV4, ALPHA, BETA))
        {
            final Host host = cluster.network().host(ALPHA);
            final Path disk = cluster.directoryOf(ALPHA);
            assumeTrue(host.run("command -v mkfs.btrfs || true").contains("mkfs"), "btrfs-progs is not installed");
            assumeTrue(host.run("cat /proc/filesystems").contains("btrfs"), "the kernel has no btrfs");
            host.run("truncate -s 200m \"$1\"; mkfs.btrfs -q \"$1\"; mkdir \"$2\"; mount -o loop,nodiscard \"$1\" \"$2\"",
                directory.resolve("image"), disk);
            final Service node =
                cluster.services().addNode(ALPHA, ALPHA, "belay.driver.embedded", "true", "belay.journal.cycle.length", "4m");
            startAndAwait(cluster, node);

            Await.until("the node exits", () ->
            {
                // After each sync, the node's next write to a mapped page needs a new block.
                host.run("for size in 1M 4k; do dd if=/dev/zero bs=$size >>\"$1/other\" || sync -f \"$1\"; done", disk);

                return !node.isAlive();
            }, node::toString);

            assertExits(node, ExitCode.INTERNAL, "btrfs, a copy-on-write file system");
        }
    }

    private static void startAndAwait(final Cluster cluster, final Service service)
    {
        service.start();
        cluster.services().await(service.name() + " is not ready", service::isReady);
    }

    private static void assertExits(final Service service, final int status, final String message)
    {
        assertEquals(status, service.awaitExit(), service::toString);
        assertTrue(service.messages().stream().anyMatch((line) -> line.contains(message)), service.messages()::toString);
    }
}
