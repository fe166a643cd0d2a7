package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.files.peer.Noise;
import io.belay.files.peer.Served;
import io.belay.journal.Sha256;
import org.junit.jupiter.api.Test;

/** A puller's walks, and what it says of how far it has come. */
class CatchUpTest
{
    private static final int QUEUE_LENGTH = PullConfig.DEFAULT.queueLength();
    private static final byte[] BYTES = Noise.bytes(10);

    private final FakeShelf shelf = new FakeShelf();
    private final PullRig rig = new PullRig(shelf);
    private final Puller puller = rig.puller;

    private void announce(final int from, final int to)
    {
        IntStream.range(from, to).forEach((i) -> rig.announce("f" + i, BYTES, rig.alpha));
    }

    private List<Long> walked()
    {
        return Stream.of(PullCount.CATCHUP_ENTRIES_WALKED, PullCount.CATCHUP_ENQUEUED, PullCount.CATCHUP_SKIPPED_LOCAL)
            .map(puller::count).toList();
    }

    @Test
    void shouldPullAndClaimNothingBeforeItsFirstWalk()
    {
        announce(0, 10);

        assertEquals(0, rig.step());
        assertFalse(puller.isCaughtUp() || puller.isSettled() || puller.isComplete());
    }

    @Test
    void shouldNotBeCompleteWhileAFileHasFailedAndHealByItself()
    {
        announce(0, 10);
        rig.announce("late", BYTES);
        rig.following();
        assertTrue(puller.isCaughtUp());
        assertFalse(puller.isComplete());
        assertEquals("[ENQUEUED=11, PULLED=10, FAILED=1]", rig.counts());

        rig.untilNextWalk();
        rig.settle();
        assertEquals(2, puller.count(PullCount.FAILED));
        assertFalse(puller.isComplete());

        rig.beta.files.put("late", BYTES);
        rig.until(puller::isComplete);
        assertArrayEquals(BYTES, shelf.files.get("late").shown);
    }

    @Test
    void shouldWalkSoonAfterAFailureAndTwiceAsLateEachTime()
    {
        rig.announce("lost", BYTES);
        rig.following();
        final List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 8; i++)
        {
            waits.add(rig.untilNextWalk() / 1_000);
            rig.settle();
        }

        assertEquals(List.of(5L, 10L, 20L, 40L, 80L, 160L, 298L, 298L), waits); // Its attempts are part of the five minutes.
    }

    @Test
    void shouldStayCaughtUpButNotCompleteWhenALaterFileFailsUntilThatIsRemoved()
    {
        rig.following().announce("lost", BYTES);
        rig.step();
        assertTrue(puller.isCaughtUp());
        assertFalse(puller.isComplete());

        rig.settle();
        assertTrue(puller.isCaughtUp());
        assertFalse(puller.isComplete());

        puller.onAnnouncement(Announcement.removal("lost", ""));
        assertTrue(puller.isComplete());
    }

    @Test
    void shouldDropWhatFindsTheQueueFullAndPullItWithAWalk()
    {
        rig.following();
        announce(0, QUEUE_LENGTH + 50);
        announce(QUEUE_LENGTH, QUEUE_LENGTH + 1);
        assertEquals("[ENQUEUED=1024, DROPPED=51]", rig.counts());

        assertEquals(0, rig.until(puller::isComplete));
        assertEquals(QUEUE_LENGTH + 50, puller.count(PullCount.PULLED));
    }

    @Test
    void shouldBeCaughtUpBeforeItIsComplete()
    {
        announce(0, 10);
        puller.walk();
        rig.untilNextWalk();
        assertTrue(puller.isCaughtUp());
        assertFalse(puller.isComplete());
        assertEquals(List.of(10L, 10L, 0L), walked());

        rig.until(() -> 0 == puller.queueLength());
        assertFalse(puller.isComplete());

        rig.until(puller::isComplete);
        assertEquals("[ENQUEUED=10, PULLED=10]", rig.counts());
    }

    @Test
    void shouldLeaveRoomForNewAnnouncementsWhileItWalks()
    {
        announce(0, 2_000);
        rig.alpha.answersLeft = 0;
        puller.walk();
        rig.until(() -> 0 == rig.step());
        assertEquals(819, puller.queueLength());
        assertFalse(puller.isCaughtUp());

        announce(2_000, 2_200);
        assertEquals(0, puller.count(PullCount.DROPPED));
    }

    @Test
    void shouldPullOnceWhatAWalkFindsQueuedOrUnderWay()
    {
        rig.following();
        announce(0, 6);
        rig.step();
        rig.following();

        assertEquals("[ENQUEUED=6, SKIPPED_DUP=6, PULLED=6]", rig.counts());
        assertEquals(List.of(6, 0, 0), rig.asked());
    }

    @Test
    void shouldFindAfterFiveMinutesWhatWasDeletedHereAndPullNothingElse()
    {
        announce(0, 10);
        rig.following();
        shelf.remove(Announcement.removal("f3", ""));

        assertEquals(300_000, rig.untilNextWalk());
        rig.settle();
        assertEquals(List.of(20L, 11L, 9L), walked());
        assertEquals(11, puller.count(PullCount.PULLED));
    }

    @Test
    void shouldMissNoneOfAHundredThousandFiles()
    {
        final int count = 100_000;
        rig.alpha.source = (wanted) -> Served.of(BYTES);
        rig.following();
        final Sha256 sha256 = Noise.digest(BYTES);
        for (int i = 0; i < count; i++)
        {
            puller.onAnnouncement(new Announcement(Integer.toString(i), BYTES.length, sha256, "alpha", false, 0));
            if (0 == i % 100)
            {
                rig.step();
            }

            assertTrue(puller.queueLength() <= QUEUE_LENGTH);
        }

        rig.until(() -> puller.isComplete() || puller.queueLength() > QUEUE_LENGTH);
        assertTrue(puller.count(PullCount.DROPPED) > count / 2);
        assertEquals(count, puller.count(PullCount.PULLED));
        assertEquals(count, shelf.files.values().stream().filter((file) -> null != file.shown).count());
    }
}
