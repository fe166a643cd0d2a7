package io.belay.client;

import java.util.ArrayList;
import java.util.List;

import org.agrona.DirectBuffer;

/**
 * The appends that the application has resent with {@link Market#retry} and that await their outcome. If the client has a resend
 * buffer, their bytes are retained, and they are resent after transient failures in sequence order within each market.
 */
final class ExplicitRetries
{
    private static final long PAUSE_NS = 5_000_000;

    /** Sorted by sequence. Iterated by index to avoid allocation. */
    private final List<Attempt> attempts = new ArrayList<>();
    private final int retainedBytesMax;
    private int retainedBytes;

    /** One retry in flight. */
    static final class Attempt
    {
        private final Market market;
        private final long sequence;
        private final long timeNs;
        private final byte[] bytes;
        private boolean isDue;
        private boolean isEarlyAcked;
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

        /** Records the early acknowledgement of this retry. Returns true the first time. */
        boolean markEarlyAck()
        {
            final boolean isFirst = !isEarlyAcked;
            isEarlyAcked = true;

            return isFirst;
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

        /**
         * Schedules a resend if the bytes are retained and the outcome is not final. Returns true if the retry remains in flight.
         */
        boolean scheduleResend(final OutcomeKind kind, final RefusalCode code, final long nowNs)
        {
            final boolean isResent = null != bytes && !AutoResender.isFinal(kind, code);
            if (isResent)
            {
                due(nowNs + PAUSE_NS);
            }

            return isResent;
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
     * Creates an empty list that retains up to {@code retainedBytesMax} bytes of frames for resending; 0 disables resending.
     */
    ExplicitRetries(final int retainedBytesMax)
    {
        this.retainedBytesMax = retainedBytesMax;
    }

    int count()
    {
        return attempts.size();
    }

    boolean hasCapacity(final int length)
    {
        return 0 == retainedBytes || retainedBytes + length <= retainedBytesMax;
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
        if (retainedBytesMax > 0)
        {
            bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            retainedBytes += length;
        }

        attempts.add(indexOf(sequence), new Attempt(market, sequence, timeNs, bytes));
    }

    /** Returns the index of a sequence, or its insertion point. */
    private int indexOf(final long sequence)
    {
        int low = 0;
        int high = attempts.size();
        while (low < high)
        {
            final int middle = (low + high) >>> 1;
            if (attempts.get(middle).sequence < sequence)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    Attempt get(final long sequence)
    {
        final int index = indexOf(sequence);

        return index < attempts.size() && sequence == attempts.get(index).sequence ? attempts.get(index) : null;
    }

    Attempt remove(final long sequence)
    {
        final Attempt attempt = get(sequence);
        if (null != attempt)
        {
            attempts.remove(indexOf(sequence));
            retainedBytes -= null == attempt.bytes ? 0 : attempt.bytes.length;
        }

        return attempt;
    }

    /** Returns the sequence of a retry that has timed out, or 0. */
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

    /** Schedules the retries of a lost session for resending. Returns the sequence of one that cannot be resent, or 0. */
    long nextLostWith(final Session session, final long nowNs)
    {
        for (int i = 0; i < attempts.size(); i++)
        {
            final Attempt attempt = attempts.get(i);
            if (attempt.market.ownerLocation().isAt(session) &&
                !attempt.scheduleResend(OutcomeKind.UNKNOWN, RefusalCode.NONE, nowNs))
            {
                return attempt.sequence;
            }
        }

        return 0;
    }

    /** Schedules a market's retries for immediate resending, because its new owner has received none of them. */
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

    /** Returns whether a retry of this market is waiting to be resent. Later appends must not overtake it. */
    boolean hasDue(final Market market)
    {
        return retainedBytesMax > 0 && hasDue(market, attempts.size());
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

    /** Returns a retry that can be resent now, or null. */
    Attempt due(final long nowNs)
    {
        for (int i = 0; i < attempts.size(); i++)
        {
            final Attempt attempt = attempts.get(i);
            final Session session = attempt.isDue && nowNs - attempt.dueNs >= 0 && !hasDue(attempt.market, i) ?
                attempt.market.ownerLocation().session() : null;
            if (null != session && session.isOpen())
            {
                return attempt;
            }
        }

        return null;
    }

    /** Returns a retry that has waited so long that its node may be dead, or null. */
    Attempt unanswered(final long nowNs, final long probeAfterNs)
    {
        for (int i = 0; i < attempts.size(); i++)
        {
            final Attempt attempt = attempts.get(i);
            if (nowNs - attempt.timeNs > probeAfterNs)
            {
                return attempt;
            }
        }

        return null;
    }
}
