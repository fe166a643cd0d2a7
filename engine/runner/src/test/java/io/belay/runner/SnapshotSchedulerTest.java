package io.belay.runner;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The snapshots of a primary whose standby takes none. */
class SnapshotSchedulerTest
{
    private static final int INTERVAL_SECONDS = 60;

    private final TestReplica replica = TestReplica.upgraded();
    private final long session = replica.openAs("", "fix", 0);
    private final List<Long> attemptedTxids = new ArrayList<>();
    private final SnapshotScheduler scheduler = new SnapshotScheduler(
        new Replica.Context().market("M").snapshotInterval(Duration.ofSeconds(INTERVAL_SECONDS)), replica.state, replica,
        replica.applier, (summary, content, confirmation) -> store(summary));
    private boolean isRefused;
    private boolean isJournalFull;
    private long nowNs;

    private CompletableFuture<Void> store(final SnapshotScheduler.Summary summary)
    {
        attemptedTxids.add(summary.txid());

        return isRefused ? CompletableFuture.failedFuture(new IllegalStateException("no space")) :
            CompletableFuture.completedFuture(null);
    }

    private void pass(final int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            scheduler.doWork(Role.PRIMARY, isJournalFull, nowNs);
        }
    }

    @BeforeEach
    void storeTheFirstSnapshot()
    {
        pass(2);
        assertEquals(List.of(replica.state.txid), attemptedTxids);
        attemptedTxids.clear();
    }

    @Test
    void shouldReportAndRetryASnapshotThatIsRefused()
    {
        final long txid = replica.submitAs("", session, "order");
        isJournalFull = true;
        isRefused = true;
        pass(30);
        assertEquals(List.of(txid), attemptedTxids);
        assertTrue(scheduler.problem().contains("no space"), scheduler::problem);

        isRefused = false;
        pass(5);
        assertEquals(List.of(txid, txid), attemptedTxids);
        assertEquals("", scheduler.problem());
    }

    @Test
    void shouldTakeASnapshotOnceItIsOverdueByAnInterval()
    {
        final long txid = replica.submitAs("", session, "order");
        pass(2 * INTERVAL_SECONDS - 2);
        assertEquals(List.of(), attemptedTxids);

        pass(2);
        assertEquals(List.of(txid), attemptedTxids);
    }

    @Test
    void shouldTakeOneSnapshotAtOnceWhenTheJournalIsFull()
    {
        final long txid = replica.submitAs("", session, "order");
        isJournalFull = true;
        pass(1);
        assertEquals(List.of(txid), attemptedTxids);

        pass(3 * INTERVAL_SECONDS);
        assertEquals(List.of(txid), attemptedTxids);
    }
}
