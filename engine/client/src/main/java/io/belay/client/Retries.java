package io.belay.client;

import java.util.ArrayList;
import java.util.List;

import org.agrona.DirectBuffer;

/**
 * The appends that the caller has sent again, under the sequence of their first attempt, and that await their outcome. One whose
 * bytes are kept goes on when an attempt has ended otherwise than for good; of each market they go on in their order.
 */
final class Retries
{
    private static final long PAUSE_NS = 5_000_000;

    /** By sequence. They are visited by index, which allocates nothing. */
    private final List<Attempt> attempts = new ArrayList<>();
    private final int keptBytesMax;
    private int keptBytes;

    /** One that was sent again. */
    static final class Attempt
    {
        private final Market market;
        private final long sequence;
        private final long timeNs;
        private final byte[] bytes;
        private boolean isDue;
        private boolean isHeld;
        private long dueNs;

        private Attempt(final Market market, final long sequence, final long timeNs, final byte[] bytes)
        {
            this.market = market;
            this.sequence = sequence;
            this.timeNs = timeNs;
            this.bytes = bytes;
        }

        Market market()
        {
            return market;
        }

        /** Both machines hold it; true the first time. */
        boolean hold()
        {
            final boolean isNews = !isHeld;
            isHeld = true;

            return isNews;
        }

        long sequence()
        {
            return sequence;
        }

        long timeNs()
        {
            return timeNs;
        }

        byte[] bytes()
        {
            return bytes;
        }

        /** Whether it goes on although one attempt has ended so. */
        boolean take(final OutcomeKind kind, final RefusalCode code, final long nowNs)
        {
            final boolean goesOn = null != bytes && !Resends.isOver(kind, code);
            if (goesOn)
            {
                due(nowNs + PAUSE_NS);
            }

            return goesOn;
        }

        private void due(final long atNs)
        {
            isDue = true;
            dueNs = atNs;
        }

        void sent()
        {
            isDue = false;
        }
    }

    /**
     * @param keptBytesMax of frames that are kept, so that they can be sent once more; 0 to keep none.
     */
    Retries(final int keptBytesMax)
    {
        this.keptBytesMax = keptBytesMax;
    }

    int count()
    {
        return attempts.size();
    }

    boolean hasRoom(final int length)
    {
        return 0 == keptBytes || keptBytes + length <= keptBytesMax;
    }

    void add(
        final long sequence,
        final Market market,
        final long timeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        byte[] bytes = null;
        if (keptBytesMax > 0)
        {
            bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            keptBytes += length;
        }

        attempts.add(indexOf(sequence), new Attempt(market, sequence, timeNs, bytes));
    }

    /** Where one is, or would be. */
    private int indexOf(final long sequence)
    {
        int index = attempts.size();
        while (index > 0 && attempts.get(index - 1).sequence >= sequence)
        {
            index--;
        }

        return index;
    }

    Attempt get(final long sequence)
    {
        final int index = indexOf(sequence);

        return index < attempts.size() && sequence == attempts.get(index).sequence ? attempts.get(index) : null;
    }

    Attempt remove(final long sequence)
    {
        final Attempt attempt = get(sequence);
        attempts.remove(attempt);
        keptBytes -= null == attempt || null == attempt.bytes ? 0 : attempt.bytes.length;

        return attempt;
    }

    /** One that has waited for too long, or 0. */
    long expired(final long nowNs, final long timeoutNs)
    {
        for (int i = 0; i < attempts.size(); i++)
        {
            final Attempt attempt = attempts.get(i);
            if (nowNs - attempt.timeNs >= timeoutNs)
            {
                return attempt.sequence;
            }
        }

        return 0;
    }

    /** One that was sent to a node which is gone, and that does not go on elsewhere; or 0. */
    long lostWith(final Session session, final long nowNs)
    {
        for (int i = 0; i < attempts.size(); i++)
        {
            final Attempt attempt = attempts.get(i);
            if (attempt.market.whereabouts().isAt(session) && !attempt.take(OutcomeKind.UNKNOWN, RefusalCode.NONE, nowNs))
            {
                return attempt.sequence;
            }
        }

        return 0;
    }

    /** The market is owned by another node, which has heard of none of them. */
    void restart(final Market market, final long nowNs)
    {
        for (int i = 0; i < attempts.size(); i++)
        {
            final Attempt attempt = attempts.get(i);
            if (attempt.market == market && null != attempt.bytes)
            {
                attempt.due(nowNs);
            }
        }
    }

    /** Whether one of a market must be sent once more: nothing that is later may overtake it. */
    boolean hasDue(final Market market)
    {
        return hasDue(market, attempts.size());
    }

    private boolean hasDue(final Market market, final int end)
    {
        for (int i = 0; i < end; i++)
        {
            if (attempts.get(i).isDue && attempts.get(i).market == market)
            {
                return true;
            }
        }

        return false;
    }

    /** One that must be sent once more by now, or null. */
    Attempt due(final long nowNs)
    {
        for (int i = 0; i < attempts.size(); i++)
        {
            final Attempt attempt = attempts.get(i);
            final Session session = attempt.isDue && nowNs - attempt.dueNs >= 0 && !hasDue(attempt.market, i) ?
                attempt.market.whereabouts().session() : null;
            if (null != session && session.isOpen())
            {
                return attempt;
            }
        }

        return null;
    }

    /** One that was sent so long ago that its node may be dead, or null. */
    Attempt unanswered(final long nowNs, final long silenceNs)
    {
        for (int i = 0; i < attempts.size(); i++)
        {
            final Attempt attempt = attempts.get(i);
            if (nowNs - attempt.timeNs > silenceNs)
            {
                return attempt;
            }
        }

        return null;
    }
}
