package io.belay.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.RecoveryPoint;
import io.belay.node.MarketBackup.State;
import io.belay.node.status.ColdTierFile;
import io.belay.node.status.ColdTierFileCache;
import io.belay.replication.log.OwnerState;
import io.belay.transport.Await;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How one node's status file is evaluated. */
class NodeBackupsTest
{
    private static final long NOW = 1_800_000_000_000L;
    private static final long INTERVAL = 60_000;
    private static final long DAY = TimeUnit.DAYS.toMillis(1);
    private static final NodeStatus.Market OWNED = row(1, OwnerState.LIVE.code());
    private static final RecoveryPoint CURRENT = ok(0, "");

    @TempDir
    Path directory;

    private static NodeStatus.Market row(final long role, final long state)
    {
        return new NodeStatus.Market("M", 1, Map.of(MarketField.ROLE, role, MarketField.STATE, state), Map.of());
    }

    private static RecoveryPoint ok(final long pendingSinceMs, final String reason)
    {
        return new RecoveryPoint(RecoveryPoint.State.OK, 7, NOW - 30 * DAY, pendingSinceMs, reason);
    }

    private NodeBackups backups(final boolean isConfigured, final NodeStatus.Market row)
    {
        return NodeBackups.of(ColdTierFile.read(directory), isConfigured, true, List.of(row), NOW);
    }

    private MarketBackup backup()
    {
        return backups(true, OWNED).markets().get("M");
    }

    private MarketBackup after(final long writtenMs, final boolean isRunning, final RecoveryPoint point) throws IOException
    {
        new ColdTierStatus(writtenMs, INTERVAL, isRunning, "", Map.of("M", point)).write(directory);

        return backup();
    }

    private static void assertUnknown(final String words, final MarketBackup backup)
    {
        assertEquals(State.UNKNOWN, backup.state());
        assertTrue(backup.reason().contains(words), backup::reason);
        assertFalse(backup.hasRecoveryPoint() || backup.isPendingKnown(), backup::toString);
    }

    @Test
    void shouldBeUnknownWithoutAUsableFile() throws IOException
    {
        assertUnknown("has not reported", backup());

        final Path file = Files.createDirectory(directory.resolve(ColdTierStatus.FILE));
        assertUnknown("cannot read " + file, backup());

        Files.delete(file);
        Files.write(file, new byte[4096]);
        assertUnknown("is corrupt", backup());

        Files.write(file, new byte[(16 << 20) + 1]);
        assertUnknown("longer than 16 MiB", backup());
    }

    @Test
    void shouldNotRepeatTheLastSuccessOfAStoppedOrStuckProcess() throws IOException
    {
        assertUnknown("stopped at 2027-01-15T08:00:00Z", after(NOW, false, CURRENT));
        assertUnknown("last reported", after(NOW - 30_001, true, CURRENT));
        assertEquals(State.OK, after(NOW - 30_000, true, CURRENT).state());
    }

    @Test
    void shouldNotTrustTimesInTheFutureAfterTheClockWasSetBack() throws IOException
    {
        assertUnknown("in the future", after(NOW + 30_001, true, CURRENT));
        assertEquals(State.UNKNOWN, after(NOW, true, ok(NOW + DAY, "")).state());
        assertEquals(new MarketBackup(State.OK, 7, NOW - 30 * DAY, 0, ""), after(NOW + 5_000, true, ok(NOW + 5_000, "")));
    }

    @Test
    void shouldBeUnknownForAMarketThatTheFileLacks() throws IOException
    {
        new ColdTierStatus(NOW, INTERVAL, true, "", Map.of("OTHER", CURRENT)).write(directory);
        assertUnknown("has not checked", backup());

        new ColdTierStatus(NOW, INTERVAL, true, "the bucket answers 503", Map.of()).write(directory);
        assertUnknown("the bucket answers 503", backup());
    }

    @Test
    void shouldShowNoTxidThatARebuildWouldNotReach() throws IOException
    {
        for (final String state : List.of("BROKEN", "CONFLICT"))
        {
            assertEquals(new MarketBackup(State.valueOf(state), MarketBackup.NO_TXID, 0, 5, "why"),
                after(NOW, true, new RecoveryPoint(RecoveryPoint.State.valueOf(state), 7, NOW, NOW - 5, "why")));
        }
    }

    @Test
    void shouldShowTheLastKnownRecoveryPointWhileTheColdTierCannotBeChecked() throws IOException
    {
        assertUnknown("why", after(NOW, true, RecoveryPoint.unknown("why")));
        assertEquals(new MarketBackup(State.UNKNOWN, 7, NOW, 5, "why"),
            after(NOW, true, new RecoveryPoint(RecoveryPoint.State.UNKNOWN, 7, NOW, NOW - 5, "why")));
    }

    @Test
    void shouldNotBlameTheUploadRateWhileTheNodeIsDead() throws IOException
    {
        assertTrue(after(NOW, true, ok(NOW - DAY, "")).reason().contains("belay.files.rate"));

        final MarketBackup backup =
            NodeBackups.of(ColdTierFile.read(directory), true, false, List.of(OWNED), NOW).markets().get("M");
        assertEquals(State.OLD, backup.state());
        assertTrue(backup.reason().startsWith("the node is not running"), backup::reason);
    }

    @Test
    void shouldBeOldOnlyWhenEntriesHaveWaited() throws IOException
    {
        assertEquals(new MarketBackup(State.OK, 7, NOW - 30 * DAY, 0, ""), after(NOW, true, CURRENT), "idle for a month");
        assertEquals(State.OK, after(NOW, true, ok(NOW - 190_000, "")).state());

        final MarketBackup old = after(NOW, true, ok(NOW - 190_001, ""));
        assertEquals(new MarketBackup(State.OLD, 7, NOW - 30 * DAY, 190_001, old.reason()), old);
        assertTrue(old.reason().contains("within 190 s"), old::reason);
    }

    @Test
    void shouldShowAFailingUploadAtOnce() throws IOException
    {
        assertEquals(new MarketBackup(State.FAILING, 7, NOW - 30 * DAY, 1, "403"), after(NOW, true, ok(NOW - 1, "403")));
        assertEquals(new MarketBackup(State.OLD, 7, NOW - 30 * DAY, DAY, "403"), after(NOW, true, ok(NOW - DAY, "403")));
    }

    @Test
    void shouldNotReportBackupAsCurrentAtNodeThatSeesNoCommits() throws IOException
    {
        after(NOW, true, CURRENT);

        assertEquals(State.OK, backups(true, row(2, 2)).markets().get("M").state(), "FOLLOWING");
        for (final long state : new long[]{0, 4, 5, 6, 7})
        {
            final MarketBackup backup = backups(true, row(2, state)).markets().get("M");
            assertEquals(List.of(State.UNKNOWN, 7L), List.of(backup.state(), backup.txid()), row(2, state).state());
        }

        assertEquals(Map.of(), backups(true, row(3, 0)).markets(), "other nodes' market");
        assertEquals(State.UNKNOWN,
            NodeBackups.of(ColdTierFile.read(directory), true, false, List.of(OWNED), NOW).markets().get("M").state());
    }

    @Test
    void shouldFollowTheFileAtANodeWithoutTheSettingUntilItIsDeleted() throws IOException
    {
        after(NOW, true, CURRENT);
        assertEquals(State.OK, backups(false, OWNED).markets().get("M").state());

        after(NOW - DAY, true, CURRENT);
        assertUnknown("no longer used, delete cold-tier.status", backups(false, OWNED).markets().get("M"));

        Files.delete(directory.resolve(ColdTierStatus.FILE));
        assertSame(NodeBackups.NONE, backups(false, OWNED));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldSupplyReportsWhileTheDiskIsStalledAndReadAtMostOnceASecond()
    {
        final Semaphore disk = new Semaphore(1);
        final AtomicInteger reads = new AtomicInteger();
        final CachedNanoClock clock = new CachedNanoClock();
        try (ColdTierFileCache cache = new ColdTierFileCache(() ->
        {
            disk.acquireUninterruptibly();

            return new ColdTierFile(ColdTierFile.Kind.READ, "read " + reads.incrementAndGet());
        }, clock))
        {
            assertEquals("read 1", cache.get().text());
            assertEquals("read 1", cache.get().text());

            disk.release(100);
            Await.until("the read completes", () -> "read 2".equals(cache.get().text()));
            assertEquals("read 2", cache.get().text());

            clock.advance(TimeUnit.SECONDS.toNanos(1));
            Await.until("the cache is refreshed", () -> "read 3".equals(cache.get().text()));
        }
    }
}
