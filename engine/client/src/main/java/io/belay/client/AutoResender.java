package io.belay.client;

import io.belay.wire.internal.MarketCounts;
import org.agrona.DirectBuffer;

/**
 * Automatically resends appends until they are durable or permanently refused. Each keeps its original sequence, so the market
 * stores it only once.
 */
final class AutoResender
{
    private static final long PAUSE_NS = 5_000_000;
    /** Limits the probes of all markets to 5,000 a second, which would otherwise delay the node's recovery of many markets. */
    private static final long PROBE_INTERVAL_NS = 200_000;
    private static final long SEARCH_INTERVAL_NS = 2_000_000;

    private final InFlight inFlight;
    private final ResendBuffer frames;
    private long count;
    private long searchedNs;
    private long lastProbeNs;
    private boolean hasProbed;

    AutoResender(final InFlight inFlight, final int capacity, final int window)
    {
        this.inFlight = inFlight;
        frames = new ResendBuffer(capacity, window);
    }

    /** Returns the total number of resends. */
    long count()
    {
        return count;
    }

    boolean hasCapacity(final int length)
    {
        if (length > frames.capacity())
        {
            throw new IllegalArgumentException("a frame of " + length + " bytes is longer than the resend buffer of " +
                frames.capacity() + " bytes");
        }

        return frames.hasCapacity(length, 0 == inFlight.count() ? 0 : inFlight.oldest());
    }

    void retain(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        frames.put(sequence, buffer, offset, length);
    }

    /** Returns whether an attempt's outcome is final: the append is durable, or no further attempt can change the result. */
    static boolean isFinal(final OutcomeKind kind, final RefusalCode code)
    {
        return OutcomeKind.DURABLE == kind || RefusalCode.CLIENT_REPLACED == code || RefusalCode.SEQUENCE_USED == code ||
            (OutcomeKind.REFUSED == kind && !code.isTransient());
    }

    /** Schedules a resend unless the attempt's outcome is final. Returns true if the append remains in flight. */
    boolean scheduleResend(final long sequence, final OutcomeKind kind, final RefusalCode code, final long nowNs)
    {
        if (isFinal(kind, code))
        {
            return false;
        }

        if (!inFlight.isDue(sequence))
        {
            final boolean isRefused = OutcomeKind.REFUSED == kind;
            final boolean isImmediate = !isRefused || RefusalCode.NOT_OWNER == code;
            inFlight.due(sequence, isRefused ? code : RefusalCode.NONE);
            final ResendGate gate = inFlight.market(sequence).resendGate();
            gate.add(sequence, isImmediate ? nowNs : nowNs + (gate.isProbe(sequence) ? reserveProbe(nowNs) : PAUSE_NS));
        }

        return true;
    }

    /** Returns the pause before a refused probe is repeated, which includes the turns of other markets. */
    private long reserveProbe(final long nowNs)
    {
        lastProbeNs = (hasProbed && lastProbeNs - nowNs > 0 ? lastProbeNs : nowNs) + PROBE_INTERVAL_NS;
        hasProbed = true;

        return Math.max(PAUSE_NS, lastProbeNs - nowNs);
    }

    /** Schedules all of a market's appends in flight for resending, because its new owner has received none of them. */
    void restart(final Market market, final long nowNs)
    {
        for (long sequence = inFlight.oldest(); sequence < inFlight.nextSequence(); sequence++)
        {
            if (inFlight.contains(sequence) && inFlight.market(sequence) == market)
            {
                scheduleResend(sequence, OutcomeKind.UNKNOWN, RefusalCode.NONE, nowNs);
            }
        }

        market.resendGate().restart(nowNs);
    }

    /** Resends the appends that are due, in sequence order. With many markets, finding them is too slow for every poll. */
    void step(final long nowNs, final int marketCount)
    {
        if (marketCount > MarketCounts.FEW_MAX && Math.abs(nowNs - searchedNs) < SEARCH_INTERVAL_NS)
        {
            return;
        }

        searchedNs = nowNs;
        boolean hasCapacity = inFlight.dueCount() > 0;
        for (long sequence = inFlight.oldest(); hasCapacity && sequence < inFlight.nextSequence(); sequence++)
        {
            hasCapacity = !inFlight.contains(sequence) || !inFlight.isDue(sequence) ||
                send(sequence, inFlight.market(sequence), nowNs);
        }
    }

    /** Resends an append if its market is ready. Returns false on back pressure, so that later appends do not overtake it. */
    private boolean send(final long sequence, final Market market, final long nowNs)
    {
        final Session session = market.ownerLocation().session();
        if (null == session || !session.isOpen() || !market.resendGate().maySend(nowNs))
        {
            return true;
        }

        final boolean isSent = session.trySend(() -> session.requests().append(
            session.id(), market.id(), market.incarnation(), session.refusalsSeen(market), inFlight.isInDoubt(sequence), sequence,
            nowNs, frames.buffer(), frames.offset(sequence), frames.length(sequence)));
        if (isSent)
        {
            count++;
            inFlight.markResent(sequence);
            market.resendGate().onSent(sequence);
        }

        return isSent;
    }
}
