package io.belay.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.replication.OwnerAgent;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose owner, journal and media driver share a thread. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OneThreadTest
{
    private static final String BTC = "BTC-USD";

    @TempDir
    private Path directory;

    private final List<String> steps = new ArrayList<>();
    private boolean isComing;

    @Test
    void shouldNotSleepOnWhatHasComeWhileItSent() throws Exception
    {
        isComing = true;

        assertTrue(new OneThread(agent("owner", 0), agent("journal", 0), new Wire(), new AwakeWait(() -> 0, () -> {}))
            .doWork() > 0);
    }

    @Test
    void shouldSendAllThatWaitedBeforeItWaitsForTheDisk() throws Exception
    {
        final OneThread thread = new OneThread(
            agent("owner", OwnerAgent.APPEND_LIMIT, 3), agent("journal", 1), new Wire(), new AwakeWait(() -> 0, () -> {}));

        assertEquals(OwnerAgent.APPEND_LIMIT + 3 + 1, thread.doWork());
        thread.onClose();

        assertEquals(List.of("receive", "owner", "owner", "send", "journal", "send", "give back"), steps);
    }

    @Test
    void shouldStoreLongAndShortFramesAtBothNodesAndFillOneThatComesBack()
    {
        try (Cluster cluster = new Cluster(directory)
            .with("belay.threading", "SHARED").with("belay.driver.embedded", "true").with("belay.driver.profile", "frugal"))
        {
            final RunningNode alpha = cluster.start(Cluster.ALPHA);
            final RunningNode beta = cluster.start(Cluster.BETA);
            alpha.awaitLive(BTC);
            assertTrue(Thread.getAllStackTraces().keySet().stream()
                .anyMatch((thread) -> "belay-driver-stand-in".equals(thread.getName())), "the drivers are lent");
            try (BelayClient client = BelayClient.connect(new BelayClient.Context()
                .aeronDirectoryName(alpha.node().aeronDirectory()).connectTimeoutNs(60_000_000_000L)
                .outcomeTimeoutNs(60_000_000_000L)))
            {
                append(client.market(BTC), 1, 100_000, 0, Cluster.FRAME_LENGTH_MAX);
                beta.crash();
                IoUtil.delete(cluster.directoryOf(Cluster.BETA).toFile(), false);
                cluster.start(Cluster.BETA);
                append(client.market(BTC), 7);
            }
        }

        for (final String node : List.of(Cluster.ALPHA, Cluster.BETA))
        {
            assertEquals(List.of(1, 100_000, 0, Cluster.FRAME_LENGTH_MAX, 7),
                JournalContent.of(directory.resolve(node)).frames(BTC).stream().map((frame) -> frame.bytes().length).toList());
        }
    }

    private static void append(final Market market, final int... lengths)
    {
        for (final int length : lengths)
        {
            final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(new byte[length]), 0, length);
            assertTrue(outcome.isDurable() && 2 == outcome.w(), outcome::toString);
        }
    }

    private Agent agent(final String name, final Integer... works)
    {
        final Iterator<Integer> left = List.of(works).iterator();

        return new Agent()
        {
            @Override
            public int doWork()
            {
                steps.add(name);

                return left.next();
            }

            @Override
            public String roleName()
            {
                return name;
            }
        };
    }

    private final class Wire implements OneThread.Network
    {
        @Override
        public boolean receive()
        {
            steps.add("receive");

            return false;
        }

        @Override
        public boolean send()
        {
            steps.add("send");

            return isComing;
        }

        @Override
        public void close()
        {
            steps.add("give back");
        }
    }
}
