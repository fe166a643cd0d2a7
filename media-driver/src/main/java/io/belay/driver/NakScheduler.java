package io.belay.driver;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides when to request the missing ranges of a received stream. Unlike Aeron's loss detector it requests all of them at once,
 * so that recovery is not limited to one gap per round trip. Not thread-safe.
 * <p>
 * NAKs are followed by an RTT request, whose reply travels behind the retransmissions. A NAK is repeated only if that reply has
 * arrived and the gap is still open. A long queue or a paused sender therefore causes no duplicates. If duplicates arrive
 * nevertheless, the network reorders datagrams, and NAKs are delayed by up to one round trip.
 */
final class NakScheduler
{
    /** Further gaps are left to Aeron's loss detector. */
    private static final int GAPS_MAX = 1024;
    private static final long RETRY_NS_MIN = 250_000;
    private static final long RETRY_NS_MAX = 100_000_000;
    private static final long REPLY_TIMEOUT_NS = 500_000_000;
    private static final long REORDERING_NS_MAX = 50_000_000;

    /** Sends to the stream's sender. */
    interface Feedback
    {
        void sendNak(long fromPosition, long toPosition);

        void requestRtt(long nowNs);
    }

    private static final class Gap
    {
        long from;
        long to;
        /** Whether a NAK has been sent that no reply has followed yet. */
        boolean isRequested;
        /** The time of that NAK, or else the time at which the next one is due. */
        long timeNs;
        long retryNs;
    }

    private final Feedback feedback;
    /** Ordered by position. */
    private final List<Gap> gaps = new ArrayList<>();
    private final List<Gap> pool = new ArrayList<>();
    private long highestPosition;
    private long rttNs;
    private long reorderingNs;
    private long requestDueNs;
    private long requestRetryNs;
    private long deadlineNs;
    private long filledPosition = -1;
    private long filledNs;

    NakScheduler(final Feedback feedback, final long position)
    {
        this.feedback = feedback;
        highestPosition = position;
    }

    long highestPosition()
    {
        return highestPosition;
    }

    /** Returns the smoothed round-trip time, or 0 if there is none. */
    long rttNs()
    {
        return rttNs;
    }

    /** Returns whether the first gap begins at or before a position, and its recovery is under way. */
    boolean isRecovering(final long position, final long nowNs)
    {
        return !gaps.isEmpty() && gaps.get(0).from <= position && nowNs - gaps.get(0).timeNs < REPLY_TIMEOUT_NS;
    }

    /** Returns whether a gap at a position has just been filled. Aeron's loss detector may have queued a NAK for it already. */
    boolean wasJustFilled(final long position, final long nowNs)
    {
        return position == filledPosition && nowNs - filledNs < RETRY_NS_MAX;
    }

    /** Records a datagram. The range of a heartbeat is empty. */
    void onReceived(final long from, final long to, final long nowNs)
    {
        if (from < to && !gaps.isEmpty() && gaps.get(0).from == from)
        {
            filledPosition = from;
            filledNs = nowNs;
        }

        if (from > highestPosition && gaps.size() < GAPS_MAX)
        {
            final Gap gap = insert(gaps.size(), highestPosition, from);
            gap.isRequested = false;
            gap.timeNs = nowNs + reorderingNs;
            deadlineNs = nowNs;
        }
        else if (from < highestPosition && from < to && !fill(from, to))
        {
            reorderingNs = Math.min(reorderingNs + rttNs / 4, Math.min(rttNs, REORDERING_NS_MAX));

            return;
        }

        highestPosition = Math.max(highestPosition, to);
    }

    /** Returns false for a datagram that does not begin in a gap. Aeron discards all of such a datagram. */
    private boolean fill(final long from, final long to)
    {
        int index = 0;
        while (index < gaps.size() && gaps.get(index).to <= from)
        {
            index++;
        }

        if (index == gaps.size() || gaps.get(index).from > from)
        {
            return false;
        }

        final Gap gap = gaps.get(index);
        gap.retryNs = RETRY_NS_MIN;
        if (gap.from < from && gaps.size() < GAPS_MAX)
        {
            final Gap before = insert(index++, gap.from, from);
            before.isRequested = gap.isRequested;
            before.timeNs = gap.timeNs;
        }

        removeUpTo(index, to);

        return true;
    }

    /** Forgets the gaps before a position that the subscribers have reached. */
    void onConsumed(final long position)
    {
        removeUpTo(0, position);
        highestPosition = Math.max(highestPosition, position);
    }

    void onRttReply(final long requestNs, final long nowNs)
    {
        final long sampleNs = nowNs - requestNs;
        final boolean isOutdated = 0 == rttNs || (sampleNs < rttNs && 0 == reorderingNs);
        rttNs = Math.min(BytesInFlight.RTT_NS_MAX, isOutdated ? sampleNs : rttNs + (sampleNs - rttNs) / 4);
        deadlineNs = nowNs;
        for (int i = 0; i < gaps.size(); i++)
        {
            final Gap gap = gaps.get(i);
            if (gap.isRequested && requestNs - gap.timeNs >= 0)
            {
                gap.isRequested = false;
                gap.timeNs = nowNs + Math.max(reorderingNs, gap.retryNs - sampleNs);
                gap.retryNs = Math.min(2 * gap.retryNs, RETRY_NS_MAX);
            }
        }
    }

    /** Sends what is due. Returns the time until the next call is needed, or {@code Long.MAX_VALUE} if there is no gap. */
    long poll(final long nowNs)
    {
        if (gaps.isEmpty())
        {
            return Long.MAX_VALUE;
        }

        if (nowNs - deadlineNs >= 0)
        {
            deadlineNs = nowNs + RETRY_NS_MAX;
            if (sendNaks(nowNs))
            {
                awaitReply(nowNs);
            }
        }

        return deadlineNs - nowNs;
    }

    /** Returns whether any NAK awaits a reply. */
    private boolean sendNaks(final long nowNs)
    {
        boolean isAnyRequested = false;
        for (int i = 0; i < gaps.size(); i++)
        {
            final Gap gap = gaps.get(i);
            if (!gap.isRequested && nowNs - gap.timeNs >= 0)
            {
                feedback.sendNak(gap.from, gap.to);
                gap.isRequested = true;
                gap.timeNs = nowNs;
                reorderingNs -= reorderingNs / 32;
                requestDueNs = nowNs;
                requestRetryNs = 2 * RETRY_NS_MIN + rttNs / 2;
            }
            else if (!gap.isRequested)
            {
                pollBy(gap.timeNs);
            }

            isAnyRequested |= gap.isRequested;
        }

        return isAnyRequested;
    }

    private void awaitReply(final long nowNs)
    {
        if (nowNs - requestDueNs >= 0)
        {
            feedback.requestRtt(nowNs);
            requestDueNs = nowNs + Math.min(requestRetryNs, RETRY_NS_MAX);
            requestRetryNs = 2 * (requestDueNs - nowNs);
        }

        pollBy(requestDueNs);
    }

    private void pollBy(final long timeNs)
    {
        deadlineNs = timeNs - deadlineNs < 0 ? timeNs : deadlineNs;
    }

    private Gap insert(final int index, final long from, final long to)
    {
        final Gap gap = pool.isEmpty() ? new Gap() : pool.remove(pool.size() - 1);
        gap.from = from;
        gap.to = to;
        gap.retryNs = RETRY_NS_MIN;
        gaps.add(index, gap);

        return gap;
    }

    private void removeUpTo(final int index, final long position)
    {
        while (index < gaps.size() && gaps.get(index).to <= position)
        {
            pool.add(gaps.remove(index));
        }

        if (index < gaps.size())
        {
            gaps.get(index).from = Math.max(gaps.get(index).from, position);
        }
    }
}
