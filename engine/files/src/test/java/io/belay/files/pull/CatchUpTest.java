package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.files.peer.ServedContent;
import io.belay.files.peer.TestBytes;
import io.belay.journal.Sha256;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The downloader's catch-up scans, and the progress that it reports. */
class CatchUpTest
{
    private static final int QUEUE_LENGTH = DownloadConfig.DEFAULT.queueLength();
    private static final byte[] BYTES = TestBytes.bytes(10);

    private final FakeFileStore fileStore = new FakeFileStore();
    private final PullRig rig = new PullRig(fileStore);
    private final FileDownloader downloader = rig.downloader;

    private void announce(final int from, final int to)
    {
        IntStream.range(from, to).forEach((i) -> rig.announce("f" + i, BYTES, rig.alpha));
    }

    private List<Long> walked()
    {
        return Stream.of(DownloadCounter.CATCHUP_ENTRIES_WALKED, DownloadCounter.CATCHUP_ENQUEUED,
            DownloadCounter.CATCHUP_SKIPPED_LOCAL)
            .map(downloader::count).toList();
    }

    @Test
    void shouldNeitherDownloadNorReportCaughtUpBeforeFirstScan()
    {
        announce(0, 10);

        assertEquals(0, rig.step());
        assertFalse(downloader.isCaughtUp() || downloader.isIdle() || downloader.isComplete());
    }

    @Test
    void shouldStayIncompleteUntilFailedFileIsRetriedSuccessfully()
    {
        announce(0, 10);
        rig.announce("late", BYTES);
        rig.following();
        assertTrue(downloader.isCaughtUp());
        assertFalse(downloader.isComplete());
        assertEquals("[ENQUEUED=11, PULLED=10, FAILED=1]", rig.counts());

        rig.untilNextScan();
        rig.settle();
        assertEquals(2, downloader.count(DownloadCounter.FAILED));
        assertFalse(downloader.isComplete());

        rig.beta.files.put("late", BYTES);
        rig.until(downloader::isComplete);
        assertArrayEquals(BYTES, fileStore.files.get("late").committed);
    }

    @Test
    void shouldRescanAfterFailureWithExponentialBackoff()
    {
        rig.announce("lost", BYTES);
        rig.following();
        final List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 8; i++)
        {
            waits.add(rig.untilNextScan() / 1_000);
            rig.settle();
        }

        assertEquals(List.of(5L, 10L, 20L, 40L, 80L, 160L, 298L, 298L), waits); // The attempts count towards the five minutes.
    }

    @Test
    void shouldStayCaughtUpButNotCompleteWhenALaterFileFailsUntilThatIsRemoved()
    {
        rig.following().announce("lost", BYTES);
        rig.step();
        assertTrue(downloader.isCaughtUp());
        assertFalse(downloader.isComplete());

        rig.settle();
        assertTrue(downloader.isCaughtUp());
        assertFalse(downloader.isComplete());

        downloader.onAnnouncement(Announcement.removal("lost", ""));
        assertTrue(downloader.isComplete());
    }

    @Test
    void shouldDropAnnouncementOnFullQueueAndDownloadItAfterScan()
    {
        rig.following();
        announce(0, QUEUE_LENGTH + 50);
        announce(QUEUE_LENGTH, QUEUE_LENGTH + 1);
        assertEquals("[ENQUEUED=1024, DROPPED=51]", rig.counts());

        assertEquals(0, rig.until(downloader::isComplete));
        assertEquals(QUEUE_LENGTH + 50, downloader.count(DownloadCounter.PULLED));
    }

    @Test
    void shouldBeCaughtUpBeforeItIsComplete()
    {
        announce(0, 10);
        downloader.startScan();
        rig.untilNextScan();
        assertTrue(downloader.isCaughtUp());
        assertFalse(downloader.isComplete());
        assertEquals(List.of(10L, 10L, 0L), walked());

        rig.until(() -> 0 == downloader.queueLength());
        assertFalse(downloader.isComplete());

        rig.until(downloader::isComplete);
        assertEquals("[ENQUEUED=10, PULLED=10]", rig.counts());
    }

    @Test
    void shouldReserveQueueSpaceForNewAnnouncementsDuringScan()
    {
        announce(0, 2_000);
        rig.alpha.responsesLeft = 0;
        downloader.startScan();
        rig.until(() -> 0 == rig.step());
        assertEquals(819, downloader.queueLength());
        assertFalse(downloader.isCaughtUp());

        announce(2_000, 2_200);
        assertEquals(0, downloader.count(DownloadCounter.DROPPED));
    }

    @Test
    void shouldNotDownloadQueuedOrActiveFileAgainOnScan()
    {
        rig.following();
        announce(0, 6);
        rig.step();
        rig.following();

        assertEquals("[ENQUEUED=6, SKIPPED_DUP=6, PULLED=6]", rig.counts());
        assertEquals(List.of(6, 0, 0), rig.requestCounts());
    }

    @Test
    void shouldDownloadOnlyLocallyDeletedFilesAfterFiveMinutes()
    {
        announce(0, 10);
        rig.following();
        fileStore.remove(Announcement.removal("f3", ""));

        assertEquals(300_000, rig.untilNextScan());
        rig.settle();
        assertEquals(List.of(20L, 11L, 9L), walked());
        assertEquals(11, downloader.count(DownloadCounter.PULLED));
    }

    @Test
    @Tag("slow")
    void shouldMissNoneOfAHundredThousandFiles()
    {
        final int count = 100_000;
        rig.alpha.source = (wanted) -> ServedContent.of(BYTES);
        rig.following();
        final Sha256 sha256 = TestBytes.digest(BYTES);
        for (int i = 0; i < count; i++)
        {
            downloader.onAnnouncement(new Announcement(Integer.toString(i), BYTES.length, sha256, "alpha", false, 0));
            if (0 == i % 100)
            {
                rig.step();
            }

            assertTrue(downloader.queueLength() <= QUEUE_LENGTH);
        }

        rig.until(() -> downloader.isComplete() || downloader.queueLength() > QUEUE_LENGTH);
        assertTrue(downloader.count(DownloadCounter.DROPPED) > count / 2);
        assertEquals(count, downloader.count(DownloadCounter.PULLED));
        assertEquals(count, fileStore.files.values().stream().filter((file) -> null != file.committed).count());
    }
}
