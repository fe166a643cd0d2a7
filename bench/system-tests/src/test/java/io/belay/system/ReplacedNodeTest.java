package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the coordinators know about nodes that are down or have been replaced. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReplacedNodeTest extends ArbitratedPair
{
    @Test
    void shouldKnowSnapshotLocationsWhenBothNodesAreDown() throws IOException
    {
        assertTrue(files().out().contains("no node has reported a snapshot"), () -> files().toString());
        final Path state = Files.writeString(directory.resolve("state"), "all that is known");
        final CommandRun stored = CommandRun.of("snapshot", state.toString(), "--aeron-dir", cluster.aeronDirectory(),
            "--node", ALPHA, "--market", BTC, "--txid", "1");
        assertEquals(0, stored.code(), stored::toString);
        Await.until("both have it", () -> files().out().contains("alpha, beta"), () -> files().toString());
        alpha.crash();
        beta.crash();

        final List<String> lines = files().out().lines().toList();
        assertEquals(3, lines.size(), lines::toString);
        assertTrue(lines.get(1).matches("BTC-USD +1 +17 +[0-9a-f]{16} +alpha, beta *"), lines::toString);
        assertEquals("based on each node's last report: a node that is down may have lost its disk since", lines.get(2));

        coordinator.close();
        assertEquals(4, files().code());
    }

    @Test
    void shouldForgetNodeOnceReplaced() throws IOException
    {
        final Path state = Files.writeString(directory.resolve("state"), "all that is known");
        assertEquals(0, CommandRun.of("snapshot", state.toString(), "--aeron-dir", cluster.aeronDirectory(),
            "--node", ALPHA, "--market", BTC, "--txid", "1").code());
        Await.until("both have it", () -> files().out().contains("alpha, beta"), () -> files().toString());
        beta.crash();
        alpha.awaitOwner(BTC, 1);
        final CommandRun refused = group("remove", "2");
        assertEquals(1, refused.code(), refused::toString);
        assertTrue(refused.out().startsWith("beta was not removed, because it is still a replica of BTC-USD:"), refused::out);
        assertTrue(group("keepers").out().endsWith("alpha        none: beta is away\n"), () -> group("keepers").out());

        cluster.start(GAMMA);
        Await.until("another one has its place", () -> 0 == CommandRun.of("assign", "--aeron-dir", cluster.aeronDirectory(),
            "--node", ALPHA, "--all-of", BETA, "--standby", GAMMA).code());
        Await.until("the group knows", () -> group("keepers").out().endsWith("alpha        gamma\n"),
            () -> group("keepers").out());
        assertTrue(files().out().contains("beta"), () -> files().out());
        assertEquals("the coordinators have removed beta; it will reappear if it reports a snapshot again\n",
            group("remove", BETA).out());
        assertEquals("the coordinators have no record of 99\n", group("remove", "99").out());
        assertFalse(files().out().contains("beta"), () -> files().out());

        coordinator.close();
        assertEquals(4, group("remove", BETA).code());
    }

    /** The former owner does not know that two other nodes are now the market's replicas. */
    @Test
    void shouldRequireAcceptedLossToRunReplacedNodeDegraded()
    {
        alpha.crash();
        beta.awaitOwner(BTC, 1);
        final RunningNode gamma = cluster.start(GAMMA);
        Await.until("another one has its place", () -> 0 == change("assign", BETA, "--standby", GAMMA).code());
        append(BETA, 2);
        Await.until("the group knows", () -> group("keepers").out().endsWith("beta         gamma\n"),
            () -> group("keepers").out());
        beta.crash();
        gamma.crash();

        alpha = cluster.start(ALPHA);
        Await.until("alpha considers itself the owner", () -> alpha.market(BTC).isOwner());
        final CommandRun promoted = change("promote", ALPHA);
        assertEquals(1, promoted.code(), promoted::toString);
        assertTrue(promoted.out().contains("'belay cluster status' shows the market's replicas"), promoted::out);
        final CommandRun refused = change("assign", ALPHA, "--standby", "none", "--old-disk-is-wiped");
        assertEquals(1, refused.code(), refused::toString);
        assertTrue(refused.out().contains("the coordinators do not permit this node to run degraded"), refused::out);

        final CommandRun forced = change("assign", ALPHA, "--standby", "none", "--old-disk-is-wiped", "--accept-loss");
        assertEquals(0, forced.code(), forced::toString);
        append(ALPHA, 1);

        cluster.start(GAMMA).awaitState(BTC, "DIVERGED");
    }

    private CommandRun change(final String command, final String node, final String... options)
    {
        return CommandRun.of(Stream.concat(Stream.of(command, "--aeron-dir", cluster.aeronDirectory(), "--node", node,
            "--market", BTC), Stream.of(options)).toArray(String[]::new));
    }

    private CommandRun files()
    {
        return group("files");
    }
}
