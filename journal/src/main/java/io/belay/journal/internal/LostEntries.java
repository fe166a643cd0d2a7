package io.belay.journal.internal;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.cycle.Envelope;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/** Consecutive entries of one market that a file has lost, and the rules that their replacements must satisfy. */
final class LostEntries
{
    /**
     * Where the entries were.
     *
     * @param afterSequence  the sequence of the market's intact entry before them.
     * @param beforeSequence the sequence of its intact entry after them.
     */
    record Extent(long marketId, Boundary start, Boundary end, long afterSequence, long beforeSequence)
    {
        long count()
        {
            return end.position() - start.position();
        }
    }

    final Extent extent;
    final Spool.EntryQueue fetched;
    private final long origin;
    private final EpochChain chain;
    private Boundary reached;
    long recordBytes;

    /** The chain is that at the end of the file, or null if the file has no summary. */
    LostEntries(final Extent extent, final long origin, final EpochChain chain, final Spool spool)
    {
        this.extent = extent;
        this.origin = origin;
        this.chain = chain;
        fetched = spool.newQueue();
        reached = extent.start;
    }

    long missingCount()
    {
        return extent.end.position() - reached.position();
    }

    MissingRange missing()
    {
        return new MissingRange(extent.marketId, reached.position() + 1, extent.end.position());
    }

    Verdict offer(final long sourceOrigin, final DirectBuffer buffer, final int offset, final int length)
    {
        final Verdict verdict = check(sourceOrigin, buffer, offset);
        if (Verdict.ACCEPTED == verdict)
        {
            fetched.add(buffer, offset, length);
            recordBytes += Integer.BYTES + Envelope.alignedLength(length);
            reached = Boundary.after(buffer, offset);
        }

        return verdict;
    }

    private Verdict check(final long sourceOrigin, final DirectBuffer buffer, final int offset)
    {
        if (!isInChain() && missingCount() > 0 && Entry.position(buffer, offset) <= reached.position() &&
            Entry.epoch(buffer, offset) > reached.epoch())
        {
            restart(); // The source has superseded entries that it supplied before.
        }

        if (0 == missingCount() || Entry.position(buffer, offset) != reached.position() + 1)
        {
            return Verdict.NOT_NEEDED;
        }

        if (CommonPoint.isOtherCluster(origin, sourceOrigin))
        {
            return Verdict.OTHER_ORIGIN;
        }

        return isInLocalHistory(buffer, offset) ? Verdict.ACCEPTED : Verdict.OTHER_HISTORY;
    }

    private boolean isInLocalHistory(final DirectBuffer buffer, final int offset)
    {
        if (isInChain() && !chain.holds(buffer, offset))
        {
            return false;
        }

        if (reached.isFollowedBy(buffer, offset) && (missingCount() > 1 || isValidEnd(buffer, offset)))
        {
            return true;
        }

        restart(); // The entries accepted so far may belong to the other history too.

        return false;
    }

    private boolean isInChain()
    {
        return null != chain && extent.start.position() >= chain.basePosition();
    }

    /**
     * Two logs that have an entry of the same epoch at the same position are equal up to it. If neither the chain nor the next
     * entry gives that epoch, it must be the one before the loss.
     */
    private boolean isValidEnd(final DirectBuffer buffer, final int offset)
    {
        return extent.end.isPrecededBy(buffer, offset) &&
            (isInChain() || Boundary.UNKNOWN != extent.end.epoch() || extent.start.epoch() == Entry.epoch(buffer, offset));
    }

    /** Without a chain, only the last entry proves the others, so one source must supply them all. */
    void onSourceEnded()
    {
        if (!isInChain() && missingCount() > 0)
        {
            restart();
        }
    }

    private void restart()
    {
        fetched.clear();
        recordBytes = 0;
        reached = extent.start;
    }
}
