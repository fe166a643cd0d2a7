package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.files.peer.MemoryFile;
import io.belay.files.peer.ServedContent;
import io.belay.files.peer.TestBytes;
import org.junit.jupiter.api.Test;

/** Files that are announced while the downloader is running. */
class FileDownloaderTest
{
    private static final byte[] BYTES = TestBytes.bytes(30_000);

    private final FakeFileStore fileStore = new FakeFileStore();
    private final PullRig rig = new PullRig(fileStore).following();
    private final FileDownloader downloader = rig.downloader;

    private void assertHere()
    {
        assertArrayEquals(BYTES, fileStore.files.get("a").committed);
        assertTrue(downloader.isComplete());
        assertEquals(List.of(), rig.errorLog);
    }

    private MemoryFile addCandidate(final Announcement file, final byte[] bytes)
    {
        final MemoryFile here = new MemoryFile(file.requestedContent());
        here.part.writeBytes(bytes);
        fileStore.candidates.put(file.name(), here);

        return here;
    }

    @Test
    void shouldRejectInvalidAnnouncementAndPathTraversal()
    {
        downloader.onAnnouncement(null);
        rig.announce("../a", BYTES, rig.alpha);
        downloader.onAnnouncement(Announcement.removal("never announced", ""));
        rig.settle();

        assertEquals("[REFUSED=3]", rig.counts());
        assertEquals(Map.of(), fileStore.files);
    }

    @Test
    void shouldGiveUpAfterThreeAttemptsAtEachPeer()
    {
        rig.announce("a", BYTES);

        assertEquals(500 + 1_000, rig.settle());
        assertEquals(List.of(3, 3, 3), rig.requestCounts());
        assertEquals("[ENQUEUED=1, FAILED=1]", rig.counts());
        assertEquals(List.of("'a' could not be downloaded: peer alpha does not have the file"), rig.errorLog);
        assertEquals(0, fileStore.files.get("a").length());
    }

    @Test
    void shouldObeyItsSettings()
    {
        final PullRig small = new PullRig(fileStore, new DownloadConfig(1, 1, 4, 2_000_000_000L, 3_000_000_000L), null)
            .following();
        small.announce("a", BYTES);
        assertEquals(2_000 + 4_000 + 8_000, small.settle());
        assertEquals(List.of(4, 4, 4), small.requestCounts());

        small.downloader.onAnnouncement(Announcement.removal("a", ""));
        small.alpha.responsesLeft = 0;
        small.announce("b", BYTES, small.alpha, small.beta);
        small.announce("c", BYTES, small.alpha, small.beta);
        assertEquals(1, small.downloader.count(DownloadCounter.DROPPED));
        assertEquals(2 * 3_000, small.settle(), "one worker waits for the silent origin twice");
        assertTrue(small.downloader.isComplete());
        assertEquals(DownloadConfig.BACKOFF_NS_MAX, DownloadConfig.DEFAULT.backoffNsAfter(100));
    }

    @Test
    void shouldCountAFileAsFailedWhenNoPeerListens()
    {
        Stream.of(rig.alpha, rig.beta, rig.gamma).forEach((peer) -> peer.setConnected(false));
        rig.announce("a", BYTES, rig.alpha);
        rig.settle();

        assertEquals("[ENQUEUED=1, FAILED=1, PEER_LOOKUP_FAILURE=3]", rig.counts());
        assertEquals(List.of("'a' could not be downloaded: no peer is reachable (check belay.node.NAME.files)"), rig.errorLog);
        assertFalse(downloader.isComplete());
    }

    @Test
    void shouldReportDiskErrorEvenIfLastPeerLacksFile()
    {
        fileStore.target(rig.announce("a", BYTES, rig.alpha)).isBroken = true;
        rig.settle();
        fileStore.isReadOnly = true;
        downloader.onAnnouncement(Announcement.removal("a", ""));

        assertEquals(List.of("'a' could not be downloaded: the disk refuses", "'a' could not be removed: Read-only file system"),
            rig.errorLog);
    }

    @Test
    void shouldNotTryOtherPeersInAttemptWithDigestMismatch()
    {
        rig.announce("a", BYTES, rig.beta);
        rig.alpha.files.put("a", TestBytes.corrupted(BYTES));

        assertEquals(500, rig.settle());
        assertEquals(List.of(1, 1, 0), rig.requestCounts()); // The second attempt tries the corrupt origin last.
        assertEquals("[ENQUEUED=1, PULLED=1, CHECKSUM_MISMATCH=1]", rig.counts());
        assertEquals(1, fileStore.files.get("a").dropCount);
        assertHere();
    }

    @Test
    void shouldExposeNothingWhenOnlyCopyIsCorrupt()
    {
        rig.announce("a", BYTES);
        rig.alpha.files.put("a", TestBytes.corrupted(BYTES));
        rig.settle();

        assertEquals("[ENQUEUED=1, FAILED=1, CHECKSUM_MISMATCH=3]", rig.counts());
        assertNull(fileStore.files.get("a").committed);
    }

    @Test
    void shouldBeginFromZeroAtTheSamePeerAfterABadOffset()
    {
        fileStore.target(rig.announce("a", BYTES, rig.beta)).part.write(BYTES, 0, 100);
        rig.alpha.source = (wanted) -> ServedContent.of(1 == rig.alpha.opened.size() ? new byte[99] : BYTES);

        assertEquals(0, rig.settle());
        assertEquals(List.of(2, 0, 0), rig.requestCounts());
        assertEquals("[ENQUEUED=1, PULLED=1, BAD_OFFSET_SERVER=1]", rig.counts());
        assertHere();
    }

    @Test
    void shouldAskTheNextPeerAtOnceWhenOneLacksAFileOrCannotReadIt()
    {
        rig.beta.loseDisk();
        rig.announce("a", BYTES, rig.gamma);

        assertEquals(0, rig.settle());
        assertEquals(List.of(1, 1, 1), rig.requestCounts());
        assertHere();
    }

    @Test
    void shouldResumeAtNextPeerAfterTimeout()
    {
        rig.alpha.responsesLeft = 2;
        rig.announce("a", BYTES, rig.alpha, rig.beta);

        assertEquals(20_000, rig.settle());
        assertTrue(rig.alpha.sentBytes > 0);
        assertEquals(BYTES.length - rig.alpha.sentBytes, rig.beta.sentBytes);
        assertHere();
    }

    @Test
    void shouldResolvePeersOnEachAttemptAndResumePartialFile()
    {
        rig.peers.retainAll(List.of(rig.alpha.peer));
        rig.alpha.responsesLeft = 1;
        rig.announce("a", BYTES, rig.alpha, rig.beta);
        rig.until(() -> rig.alpha.sentBytes > 0 && 0 == rig.step());
        rig.alpha.setConnected(false);
        rig.peers.add(rig.beta.peer);

        rig.settle();
        assertEquals(BYTES.length - rig.alpha.sentBytes, rig.beta.sentBytes);
        assertHere();
    }

    @Test
    void shouldAskTheOriginFirst()
    {
        Stream.of(rig.alpha, rig.beta, rig.gamma).forEach((peer) -> peer.files.put("a", BYTES));
        downloader.onAnnouncement(PullRig.file("a", BYTES, "gamma"));

        assertEquals(0, rig.settle());
        assertEquals(List.of(0, 0, 1), rig.requestCounts());
        assertEquals("[ENQUEUED=1, PULLED=1]", rig.counts());
        assertHere();
    }

    @Test
    void shouldNotDownloadLocallyAddedOrPresentFile()
    {
        final Announcement own = PullRig.file("own", BYTES, "self");
        addCandidate(own, BYTES);
        downloader.onAnnouncement(own);
        addCandidate(rig.announce("a", BYTES), BYTES);
        rig.settle();
        downloader.onAnnouncement(own);

        assertEquals("[ENQUEUED=2, SKIPPED_SELF=1, SKIPPED_LOCAL=2]", rig.counts());
        assertEquals(List.of(0, 0, 0), rig.requestCounts());
        assertHere();
    }

    @Test
    void shouldDownloadFileThatIsPresentButUnreadable()
    {
        addCandidate(rig.announce("a", BYTES, rig.alpha), BYTES).isBroken = true;
        rig.settle();

        assertHere();
    }

    @Test
    void shouldDownloadOnceForRepeatedAnnouncements()
    {
        IntStream.range(0, 50).forEach((i) -> rig.announce("a", BYTES, rig.alpha));
        rig.settle();

        assertEquals("[ENQUEUED=1, SKIPPED_DUP=49, PULLED=1]", rig.counts());
        assertEquals(List.of(1, 0, 0), rig.requestCounts());
    }

    @Test
    void shouldDownloadLatestVersionOfFileUpdatedWhileQueuedOrActive()
    {
        rig.announce("a", TestBytes.bytes(500_000), rig.alpha);
        rig.until(() -> rig.alpha.sentBytes > 0);
        rig.announce("a", TestBytes.corrupted(BYTES), rig.alpha);
        rig.announce("a", BYTES, rig.alpha);
        rig.settle();

        assertEquals("[ENQUEUED=2, SKIPPED_DUP=1, PULLED=1]", rig.counts());
        assertHere();
    }

    @Test
    void shouldDownloadFourFilesConcurrentlyAndSkipRemovedOnes()
    {
        final List<String> names = List.of("a", "b", "c", "d", "e", "f");
        names.forEach((name) -> rig.announce(name, BYTES, rig.alpha));
        rig.until(() -> rig.alpha.sentBytes > 0);
        assertEquals(names.subList(0, 4), rig.alpha.opened);

        downloader.onAnnouncement(Announcement.removal("b", ""));
        downloader.onAnnouncement(Announcement.removal("f", ""));
        rig.settle();
        assertEquals(Set.of("a", "c", "d", "e"), fileStore.files.keySet());
        assertHere();
    }

    @Test
    void shouldStopTryingPeersAndKeepPartialFileOnClose()
    {
        rig.alpha.responsesLeft = 1;
        rig.announce("a", BYTES, rig.alpha, rig.beta);
        rig.until(() -> rig.alpha.sentBytes > 0 && 0 == rig.step());
        downloader.close();
        downloader.close();
        rig.untilNextScan();

        assertEquals(List.of(1, 0, 0), rig.requestCounts());
        assertEquals(rig.alpha.sentBytes, fileStore.files.get("a").length());
    }
}
