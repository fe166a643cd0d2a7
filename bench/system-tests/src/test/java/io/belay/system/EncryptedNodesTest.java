package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Keyring;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeRefusedException;
import io.belay.node.NodeStatus;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes with a driver each, and what their operator sees of the links. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class EncryptedNodesTest
{
    private final String secret = SecretFile.newSecret();
    private final String next = SecretFile.newSecret();
    @TempDir
    private Path directory;
    private Cluster cluster;

    @BeforeEach
    void prepare()
    {
        cluster = Cluster.onMachines(directory);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private static String status(final RunningNode node)
    {
        return CommandRun.of("status", node.directory().toString()).out();
    }

    private static void awaitStatus(final RunningNode node, final String words)
    {
        Await.until("status has " + words, () -> status(node).contains(words), () -> status(node));
    }

    private void assertRefused(final String words, final String... settings)
    {
        final NodeRefusedException refusal = assertThrows(NodeRefusedException.class, () -> cluster.start(ALPHA, settings));

        assertEquals(6, refusal.kind().exitCode());
        assertTrue(refusal.getMessage().contains(words), refusal::getMessage);
    }

    private String idOf(final String machine)
    {
        final CommandRun check =
            CommandRun.of("link", "check", "--secret-file", cluster.machine(machine).secretFile().toString());

        return check.out().replaceFirst("(?s).*seals with (\\w+);.*", "$1");
    }

    @Test
    void shouldNotStartWithUnencryptedDriverWhenEncryptionIsRequired()
    {
        assertRefused("does not encrypt: start it with belay.link.secret.file", "belay.link", "sealed");
    }

    @Test
    void shouldNotStartWhenDriverSendsPlaintextOrMtuIsTooLargeToEncrypt()
    {
        cluster.machine(ALPHA).writeSecrets("plain", secret);

        assertRefused("put a secret on the first line", "belay.link", "sealed");
        assertRefused("set it to at most 65440", "belay.wal.mtu", "65472");
    }

    @Test
    void shouldRefuseAMisspelledKeyWhereverADriverIsStarted() throws IOException
    {
        final Path file = Files.write(directory.resolve("slip.properties"), List.of("belay.link.secrets.file=/etc/belay/secret",
            "belay.coordination.members=c1@127.0.0.1:" + UdpPorts.free(GroupMembers.PORT_COUNT), "belay.coordination.member=c1",
            "belay.coordination.directory=c1"));
        for (final String command : List.of("driver --print-config", "coordinator --print-config", "cluster status --config",
            "node --print-config " + cluster.file(ALPHA)))
        {
            final CommandRun run = CommandRun.of((command + " " + file).split(" ", -1));
            assertTrue(0 != run.code() && run.err().contains("unknown key 'belay.link.secrets.file'"), run::toString);
        }
    }

    @Test
    void shouldNotRevealSecretGivenInsteadOfFileName()
    {
        for (final String command : List.of("link check", "link new", "status", "node"))
        {
            final CommandRun run = CommandRun.of((command + " " + secret).split(" ", -1));
            assertTrue(0 != run.code() && !run.err().contains(secret.substring(13, 25)), run::toString);
        }
    }

    @Test
    void shouldReportSecretMismatchUntilResolved()
    {
        cluster.machine(ALPHA).writeSecrets(secret);
        cluster.machine(BETA).writeSecrets(next);
        final RunningNode alpha = cluster.start(ALPHA);
        final RunningNode beta = cluster.start(BETA);
        awaitStatus(alpha, "rejecting datagrams that are encrypted with an unknown secret");
        awaitStatus(beta, "rejecting datagrams that are encrypted with an unknown secret");
        assertTrue(status(alpha).contains("links encrypted with " + idOf(ALPHA) + "  refused: plain 0  foreign "), status(alpha));
        assertNotEquals(idOf(ALPHA), idOf(BETA));

        cluster.machine(BETA).writeSecrets(secret);
        alpha.awaitOwner(Cluster.BTC, 2);
        assertFalse((status(alpha) + alpha.err()).contains(secret.substring(13, 25)));
    }

    @Test
    void shouldReportOneSidedEncryptionAtBothNodes()
    {
        cluster.machine(ALPHA).writeSecrets(secret);
        final RunningNode alpha = cluster.start(ALPHA);
        final RunningNode beta = cluster.start(BETA, LinkConfig.FILE_KEY, cluster.machine(ALPHA).secretFile().toString());

        assertTrue(beta.err().contains("was started without it, and does not encrypt"), beta::err);
        awaitStatus(alpha, "rejecting datagrams that are not encrypted");
        awaitStatus(beta, "the sender may be encrypting");
    }

    /** The node only advertises that address to its clients, and sends nothing to it. */
    @Test
    void shouldWarnOfPlaintextRemoteLinksUnlessNetworkIsTrusted()
    {
        final String[] elsewhere = {"belay.node.beta.clients", "192.0.2.8:20125"};
        final RunningNode alone = cluster.start(ALPHA);
        awaitStatus(alone, "links plaintext, on this machine only");
        alone.close();
        final RunningNode open = cluster.start(ALPHA, elsewhere);
        awaitStatus(open, "links plaintext: OPEN TO WHOEVER REACHES THE PORTS");
        open.close();
        final RunningNode vouched = cluster.start(ALPHA, elsewhere[0], elsewhere[1], "belay.link", "network");
        awaitStatus(vouched, "links plaintext, on a trusted network");

        assertEquals(List.of(false, true, false),
            Stream.of(alone, open, vouched).map((node) -> node.err().contains("other machines are not encrypted")).toList());
    }

    @Test
    void shouldStartButWarnWhenEncryptedLinksAcceptPlaintextOrSecretIsWeak()
    {
        cluster.machine(ALPHA).writeSecrets("password".repeat(4), "plain");
        final RunningNode alpha = cluster.start(ALPHA, "belay.link", "sealed");
        final CommandRun check = CommandRun.of("link", "check", cluster.machine(ALPHA).secretFile().toString());

        assertTrue(alpha.err().contains("WARNING belay.link=encrypted (or sealed), but the secret file has the line 'plain'"),
            alpha::err);
        assertTrue(alpha.err().contains("in line 1 that 'belay link new' did not generate"), alpha::err);
        assertTrue(0 == check.code() && check.err().contains("WARNING the secret file"), check::toString);
    }

    @Test
    void shouldGenerateSecretWithRoleAndName() throws IOException
    {
        for (final String options : List.of("--role reader", "--name risk", "--role read --name a/b"))
        {
            final CommandRun run = CommandRun.of(("link new " + options).split(" ", -1));
            assertTrue(2 == run.code() && run.out().isEmpty(), run::toString);
        }

        try (Child child = Child.start(Child.java(Belay.class.getName(), "link", "new", "--role", "read", "--name", "risk")))
        {
            assertEquals(0, child.awaitExit());
            cluster.machine(ALPHA).writeSecrets(child.output());
        }

        assertTrue(new SecretFile(cluster.machine(ALPHA).link()).read().toString().endsWith(" (read risk)"));
    }

    @Test
    void shouldReportInvalidSecretFileAndDriverThatStopsEncrypting()
    {
        cluster.machine(ALPHA).writeSecrets(secret);
        final RunningNode alpha = cluster.start(ALPHA, "belay.link", "sealed");
        final String id = idOf(ALPHA);

        cluster.machine(ALPHA).writeSecrets("short");
        awaitStatus(alpha, "links SECRET FILE REFUSED (see the driver's log), encrypted with " + id);
        cluster.machine(ALPHA).writeSecrets("plain");
        awaitStatus(alpha, "belay.link=sealed, but the media driver");
    }

    @Test
    void shouldRefuseNoAppendWhileEnablingEncryptionAndRotatingSecret() throws Exception
    {
        cluster.machine(ALPHA).writeSecrets("plain");
        cluster.machine(BETA).writeSecrets("plain");
        cluster.with("belay.replica.timeout", "5s"); // A busy machine must not cause a refusal.
        final Map<String, RunningNode> nodes = Map.of(
            BETA, cluster.start(BETA, "belay.driver.embedded", "true"), ALPHA, cluster.start(ALPHA));
        nodes.get(ALPHA).awaitOwner(Cluster.BTC, 2);
        final Market market = cluster.closeLater(BelayClient.connect(cluster.machine(ALPHA).clientContext())).market(Cluster.BTC);

        for (final String[] lines : new String[][]{
            {"plain", secret}, {secret, "plain"}, {secret}, {secret, next}, {next, secret}, {next}})
        {
            for (final String machine : List.of(ALPHA, BETA))
            {
                cluster.machine(machine).writeSecrets(lines);
                final Keyring keyring = new SecretFile(cluster.machine(machine).link()).read();
                Await.until(machine + " " + keyring, () -> appendSome(market) && uses(nodes.get(machine).status(), keyring));
            }
        }

        for (final RunningNode node : nodes.values())
        {
            assertTrue(status(node).contains("refused: plain 0  foreign 0  repeated 0  stale 0"), () -> status(node));
            assertEquals(0, node.status().refused());
        }
    }

    private static boolean appendSome(final Market market)
    {
        for (int i = 0; i < 5; i++)
        {
            final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(new byte[200]), 0, 200);
            assertTrue(outcome.isDurable() && 2 == outcome.w(), outcome::toString);
        }

        return true;
    }

    private static boolean uses(final NodeStatus status, final Keyring keyring)
    {
        return keyring.sealingId() == status.value(NodeField.LINK_SEALING_ID) &&
            keyring.secrets().size() == status.value(NodeField.LINK_SECRETS) &&
            keyring.takesPlain() == (0 != status.value(NodeField.LINK_TAKES_PLAIN));
    }

    /** As on a machine with the package, whose configuration names a driver that is not running. */
    @Test
    void shouldAppendAndReadWithTheSecretThatIsSavedOnAMachineWithoutADriver() throws IOException
    {
        cluster.machine(ALPHA).writeSecrets(secret);
        final String clients = "127.0.0.1:" + UdpPorts.free();
        cluster.start(ALPHA, "belay.market.w", "1", "belay.market.standby", "none", "belay.node.alpha.clients", clients)
            .awaitOwner(Cluster.BTC, 1);
        final Path nowhere = directory.resolve("nowhere");
        Files.write(Files.createDirectory(directory.resolve("belay")).resolve("belay.properties"),
            List.of("aeron.dir=" + nowhere, LinkConfig.FILE_KEY + "=" + cluster.machine(ALPHA).secretFile()));
        final Path lines = Files.writeString(directory.resolve("lines"), "hello\n");

        for (final String command : List.of(
            "append --market BTC-USD --timeout 60s --connect-timeout 60s --to alpha=" + clients + " " + lines,
            "read --all --limit 1 --from " + cluster.machine(ALPHA).serveReaders()))
        {
            final ProcessBuilder builder = Child.java(Belay.class.getName(), command.split(" ", -1)).redirectErrorStream(true);
            builder.command().add(1, "-Daeron.dir=" + nowhere);
            builder.environment().put("XDG_CONFIG_HOME", directory.toString());
            try (Child child = Child.start(builder))
            {
                assertEquals(0, child.awaitExit(), child::output);
                assertTrue(child.output().contains(" txid=1 "), child::output);
            }
        }
    }

    @Test
    void shouldMakeASecretThatOthersCannotReadWhateverTheUmask() throws IOException
    {
        final Path file = Files.createFile(cluster.machine(ALPHA).secretFile());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        for (int i = 0; i < 2; i++)
        {
            try (Child child = Child.start(
                Child.java(Belay.class.getName(), "link", "new").redirectOutput(ProcessBuilder.Redirect.appendTo(file.toFile()))))
            {
                assertEquals(0, child.awaitExit());
            }
        }

        assertEquals(2, new SecretFile(cluster.machine(ALPHA).link()).read().secrets().size());
    }

    /** {@code -Dbelay.test.rounds=50} repeats the start 50 times. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // For the rounds of a soak.
    void shouldFindALeaderWithoutAnErrorAtEachStartOfThreeCoordinators(final boolean isSealed) throws IOException
    {
        final Queue<String> errors = new ConcurrentLinkedQueue<>();
        for (int round = 0; round < Integer.getInteger("belay.test.rounds", 1); round++)
        {
            try (Cluster fresh = Cluster.onMachines(Files.createDirectory(directory.resolve("" + round))))
            {
                fresh.withCoordinators(3);
                if (isSealed)
                {
                    fresh.machine(ALPHA).writeSecrets(secret);
                }

                List.of("c1", "c2", "c3").forEach((name) -> fresh.coordinators().startOn(ALPHA, name, errors::add));
                fresh.coordinators().await(ALPHA, (findings) -> true);
                assertEquals(List.of(), List.copyOf(errors), "start " + round);
            }

            errors.clear(); // During shutdown, the coordinators report losing each other.
        }
    }
}
