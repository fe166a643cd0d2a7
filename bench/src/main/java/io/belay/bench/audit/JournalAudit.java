package io.belay.bench.audit;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.belay.bench.audit.Violations.Kind;

/**
 * Compares one journal, frame by frame, with the outcomes that the trading processes received. Needs only a few bits of memory
 * per append. Not thread-safe.
 */
public final class JournalAudit
{
    private final String node;
    private final List<Append> appends;
    private final Map<Long, Frame> lastFrames;
    private final Violations violations = new Violations();
    private final Map<Sender, Long> lastSequences = new HashMap<>();
    private final Map<Long, BitSet> sequencesByClient = new HashMap<>();
    private final BitSet stored = new BitSet();
    private final BitSet matched = new BitSet();

    private record Sender(long marketId, long clientId)
    {
    }

    /**
     * Creates an audit of one journal.
     *
     * @param node    the name of the journal's node, for messages.
     * @param appends the appends of all trading processes, sorted by event number.
     * @param heads   for each market, the last frame before the first one to be audited.
     */
    public JournalAudit(final String node, final List<Append> appends, final Map<Long, Frame> heads)
    {
        this.node = node;
        this.appends = appends;
        lastFrames = new HashMap<>(heads);
    }

    public Violations violations()
    {
        return violations;
    }

    /** Checks that a frame occurs only once and in order, and that a client sent it and it was not refused. */
    public void checkFrame(final Frame frame)
    {
        checkMarketOrder(lastFrames.put(frame.marketId(), frame), frame);
        final int index = indexOf(frame.number());
        if (index < 0)
        {
            violations.add(Kind.INVENTED, "at " + node + ", not sent by any client: " + frame);
            return;
        }

        final Append append = appends.get(index);
        final BitSet sequences = sequencesByClient.computeIfAbsent(append.clientId(), (id) -> new BitSet());
        final int sequence = Math.toIntExact(append.clientSequence());
        if (stored.get(index) || sequences.get(sequence))
        {
            violations.add(Kind.DOUBLED, "at " + node + ": " + frame);
        }

        stored.set(index);
        sequences.set(sequence);
        if (1 == append.tries()) // A retried append may be stored after appends that were first sent later.
        {
            checkClientOrder(lastSequences.put(new Sender(frame.marketId(), frame.clientId()), frame.clientSequence()), frame);
        }

        if (AppendState.REFUSED == append.fate())
        {
            violations.add(Kind.INVENTED, "at " + node + ", stored although it was refused: " + frame);
        }
        else if (append.marketId() != frame.marketId() || !isSameAppend(append, frame) ||
            (!append.isDurable() && append.crc() != frame.crc())) // The payload of a durable append is checked separately.
        {
            violations.add(Kind.ALTERED, "at " + node + ": " + frame + "; the client sent " + append);
        }
    }

    private void checkMarketOrder(final Frame before, final Frame frame)
    {
        final long txidBefore = null == before ? 0 : before.txid();
        if (frame.txid() <= txidBefore)
        {
            violations.add(frame.txid() == txidBefore ? Kind.DOUBLED : Kind.REORDERED,
                "at " + node + " after txid " + txidBefore + ": " + frame);
        }
        else if (frame.txid() != txidBefore + 1)
        {
            violations.add(Kind.GAP, "at " + node + " after txid " + txidBefore + ": " + frame);
        }

        if (null != before && frame.hlc() <= before.hlc())
        {
            violations.add(Kind.TIME, "at " + node + " after " + before + ": " + frame);
        }
    }

    private void checkClientOrder(final Long last, final Frame frame)
    {
        if (null != last && last > frame.clientSequence())
        {
            violations.add(Kind.REORDERED, "at " + node + " after client sequence " + last + ": " + frame);
        }
    }

    /**
     * Returns the append that was acknowledged as this frame, or null if there is none. Records a violation if the frame differs
     * from what was acknowledged.
     */
    public Append acknowledged(final Frame frame)
    {
        final int index = indexOf(frame.number());
        final Append append = index < 0 ? null : appends.get(index);
        if (null == append || !append.isDurable() || append.txid() != frame.txid() ||
            append.marketId() != frame.marketId() || !isSameAppend(append, frame))
        {
            return null;
        }

        matched.set(index);
        if (append.crc() != frame.crc() || append.epoch() != frame.epoch() || (0 != append.hlc() && append.hlc() != frame.hlc()))
        {
            violations.add(Kind.ALTERED, "at " + node + ": " + frame + "; acknowledged as " + append);
        }

        return append;
    }

    /** Records as lost each acknowledged append that the journal must contain but does not. Call this after the last frame. */
    public void checkNoneLost(final Predicate<Append> isRequired)
    {
        for (int i = 0; i < appends.size(); i++)
        {
            if (!matched.get(i) && appends.get(i).isDurable() && isRequired.test(appends.get(i)))
            {
                violations.add(Kind.LOST, "not at " + node + ": " + appends.get(i));
            }
        }
    }

    private static boolean isSameAppend(final Append append, final Frame frame)
    {
        return append.clientId() == frame.clientId() && append.clientSequence() == frame.clientSequence();
    }

    /** Binary search. Event numbers are usually consecutive, so the first probe assumes that they are. */
    private int indexOf(final long number)
    {
        int low = 0;
        int high = appends.size() - 1;
        long middle = 0 <= high ? number - appends.get(0).number() : 0;
        while (low <= high)
        {
            final int index = middle < low || middle > high ? (low + high) >>> 1 : (int)middle;
            final long found = appends.get(index).number();
            if (found == number)
            {
                return index;
            }

            low = found < number ? index + 1 : low;
            high = found < number ? high : index - 1;
            middle = -1;
        }

        return -1;
    }
}
