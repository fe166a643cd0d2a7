package io.belay.system;

import io.belay.bench.network.Host;
import io.belay.bench.network.Network;
import io.belay.cli.Belay;
import io.belay.crash.RemoteTraderProgram;
import io.belay.fixture.Child;
import io.belay.fixture.Networks;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Sets up two machines with {@code belay init} and {@code belay up} alone, behind the printed firewall rules, with loss. */
@Tag("slow")
@Timeout(900)
class InitAndUpTest
{
    private static final String ALPHA = "alpha";
    private static final String BETA = "beta";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private Network network;
    private String file;

    @BeforeEach
    void init() throws IOException
    {
        network = Networks.createOrSkip(directory, Network.Family.IPV4, ALPHA, BETA);
        file = directory.resolve("belay.properties").toString();
        final CommandRun init = CommandRun.of("init", "--out", directory.toString(), "alpha=" + network.host(ALPHA).address(),
            "beta=" + network.host(BETA).address(), "--backup", Files.createDirectory(directory.resolve("backup")).toString(),
            "--readers", "-Dbelay.journal.pool.files=0", "-Dbelay.driver.profile=frugal", "-Dbelay.market.failover.after=10s");
        assertEquals(0, init.code(), init::err);
        for (final Host host : network.hosts())
        {
            host.run("nft \"$1\"", "table inet site { chain in { type filter hook input priority 1; policy drop\n" +
                init.out().split("# On " + host.name() + ":\n", -1)[1].lines().takeWhile((line) -> !line.contains("#"))
                .collect(Collectors.joining("\n")) + "\n}\n}");
            host.dropPacketsAtRandom(0.1);
        }
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(network);
    }

    /** Under {@code nohup}, a program would inherit that SIGHUP is ignored. */
    private Child start(final String machine, final ProcessBuilder program)
    {
        program.command().addAll(0, List.of("env", "--default-signal=HUP"));

        return Child.start(new ProcessBuilder(network.host(machine).command(program.command())).redirectErrorStream(true));
    }

    private Child belay(final String machine, final String... arguments)
    {
        return start(machine, Child.java(Belay.class.getName(), arguments));
    }

    private Child up(final String machine, final String... options)
    {
        return belay(machine,
            Stream.concat(Stream.of("up", file, "--dir", directory.resolve(machine).toString()), Stream.of(options))
            .toArray(String[]::new));
    }

    private static void assertExits(final Child command, final int status, final String text)
    {
        assertEquals(status, command.awaitExit(), command::output);
        assertTrue(command.output().contains(text), command::output);
    }

    @Test
    void shouldRunReportReloadRestartAndStopTheServices() throws IOException
    {
        network.host(ALPHA).run("ip link set eth0 down");
        final Child alpha = up(ALPHA).awaitLine("READY up name=alpha services=driver,metrics,node,files,serve dir=");
        assertTrue(alpha.output().contains("was not compared with that of beta"), alpha::output);
        Await.until("the node reports it", () -> alpha.output().contains("no route to this address"), alpha::output);
        network.host(ALPHA).run("ip link set eth0 up");
        assertExits(up(ALPHA), 6, "'belay up' for alpha is already running");

        // The backup of beta is misconfigured, which must not keep its node from running.
        final Child beta =
            up(BETA, "-Dbelay.files.cold=s3://").awaitLine("READY up name=beta services=driver,metrics,node,serve failed=files");
        assertStoppedServiceIsReported();

        final Child trader = startTrader();
        ProcessHandle.of(Long.parseLong(alpha.output().replaceFirst("(?s).*serve +\\| starting with pid (\\d+).*", "$1")))
            .orElseThrow().destroyForcibly();
        Await.until("serve has restarted", () -> alpha.output().matches("(?s).*signal 9.*started: serve.*"), alpha::output);

        assertReloads(alpha);
        assertEquals(143, alpha.terminate(), alpha::output);
        Await.until("beta accepts appends alone", () -> trader.output().matches("(?s).* DURABLE \\d+ 1 .*"), beta::output);
        trader.kill();
        assertFalse(trader.output().contains("REFUSED") || trader.output().contains("UNKNOWN"), trader::output);
        assertEquals("", network.host(ALPHA).run("ls /dev/shm | grep -x 'belay\\(\\..*\\)\\?' || true").strip());

        assertExits(belay(BETA, "up", file, "--dir", directory.resolve(ALPHA).toString()), 6, "has the data of node alpha");
        // The secrets are first, because beta's late replies to the other check would also reveal them.
        assertEquals(0, CommandRun.of("init", "a=192.0.2.1", "b=192.0.2.2", "--out", directory + "/other").code());
        assertNewNodeIsRefused("Run 'belay init' only once", "10s", "-Dbelay.link.secret.file=" + directory + "/other/secret");
        assertNewNodeIsRefused("only one side has a secret", "10s", "-Dbelay.link.secret.file=", "-Dbelay.link=network");
        assertNewNodeIsRefused(
            "node beta is running with other settings for belay.market.*, belay.markets", "1m", "-Dbelay.markets=BTC-USD");
    }

    private void assertReloads(final Child up) throws IOException
    {
        final ProcessBuilder status = Child.java(Belay.class.getName(), "status", "--format", "json");
        status.command().add(0, "BELAY_AERON_DIR=/dev/shm/belay");
        try (Child found = start(ALPHA, status))
        {
            found.awaitExit();
            assertTrue(found.output().contains("\"node\":\"alpha\""), found::output);
        }

        final String original = Files.readString(Path.of(file));
        Files.writeString(Path.of(file), original + "belay.journal.retention.bytes=much\n");
        assertExits(belay(ALPHA, "config", "reload", "--aeron-dir", "/dev/shm/belay"), 1, "belay.journal.retention.bytes");

        Files.writeString(Path.of(file), original + "belay.journal.retention.bytes=7g\n");
        assertExits(belay(ALPHA, "config", "reload", "--dry-run", "--aeron-dir", "/dev/shm/belay"), 0, "would apply: ");
        network.host(ALPHA).run("kill -HUP " + up.output().replaceFirst("(?s).*READY up [^\n]*pid=(\\d+).*", "$1"));
        Await.until("the node has reloaded", () -> up.output().contains("applied: belay.journal.retention.bytes"), up::output);
        Files.writeString(Path.of(file), original);
    }

    private void assertStoppedServiceIsReported()
    {
        try (Child status = belay(ALPHA, "cluster", "status", "--config", file, "--watch"))
        {
            status.awaitLine("AT RISK").awaitLine("- node beta: the service files is not running");

            // The first command has the fixed response port, so the second needs another one that the firewall admits.
            try (Child second = belay(ALPHA, "cluster", "status", "--config", file, "--watch", "--format", "json"))
            {
                Await.until("beta responds", () -> second.output().contains("\"stoppedServices\":[\"files\"]"), second::output);
            }
        }

        final Child metrics = belay(BETA, "metrics", "--once", "--config", file);
        assertExits(metrics, 0, """
            belay_service_up{node="beta",name="files"} 0
            belay_service_up{node="beta",name="metrics"} 1
            belay_service_up{node="beta",name="serve"} 1
            """);
        assertExits(belay(BETA, "doctor", file, "--probe", "0", "--format", "json", "-Dbelay.node=beta",
            "-Dbelay.dir=" + directory.resolve(BETA)), 1, "\"files is not running\"");
    }

    /** The trader is on the standby's machine, so the owner's replies must pass that firewall. */
    private Child startTrader()
    {
        final ProcessBuilder program =
            Child.java(RemoteTraderProgram.class.getName(), "BTC-USD", "alpha=" + network.host(ALPHA).address() + ":20125");
        program.command().add(1, "-Daeron.dir=/dev/shm/belay");

        return start(BETA, program).awaitLine("100 DURABLE 100 2");
    }

    private void assertNewNodeIsRefused(final String message, final String timeout, final String... settings)
    {
        final Path empty = directory.resolve("new disk");
        final Stream<String> command = Stream.of("up", file, "--dir", empty.toString(), "--peer-timeout", timeout);
        assertExits(belay(ALPHA, Stream.concat(command, Stream.of(settings)).toArray(String[]::new)), 2, message);

        assertFalse(Files.exists(empty));
    }
}
