package io.belay.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;

import io.belay.sbe.group.MarkEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** When the leader of three coordinators may serve reads from its own state, given an election timeout of 600 ns. */
class LinearizableReadsTest
{
    private static final long ASKED_NS = -51;
    private static final long MARKED_NS = -50;

    private final InstantCoordinators group = new InstantCoordinators();
    private final LinearizableReads reads = new LinearizableReads(1, 600);

    private void mark(final long id)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new MarkEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).markId(id);
        group.apply(Arrays.copyOf(buffer.byteArray(), MessageHeaderEncoder.ENCODED_LENGTH + MarkEncoder.BLOCK_LENGTH));
    }

    private boolean isCurrent(final long askedNs, final long nowNs)
    {
        reads.checkBarrier(group.state);

        return reads.isCurrent(askedNs, nowNs, 0, true);
    }

    private void markAndApply()
    {
        mark(reads.nextBarrierId(MARKED_NS, 0));
        group.appliedBy(0, 2);
        reads.checkBarrier(group.state);
    }

    @Test
    void shouldNotRespondWithoutReadBarrier()
    {
        group.appliedBy(0, 1, 2);

        assertFalse(isCurrent(0, 0));
    }

    @Test
    void shouldNotRespondBeforeMajorityAppliesReadBarrier()
    {
        mark(reads.nextBarrierId(MARKED_NS, 0));
        group.appliedBy(1);
        assertFalse(isCurrent(ASKED_NS, 0));

        group.appliedBy(2);
        assertTrue(isCurrent(ASKED_NS, 0));
    }

    @Test
    void shouldRelyOnLeaderLeaseOnlyWhileNoSuccessorIsPossible()
    {
        markAndApply();

        assertTrue(reads.isCurrent(0, MARKED_NS + 479, 0, true));
        assertFalse(reads.isCurrent(0, MARKED_NS + 480, 0, true));
        assertFalse(reads.isCurrent(0, MARKED_NS + 479, 0, false), "it has stepped down");
        assertFalse(reads.isCurrent(0, MARKED_NS + 479, 1, true), "its machine was suspended");
        assertTrue(reads.isCurrent(0, MARKED_NS + 479, -1, true), "the wall clock was set back");
    }

    @Test
    void shouldRespondToRequestsPrecedingBarrierHoweverLateItCommits()
    {
        markAndApply();

        assertTrue(reads.isCurrent(ASKED_NS, Long.MAX_VALUE / 2, 1_000, false));
        assertFalse(reads.isCurrent(MARKED_NS, 500, 0, true), "the clock of a suspended machine stops");
    }

    @Test
    void shouldShareOneReadBarrierAmongWaitingRequests()
    {
        final long first = reads.nextBarrierId(MARKED_NS, 0);
        assertEquals(first, reads.nextBarrierId(100, 0));
        mark(first);
        group.appliedBy(0, 1);
        assertFalse(isCurrent(1_000, 1_000));

        assertNotEquals(first, reads.nextBarrierId(1_000, 0));
        assertFalse(isCurrent(ASKED_NS, 1_000), "of the next one nothing is known yet");
    }
}
