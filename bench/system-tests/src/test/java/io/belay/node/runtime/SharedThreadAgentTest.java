package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.RunningNode;
import io.belay.replication.OwnerAgent;
import io.belay.wake.YieldAfterWork;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose owner, journal and media driver share a thread. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedThreadAgentTest
{
    private static final String BTC = "BTC-USD";

    @TempDir
    private Path directory;

    private final List<String> steps = new ArrayList<>();
    private boolean isComing;
    private boolean isMaintenanceDueSoon = true;
    private long nowNs;
    private boolean isCatchingUp;
    private long workDone;
    private Sync inJournal = () -> {};

    private interface Sync
    {
        void run() throws Exception;
    }

    @Test
    void shouldNotSleepWhenMessagesArrivedDuringSend() throws Exception
    {
        isComing = true;

        assertTrue(thread(agent("owner", 0), agent("journal", 0)).doWork() > 0);
    }

    @Test
    void shouldSendPendingMessagesBeforeWaitingForDisk() throws Exception
    {
        final SharedThreadAgent thread = thread(agent("owner", OwnerAgent.APPEND_LIMIT, 3), agent("journal", 1));

        assertEquals(OwnerAgent.APPEND_LIMIT + 3 + 1, thread.doWork());
        thread.onClose();

        assertEquals(List.of("receive", "owner", "owner", "send", "journal", "acknowledge", "give back"), steps);
    }

    @Test
    void shouldMaintainNetworkOnlyWhenIdleAndNotAgainWhileSpinning() throws Exception
    {
        final SharedThreadAgent thread = thread(agent("owner", 1, 0, 0), agent("journal", 0, 0, 0));
        final List<Integer> counts = new ArrayList<>();
        for (int i = 0; i < 3; i++)
        {
            thread.doWork();
            counts.add(Collections.frequency(steps, "maintain"));
        }

        assertEquals(List.of(0, 1, 1), counts);
    }

    @Test
    void shouldPostponeMaintenanceThatIsNotDueUntilTheThreadWouldSleep() throws Exception
    {
        isMaintenanceDueSoon = false;
        final SharedThreadAgent thread = thread(agent("owner", 1, 0, 0, 0, 0), agent("journal", 0, 0, 0, 0, 0));
        for (int i = 0; i < 3; i++)
        {
            assertEquals(1, thread.doWork());
            nowNs += TimeUnit.MILLISECONDS.toNanos(1);
        }

        assertEquals(0, thread.doWork());
        assertEquals(0, Collections.frequency(steps, "maintain"), "the thread polls once more before it sleeps");
        assertEquals(0, thread.doWork());
        assertEquals(1, Collections.frequency(steps, "maintain"));
    }

    @Test
    void shouldNotDelayFsyncWhileStandbyCatchesUp() throws Exception
    {
        isCatchingUp = true;

        thread(agent("owner", 1000, 1000), agent("journal", 1)).doWork();

        assertEquals(List.of("receive", "owner", "send", "journal", "acknowledge"), steps);
    }

    @Test
    void shouldNotUseFallbackThreadWhileFsyncsAreShort() throws Exception
    {
        final SharedThreadAgent thread = thread(agent("owner", 0, 0, 0), agent("journal", 1, 1, 1));
        inJournal = () -> assertEquals(0, thread.fallback().doWork());

        for (int i = 0; i < 3; i++)
        {
            thread.doWork();
        }

        assertEquals(0, thread.fallback().doWork() + thread.fallback().doWork(), "nor while the node's thread sleeps");
        assertEquals(3, Collections.frequency(steps, "owner"));
    }

    @Test
    void shouldRunOwnerOnFallbackThreadDuringLongFsync() throws Exception
    {
        final SharedThreadAgent thread = thread(agent("owner", 0, 0, 0), agent("journal", 1));
        inJournal = () -> assertEquals(
            List.of(0, 1, 1), List.of(thread.fallback().doWork(), thread.fallback().doWork(), thread.fallback().doWork()));

        thread.doWork();

        assertEquals(List.of("receive", "owner", "send", "journal", "receive", "owner", "send", "receive", "owner", "send",
            "acknowledge"), steps);
        assertEquals(0, thread.fallback().doWork());
    }

    @Test
    void shouldNeverRunTheOwnerOnTwoThreads() throws Exception
    {
        final Thread node = Thread.currentThread();
        final CountDownLatch taken = new CountDownLatch(1);
        final OwnerFallbackAgent standIn = new OwnerFallbackAgent(() ->
        {
            taken.countDown();
            while (Thread.State.TIMED_WAITING != node.getState())
            {
                Thread.onSpinWait();
            }

            steps.add("the stand-in is done");

            return 0;
        }, 1);
        final FutureTask<Integer> looks = new FutureTask<>(() -> standIn.doWork() + standIn.doWork());
        inJournal = () ->
        {
            new Thread(looks).start();
            taken.await();
        };

        standIn.offerDuring(agent("journal", 1));
        steps.add("the node continues");

        assertEquals(1, looks.get());
        assertEquals(List.of("journal", "the stand-in is done", "the node continues"), steps);
    }

    @Test
    void shouldReplicateLongAndShortFramesAndCatchUpRestartedNode()
    {
        try (Cluster cluster = Cluster.withoutDriver(directory)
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

    private SharedThreadAgent thread(final Agent owner, final Agent journal)
    {
        return new SharedThreadAgent(
            owner, () -> isCatchingUp ? 0 : workDone, journal, new Wire(), new YieldAfterWork(() -> nowNs, () -> {}), 1);
    }

    private Agent agent(final String name, final Integer... works)
    {
        final Iterator<Integer> left = List.of(works).iterator();

        return new Agent()
        {
            @Override
            public int doWork() throws Exception
            {
                steps.add(name);
                if ("journal".equals(name))
                {
                    inJournal.run();
                }

                final int work = left.next();
                workDone += work;

                return work;
            }

            @Override
            public String roleName()
            {
                return name;
            }
        };
    }

    private final class Wire implements SharedThreadAgent.Network
    {
        @Override
        public boolean maintain()
        {
            steps.add("maintain");
            return false;
        }

        @Override
        public boolean isMaintenanceDueSoon()
        {
            return isMaintenanceDueSoon;
        }

        @Override
        public boolean receive()
        {
            steps.add("receive");

            return false;
        }

        @Override
        public boolean sendForJournal()
        {
            steps.add("acknowledge");

            return false;
        }

        @Override
        public boolean sendForOwner()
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
