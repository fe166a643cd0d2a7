package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.system.Release.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.RunningNode;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The secrets of a release keep their ids and their roles. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReleasedSecretsTest
{
    private static final int UNREACHABLE = 4;

    private final String endpoint = "127.0.0.1:" + UdpPorts.free();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void shouldReadTheSameIdsRolesAndNames(final Release release) throws IOException
    {
        try (Cluster cluster = withSecretsOf(release))
        {
            assertEquals(release.lines("role-ids.txt"),
                AcceptedSecrets.read(Path.of(cluster.machine(ALPHA).aeronDirectory())).accepts().stream()
                .map((secret) -> secret.id() + " " + secret.role() + " " + secret.name()).toList());
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    @Tag("slow")
    void shouldLetAReleasedClientAppendOnlyIfItsRoleAllowsIt(final Release release) throws IOException
    {
        try (Cluster cluster = withSecretsOf(release))
        {
            cluster.with("belay.market.w", "1").with("belay.market.standby", "")
                .with("belay.node.alpha.clients", endpoint);
            final RunningNode node = cluster.start(ALPHA);
            node.awaitLive(BTC);
            assertEquals(0, append(release, "append", (status) -> UNREACHABLE != status));
            assertEquals(0, node.status().value(NodeField.LINK_FORBIDDEN));

            assertEquals(UNREACHABLE,
                append(release, "read", (status) -> UNREACHABLE != status || node.status().value(NodeField.LINK_FORBIDDEN) > 0));
            assertEquals(1, JournalContent.of(node.directory()).frames(BTC).size());
        }
    }

    private Cluster withSecretsOf(final Release release) throws IOException
    {
        final Cluster cluster = Cluster.onMachines(directory);
        cluster.machine(ALPHA).writeSecrets(release.lines("roles.txt").toArray(String[]::new));

        return cluster;
    }

    /**
     * Runs the released {@code belay append} until its exit status is conclusive, because it waits only five seconds for a
     * connection. Its file has the secret without the role, so that only the node can refuse it.
     */
    private int append(final Release release, final String role, final IntPredicate isConclusive) throws IOException
    {
        final Path secret = Release.privateFile(directory, release.lines("roles.txt").stream()
            .filter((line) -> line.startsWith(role)).map((line) -> line.substring(line.lastIndexOf(' ') + 1)).toList());
        final Path order = Files.writeString(directory.resolve("order"), "buy\n");
        final AtomicReference<CommandRun> run = new AtomicReference<>();
        Await.until("the client reaches the node", () ->
        {
            try (Child client = Child.belayOn(release.classPath(), "append", "--to", "alpha=" + endpoint,
                "--secret-file", secret.toString(), "--market", BTC, "--timeout", "60s", order.toString()))
            {
                run.set(new CommandRun(client.awaitExit(), client.output(), ""));
            }

            return isConclusive.test(run.get().code());
        }, run::get);

        return run.get().code();
    }
}
