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
import io.belay.files.peer.Noise;
import io.belay.files.peer.Served;
import org.junit.jupiter.api.Test;

/** Files that are announced while a puller runs. */
class PullerTest
{
    private static final byte[] BYTES = Noise.bytes(30_000);

    private final FakeShelf shelf = new FakeShelf();
    private final PullRig rig = new PullRig(shelf).following();
    private final Puller puller = rig.puller;

    private void assertHere()
    {
        assertArrayEquals(BYTES, shelf.files.get("a").shown);
        assertTrue(puller.isComplete());
        assertEquals(List.of(), rig.troubles);
    }

    private MemoryFile lyingHere(final Announcement file, final byte[] bytes)
    {
        final MemoryFile here = new MemoryFile(file.wanted());
        here.part.writeBytes(bytes);
        shelf.candidates.put(file.name(), here);

        return here;
    }

    @Test
    void shouldRefuseWhatIsNoAnnouncementOrLeavesTheFolder()
    {
        puller.onAnnouncement(null);
        rig.announce("../a", BYTES, rig.alpha);
        puller.onAnnouncement(Announcement.removal("never announced", ""));
        rig.settle();

        assertEquals("[REFUSED=3]", rig.counts());
        assertEquals(Map.of(), shelf.files);
    }

    @Test
    void shouldGiveUpAfterThreeAttemptsAtEachPeer()
    {
        rig.announce("a", BYTES);

        assertEquals(500 + 1_000, rig.settle());
        assertEquals(List.of(3, 3, 3), rig.asked());
        assertEquals("[ENQUEUED=1, FAILED=1]", rig.counts());
        assertEquals(List.of("'a' could not be downloaded: peer alpha does not have the file"), rig.troubles);
        assertEquals(0, shelf.files.get("a").length());
    }

    @Test
    void shouldObeyItsSettings()
    {
        final PullRig small = new PullRig(shelf, new PullConfig(1, 1, 4, 2_000_000_000L, 3_000_000_000L), null).following();
        small.announce("a", BYTES);
        assertEquals(2_000 + 4_000 + 8_000, small.settle());
        assertEquals(List.of(4, 4, 4), small.asked());

        small.puller.onAnnouncement(Announcement.removal("a", ""));
        small.alpha.answersLeft = 0;
        small.announce("b", BYTES, small.alpha, small.beta);
        small.announce("c", BYTES, small.alpha, small.beta);
        assertEquals(1, small.puller.count(PullCount.DROPPED));
        assertEquals(2 * 3_000, small.settle(), "one worker waits for the silent origin twice");
        assertTrue(small.puller.isComplete());
        assertEquals(PullConfig.BACKOFF_NS_MAX, PullConfig.DEFAULT.backoffNsAfter(100));
    }

    @Test
    void shouldCountAFileAsFailedWhenNoPeerListens()
    {
        Stream.of(rig.alpha, rig.beta, rig.gamma).forEach((peer) -> peer.listens(false));
        rig.announce("a", BYTES, rig.alpha);
        rig.settle();

        assertEquals("[ENQUEUED=1, FAILED=1, PEER_LOOKUP_FAILURE=3]", rig.counts());
        assertEquals(List.of("'a' could not be downloaded: no peer is reachable (check belay.node.NAME.files)"), rig.troubles);
        assertFalse(puller.isComplete());
    }

    @Test
    void shouldTellOfADiskThatRefusesThoughTheLastPeerLacksTheFile()
    {
        shelf.target(rig.announce("a", BYTES, rig.alpha)).isBroken = true;
        rig.settle();
        shelf.isReadOnly = true;
        puller.onAnnouncement(Announcement.removal("a", ""));

        assertEquals(List.of("'a' could not be downloaded: the disk refuses", "'a' could not be removed: Read-only file system"),
            rig.troubles);
    }

    @Test
    void shouldAskNoOtherPeerInTheAttemptThatBroughtAnotherDigest()
    {
        rig.announce("a", BYTES, rig.beta);
        rig.alpha.files.put("a", Noise.spoilt(BYTES));

        assertEquals(500, rig.settle());
        assertEquals(List.of(1, 1, 0), rig.asked()); // The damaged origin is the last one in the second attempt.
        assertEquals("[ENQUEUED=1, PULLED=1, CHECKSUM_MISMATCH=1]", rig.counts());
        assertEquals(1, shelf.files.get("a").dropCount);
        assertHere();
    }

    @Test
    void shouldShowNothingWhenTheOnlyCopyIsDamaged()
    {
        rig.announce("a", BYTES);
        rig.alpha.files.put("a", Noise.spoilt(BYTES));
        rig.settle();

        assertEquals("[ENQUEUED=1, FAILED=1, CHECKSUM_MISMATCH=3]", rig.counts());
        assertNull(shelf.files.get("a").shown);
    }

    @Test
    void shouldBeginFromZeroAtTheSamePeerAfterABadOffset()
    {
        shelf.target(rig.announce("a", BYTES, rig.beta)).part.write(BYTES, 0, 100);
        rig.alpha.source = (wanted) -> Served.of(1 == rig.alpha.opened.size() ? new byte[99] : BYTES);

        assertEquals(0, rig.settle());
        assertEquals(List.of(2, 0, 0), rig.asked());
        assertEquals("[ENQUEUED=1, PULLED=1, BAD_OFFSET_SERVER=1]", rig.counts());
        assertHere();
    }

    @Test
    void shouldAskTheNextPeerAtOnceWhenOneLacksAFileOrCannotReadIt()
    {
        rig.beta.loseDisk();
        rig.announce("a", BYTES, rig.gamma);

        assertEquals(0, rig.settle());
        assertEquals(List.of(1, 1, 1), rig.asked());
        assertHere();
    }

    @Test
    void shouldGoOnAtTheNextPeerWhereOneFellSilent()
    {
        rig.alpha.answersLeft = 2;
        rig.announce("a", BYTES, rig.alpha, rig.beta);

        assertEquals(20_000, rig.settle());
        assertTrue(rig.alpha.sentBytes > 0);
        assertEquals(BYTES.length - rig.alpha.sentBytes, rig.beta.sentBytes);
        assertHere();
    }

    @Test
    void shouldLookPeersUpForEachAttemptAndGoOnWithThePart()
    {
        rig.peers.retainAll(List.of(rig.alpha.peer));
        rig.alpha.answersLeft = 1;
        rig.announce("a", BYTES, rig.alpha, rig.beta);
        rig.until(() -> rig.alpha.sentBytes > 0 && 0 == rig.step());
        rig.alpha.listens(false);
        rig.peers.add(rig.beta.peer);

        rig.settle();
        assertEquals(BYTES.length - rig.alpha.sentBytes, rig.beta.sentBytes);
        assertHere();
    }

    @Test
    void shouldAskTheOriginFirst()
    {
        Stream.of(rig.alpha, rig.beta, rig.gamma).forEach((peer) -> peer.files.put("a", BYTES));
        puller.onAnnouncement(PullRig.file("a", BYTES, "gamma"));

        assertEquals(0, rig.settle());
        assertEquals(List.of(0, 0, 1), rig.asked());
        assertEquals("[ENQUEUED=1, PULLED=1]", rig.counts());
        assertHere();
    }

    @Test
    void shouldAskNobodyForWhatWasAddedHereOrIsHere()
    {
        final Announcement own = PullRig.file("own", BYTES, "self");
        lyingHere(own, BYTES);
        puller.onAnnouncement(own);
        lyingHere(rig.announce("a", BYTES), BYTES);
        rig.settle();
        puller.onAnnouncement(own);

        assertEquals("[ENQUEUED=2, SKIPPED_SELF=1, SKIPPED_LOCAL=2]", rig.counts());
        assertEquals(List.of(0, 0, 0), rig.asked());
        assertHere();
    }

    @Test
    void shouldPullWhatIsHereButCannotBeRead()
    {
        lyingHere(rig.announce("a", BYTES, rig.alpha), BYTES).isBroken = true;
        rig.settle();

        assertHere();
    }

    @Test
    void shouldPullOnceWhatIsAnnouncedFiftyTimes()
    {
        IntStream.range(0, 50).forEach((i) -> rig.announce("a", BYTES, rig.alpha));
        rig.settle();

        assertEquals("[ENQUEUED=1, SKIPPED_DUP=49, PULLED=1]", rig.counts());
        assertEquals(List.of(1, 0, 0), rig.asked());
    }

    @Test
    void shouldEndWithTheLastVersionOfAFileThatWasQueuedOrUnderWay()
    {
        rig.announce("a", Noise.bytes(500_000), rig.alpha);
        rig.until(() -> rig.alpha.sentBytes > 0);
        rig.announce("a", Noise.spoilt(BYTES), rig.alpha);
        rig.announce("a", BYTES, rig.alpha);
        rig.settle();

        assertEquals("[ENQUEUED=2, SKIPPED_DUP=1, PULLED=1]", rig.counts());
        assertHere();
    }

    @Test
    void shouldPullFourAtOnceAndNoneThatIsRemovedMeanwhile()
    {
        final List<String> names = List.of("a", "b", "c", "d", "e", "f");
        names.forEach((name) -> rig.announce(name, BYTES, rig.alpha));
        rig.until(() -> rig.alpha.sentBytes > 0);
        assertEquals(names.subList(0, 4), rig.alpha.opened);

        puller.onAnnouncement(Announcement.removal("b", ""));
        puller.onAnnouncement(Announcement.removal("f", ""));
        rig.settle();
        assertEquals(Set.of("a", "c", "d", "e"), shelf.files.keySet());
        assertHere();
    }

    @Test
    void shouldAskNoFurtherPeerAndKeepThePartOnceItIsClosed()
    {
        rig.alpha.answersLeft = 1;
        rig.announce("a", BYTES, rig.alpha, rig.beta);
        rig.until(() -> rig.alpha.sentBytes > 0 && 0 == rig.step());
        puller.close();
        puller.close();
        rig.untilNextWalk();

        assertEquals(List.of(1, 0, 0), rig.asked());
        assertEquals(rig.alpha.sentBytes, shelf.files.get("a").length());
    }
}
