package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.belay.fixture.Appender;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.NodeStatus;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the processes of nodes and a client at random moments. Every acknowledged frame must be in both journals, once and in
 * order, and the journals must be equal after recovery. {@code -Dbelay.test.rounds=N} runs more rounds.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KillTest
{
    private static final String BTC = "BTC-USD";
    private static final long SEED = Long.getLong("belay.test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("belay.test.rounds", 3);
    private static final long RUN_OF_INDEXES = 1_000_000_000L;

    private final Random random = new Random(SEED);
    private final Map<String, Child> children = new HashMap<>();
    @TempDir
    private Path directory;
    private Cluster cluster;
    private long firstIndex = 1;
    private boolean hasStandbyOwnDriver;

    @BeforeEach
    void start()
    {
        System.out.println("seed " + SEED);
        cluster = Cluster.withDriver(directory);
    }

    private void startAll()
    {
        startNode(ALPHA);
        startNode(BETA);
        startAppender();
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(children.values());
        final File betaAeronDirectory = new File(betaAeronDirectory());
        cluster.close();
        IoUtil.delete(betaAeronDirectory, true);
    }

    private void startNode(final String node)
    {
        children.put(node, BETA.equals(node) && hasStandbyOwnDriver ?
            Child.belay("node", cluster.file(node).toString(),
                "-Dbelay.driver.embedded=true", "-Daeron.dir=" + betaAeronDirectory()) :
            Child.belay("node", cluster.file(node).toString()));
    }

    private String betaAeronDirectory()
    {
        return cluster.aeronDirectory() + "-beta";
    }

    private void startAppender()
    {
        children.put("appender", Child.appender(
            cluster.aeronDirectory(), ALPHA, BTC, directory.toString(), Long.toString(firstIndex)));
        firstIndex += RUN_OF_INDEXES;
    }

    private List<String> acknowledged()
    {
        return text().lines().toList();
    }

    private String text()
    {
        try
        {
            final Path file = directory.resolve("acknowledged");

            return Files.exists(file) ? Files.readString(file, StandardCharsets.US_ASCII) : "";
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Kept cheap, because it is polled while the processes need the CPU. */
    private long count()
    {
        return text().chars().filter((c) -> '\n' == c).count();
    }

    private void awaitProgress(final int count)
    {
        final long before = count();
        Await.until(count + " more acknowledgements", () -> count() >= before + count, this::outputs);
    }

    private String outputs()
    {
        final StringBuilder text = new StringBuilder("seed " + SEED + "\n");
        children.forEach((name, child) -> text.append("--- ").append(name).append('\n').append(child.output())
            .append('\n'));

        return text.toString();
    }

    /** The driver survives, and keeps the streams of a killed node open. */
    @Test
    void shouldLoseNoAcknowledgedAppendWhenAnyProcessIsKilledRepeatedly() throws IOException
    {
        killRepeatedly(false);
    }

    @Test
    @Tag("slow")
    void shouldLoseNothingAcknowledgedWhenTheStandbyIsKilledWithItsEmbeddedDriver() throws IOException
    {
        killRepeatedly(true);
    }

    private void killRepeatedly(final boolean hasOwnDriver) throws IOException
    {
        hasStandbyOwnDriver = hasOwnDriver;
        startAll();
        for (int round = 0; round < ROUNDS; round++)
        {
            awaitProgress(1 + random.nextInt(1500));
            switch (0 == round ? 0 : 1 == round ? 1 : random.nextInt(4))
            {
                case 0 -> killAndStart(ALPHA);
                case 1 -> killAndStart(BETA);
                case 2 -> killBothAndStart();
                default ->
                {
                    System.out.println("kill the appender");
                    children.get("appender").kill();
                    startAppender();
                }
            }
        }

        awaitProgress(500);
        stopInOrder();
        checkAcknowledgedIsHeldByBoth();
        checkHealed();
    }

    private void killAndStart(final String node)
    {
        System.out.println("kill " + node + " after " + acknowledged().size());
        children.get(node).kill();
        if (BETA.equals(node))
        {
            Await.until("the owner stops", () -> !"LIVE".equals(market(ALPHA).state()), this::outputs);
        }

        checkAcknowledgedIsHeldByBoth();
        startNode(node);
    }

    private NodeStatus.Market market(final String node)
    {
        return NodeStatus.read(cluster.directoryOf(node)).markets().get(0);
    }

    private void killBothAndStart()
    {
        System.out.println("kill both after " + acknowledged().size());
        children.get(ALPHA).kill();
        children.get(BETA).kill();
        checkAcknowledgedIsHeldByBoth();
        final boolean isOwnerFirst = random.nextBoolean();
        startNode(isOwnerFirst ? ALPHA : BETA);
        startNode(isOwnerFirst ? BETA : ALPHA);
    }

    private void stopInOrder() throws IOException
    {
        Files.createFile(directory.resolve(Appender.STOP));
        children.get("appender").awaitLine("STOPPED");
        Await.until("the standby has all", () ->
        {
            final NodeStatus.Market owned = market(ALPHA);

            return "LIVE".equals(owned.state()) && owned.position() == market(BETA).position();
        }, this::outputs);
        assertEquals(143, children.get(ALPHA).terminate(), this::outputs);
        assertEquals(143, children.get(BETA).terminate(), this::outputs);
    }

    /** Checks the journals right after a kill, before any repair. */
    private void checkAcknowledgedIsHeldByBoth()
    {
        final List<String> acknowledged = acknowledged();
        for (final String node : List.of(ALPHA, BETA))
        {
            final Map<Long, Long> txids = txids(JournalContent.of(cluster.directoryOf(node)));
            for (final String line : acknowledged)
            {
                final String[] words = line.split(" ", 2);
                assertEquals(Long.valueOf(words[1]), txids.get(Long.valueOf(words[0])),
                    () -> "acknowledged " + line + " at " + node + "; " + outputs());
            }
        }
    }

    /** Maps frame numbers to txids, and checks that the frames are intact, unique, in order and without gaps. */
    private static Map<Long, Long> txids(final JournalContent content)
    {
        final Map<Long, Long> txids = new HashMap<>();
        final List<JournalContent.Item> frames = content.frames(BTC);
        long before = 0;
        for (int i = 0; i < frames.size(); i++)
        {
            final byte[] bytes = frames.get(i).bytes();
            final long index = ByteBuffer.wrap(bytes).getLong(0);
            assertEquals(i + 1, frames.get(i).txid(), () -> "seed " + SEED);
            assertArrayEquals(Appender.bytes(index), bytes, () -> "frame " + index + "; seed " + SEED);
            assertTrue(index > before, "frame " + index + " stands behind " + before + "; seed " + SEED);
            before = index;
            txids.put(index, frames.get(i).txid());
        }

        return txids;
    }

    private void checkHealed()
    {
        final JournalContent alpha = JournalContent.of(cluster.directoryOf(ALPHA));
        final JournalContent beta = JournalContent.of(cluster.directoryOf(BETA));
        assertEquals(alpha.entriesToLastFrame(BTC), beta.entriesToLastFrame(BTC), this::outputs);
        for (final String node : List.of(ALPHA, BETA))
        {
            final CommandRun verify = CommandRun.of("verify", cluster.directoryOf(node).resolve("journal").toString());
            assertEquals(0, verify.code(), verify::toString);
        }

        System.out.println(acknowledged().size() + " acknowledged, " + alpha.frames(BTC).size() +
            " in both journals, " + alpha.entries(BTC).size() + " entries");
        assertTrue(acknowledged().size() > 500);
    }
}
