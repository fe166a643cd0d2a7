package io.belay.fanout;

import io.belay.journal.HlcText;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * What a reader hears of one market: takes entries as a journal holds them, and hands each frame over once that is committed.
 * <p>
 * A journal keeps what was superseded, in front of the entry that ended it. So an entry is held until something says that it is
 * committed: a later entry of the market, or the node's marks, once all has been read that was there when they were looked at.
 */
final class FollowedMarket
{
    private static final long NEVER = -1;
    /**
     * So many beats of a node's heart it may have less than was read: another one may have gone on with frames that its own disk
     * has not stored yet.
     */
    private static final long PATIENCE = 30;

    final String name;
    final long marketId;
    /** For {@link CommittedFrames} alone. */
    boolean isListed;
    /** Control entries are handed over, too, and first the last entry that was handled. */
    private final boolean isWhole;
    private final HeldEntries held = new HeldEntries();
    private long epoch;
    private long position;
    private long txid;
    private long hlc;
    private long lastHlc;
    /** The last entry that was handed over, matched or stepped over; those up to there are of no interest. */
    private long passed;
    private boolean isMatched;
    private boolean isAnywhere;
    private long handledPosition;
    private long committedPosition;
    private long committedTxid;
    private long markedPosition;
    private long markedTxid;
    private long markedPulse;
    /** Since when the node has less than was read. */
    private long shortPulse = NEVER;
    /** Of the last entry in this log, and where that epoch begins as far as was read. */
    private long lastEpoch;
    private long lastEpochPosition;
    /** The last ceiling of that epoch, 0 for none. */
    private long ceilingPosition;
    /** Up to here all is committed, as the ceilings say. */
    private long provenPosition;
    /** The last entry that was passed on their word alone. */
    private long provenPassed;

    FollowedMarket(final String name, final long marketId, final boolean isWhole)
    {
        this.name = name;
        this.marketId = marketId;
        this.isWhole = isWhole;
    }

    /** Begins behind a frame, which is looked for first: it may be of a history that was given up. */
    void begin(final ReadPosition from)
    {
        held.clear();
        shortPulse = NEVER;
        isListed = false;
        epoch = from.epoch();
        position = from.position();
        txid = from.txid();
        hlc = from.hlc();
        isMatched = 0 == epoch;
        isAnywhere = 0 == position;
        passed = isMatched ? position : position - 1;
        handledPosition = 0;
        committedPosition = 0;
        committedTxid = 0;
        markedPosition = 0;
        markedTxid = 0;
        lastEpoch = 0;
        provenPosition = 0;
        provenPassed = 0;
    }

    ReadPosition position()
    {
        return new ReadPosition(epoch, position, txid, hlc);
    }

    /** Answers whether there is no later frame, when that one is the last committed. */
    boolean show(final ReaderRow row, final int index, final long lastTxid, final ReadPosition stored)
    {
        row.market(index, marketId, null == stored ? position : stored.position(), null == stored ? txid : stored.txid());

        return txid >= lastTxid;
    }

    /** Timestamp of the last frame that was handed over, 0 when there was none. */
    long lastHlc()
    {
        return lastHlc;
    }

    /** Also for the frame that was read last: the log may never come to it. */
    boolean isWaiting()
    {
        return !held.isEmpty() || !isMatched;
    }

    /** The next entry of the journal that is of this market. */
    void onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = Entry.templateId(buffer, offset);
        if (Entry.SUPERSEDED == templateId)
        {
            lastEpoch = 0;
            onSuperseded(Entry.position(buffer, offset));
        }
        else if (Entry.HISTORY_BASE == templateId)
        {
            lastEpoch = 0;
            provenPosition = 0;
            held.clear(); // A snapshot covers them.
        }
        else
        {
            notePrefix(buffer, offset);
            if (Entry.CEILING_LEASE == templateId)
            {
                // An owner writes one only when its last is committed. At a standby nothing else says so of a quiet market.
                provenPosition = Math.max(provenPosition, ceilingPosition);
                ceilingPosition = Entry.position(buffer, offset);
            }

            if (Entry.position(buffer, offset) > passed)
            {
                held.add(buffer, offset, length, 0);
            }
        }
    }

    /** Equivalent to {@link #onEntry} for each frame of the batch. */
    void onBatch(final FrameBatch batch)
    {
        notePrefix(batch.buffer(), batch.offset());
        final long first = Entry.position(batch.buffer(), batch.offset());
        if (first > passed)
        {
            held.add(batch.buffer(), batch.offset(), batch.length(), batch.count());
        }
        else if (first + batch.count() - 1 > passed)
        {
            batch.rewind();
            while (batch.next())
            {
                onEntry(batch.frame(), 0, batch.frameLength());
            }
        }
    }

    private void notePrefix(final DirectBuffer buffer, final int offset)
    {
        if (Entry.epoch(buffer, offset) != lastEpoch)
        {
            lastEpoch = Entry.epoch(buffer, offset);
            lastEpochPosition = Entry.position(buffer, offset);
            ceilingPosition = 0;
        }

        committedTxid = Math.max(committedTxid, Entry.committedTxid(buffer, offset));
    }

    private void onSuperseded(final long first)
    {
        held.cutFrom(first);
        if (first <= handledPosition)
        {
            throw ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, name, "goes on from position " +
                first + " in another way, though position " + handledPosition + " was read: an operator has accepted the loss " +
                "of what came between. Undo that, and read again from there");
        }

        provenPosition = Math.min(provenPosition, first - 1);
        if (first <= provenPassed) // None of them was handed over, so there is nothing to undo.
        {
            passed = first - 1;
            provenPassed = passed;
        }
    }

    /** What the node says to be committed; true once all is read that was in the journal when it was asked. */
    void mark(final long byPosition, final long byTxid, final long pulse)
    {
        markedPulse = pulse;
        markedPosition = byPosition;
        markedTxid = byTxid;
    }

    void believeMark()
    {
        committedPosition = Math.max(committedPosition, markedPosition);
        committedTxid = Math.max(committedTxid, markedTxid);
        // A mark from before the last epoch is of an owner that may not have heard of what was read.
        final boolean isShort = !isMatched && markedPosition < position && lastEpoch >= epoch &&
            markedPosition >= lastEpochPosition && !isWhatWasReadHeld();
        shortPulse = !isShort ? NEVER : NEVER == shortPulse ? markedPulse : shortPulse;
        if (isShort && markedPulse - shortPulse >= PATIENCE)
        {
            throw ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, name, "has come to position " +
                markedPosition + " only, though position " + position + " was read: it has begun anew on empty disks, or an " +
                "operator has accepted a loss. Undo what was read, and begin anew");
        }
    }

    /** The journal has the frame that was read last, though its node has not heard that it is committed. */
    private boolean isWhatWasReadHeld()
    {
        return !held.isEmpty() && held.position() == position && isWhatWasRead(held.buffer(), held.offset());
    }

    private boolean isWhatWasRead(final DirectBuffer buffer, final int offset)
    {
        return Entry.epoch(buffer, offset) == epoch && Entry.lastTxid(buffer, offset) == txid &&
            (0 == hlc || Entry.hlc(buffer, offset) == hlc);
    }

    /**
     * Hands over what is committed.
     *
     * @return how many frames.
     */
    int deliver(final FrameHandler handler, final CommittedFrame frame, final int limit)
    {
        int count = 0;
        while (count < limit && !held.isEmpty())
        {
            final long next = held.position();
            final boolean isHandled = isCommitted();
            if (!isHandled && !isProven())
            {
                break;
            }

            final boolean isDelivered = isNextFrame() || isWanted(held.buffer(), held.offset());
            if (isDelivered)
            {
                handler.onFrame(held.view(frame, name));
                if (frame.isRefused())
                {
                    return count;
                }

                epoch = held.epoch();
                position = next;
                txid = held.isFrame() ? held.txid() : frame.lastTxid();
                hlc = held.hlc();
                lastHlc = hlc;
                count++;
            }

            isMatched = true;
            isAnywhere = false;
            passed = next;
            handledPosition = isHandled ? next : Math.max(handledPosition, position);
            provenPassed = isHandled ? provenPassed : next;
            final int rest = isDelivered ? Math.min(held.restOfBatch(), limit - count) : 0;
            held.removeFirst();
            count += deliverRestOfBatch(handler, frame, rest);
            if (frame.isRefused())
            {
                break;
            }
        }

        return count;
    }

    /** Delivers frames that follow a delivered one in its batch. They continue it, so only their commit needs checking. */
    private int deliverRestOfBatch(final FrameHandler handler, final CommittedFrame frame, final int limit)
    {
        final long committed = Math.min(limit, Math.max(committedPosition - position, committedTxid - txid));
        int count = 0;
        for (; count < committed; count++)
        {
            assert held.position() == position + 1 && held.txid() == txid + 1 : "market " + name + ": position " +
                held.position() + ", txid " + held.txid() + " does not follow position " + position + ", txid " + txid;
            handler.onFrame(frame.nextInBatch());
            if (frame.isRefused())
            {
                break;
            }

            passed = ++position;
            handledPosition = position;
            txid++;
            lastHlc = ++hlc;
            held.removeFirst();
        }

        return count;
    }

    /** The common case, which needs no further check. */
    private boolean isNextFrame()
    {
        return isMatched && held.isFrame() && held.position() == passed + 1 && held.txid() == txid + 1;
    }

    /** Throws if the entry does not continue what was read. */
    private boolean isWanted(final DirectBuffer buffer, final int offset)
    {
        requireNext(held.position(), buffer, offset);
        final boolean isNew = Entry.txid(buffer, offset) > txid;

        return isWhole ? isNew || 0 != position : isNew && isMatched && Entry.WAL_FRAME == Entry.templateId(buffer, offset);
    }

    private boolean isCommitted()
    {
        return held.position() <= committedPosition ||
            (held.isFrame() ? held.txid() - 1 : Entry.txidBefore(held.buffer(), held.offset())) < committedTxid;
    }

    private boolean isProven()
    {
        return held.position() <= provenPosition;
    }

    private void requireNext(final long next, final DirectBuffer buffer, final int offset)
    {
        final long nextEpoch = Entry.epoch(buffer, offset);
        final long txidBefore = Entry.txidBefore(buffer, offset);
        if (isAnywhere && 0 != txid && txidBefore > txid)
        {
            throw retired("txid " + (txid + 1), txidBefore + 1);
        }
        else if (next > passed + 1 && !isAnywhere && isNothingMissed(nextEpoch, buffer, offset))
        {
            isMatched = true;
        }
        else if (next != passed + 1 && !isAnywhere)
        {
            throw retired("position " + (passed + 1), next);
        }
        else if (isMatched && 0 != position && txidBefore < txid)
        {
            throw ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, name, "has txid " + txidBefore +
                " at position " + passed + ", not " + txid + " as the place says behind which to read. Mend it, or begin anew");
        }

        if (!isMatched && !isWhatWasRead(buffer, offset))
        {
            throw ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, name, "has another entry at " +
                "position " + next + " than the one that was read: " +
                words(nextEpoch, Entry.txid(buffer, offset), Entry.hlc(buffer, offset)) + ", not " + words(epoch, txid, hlc) +
                ". It has begun anew on empty disks, or an operator has accepted the loss of the other one. Undo what was " +
                "read, and begin anew");
        }
    }

    private static String words(final long epoch, final long txid, final long hlc)
    {
        return "txid " + txid + " of epoch " + Epoch.toString(epoch) + (0 == hlc ? "" : ", made at " + HlcText.instant(hlc));
    }

    private ReaderException retired(final String missing, final long next)
    {
        return ReaderException.of(ReaderException.Code.RETIRED, name, "has no " + missing +
            " here any more, the next one is " + next + ": retention has deleted what comes between. Begin with the " +
            "newest snapshot, or at a node that has kept it");
    }

    /** A market was quiet until retention had deleted the last frame that was read: no frame lies between, of any history. */
    private boolean isNothingMissed(final long nextEpoch, final DirectBuffer buffer, final int offset)
    {
        return (!isWhole || Entry.position(buffer, offset) == position + 1) &&
            txid == Entry.txidBefore(buffer, offset) && (0 == epoch || epoch == nextEpoch ||
            (Entry.EPOCH_START == Entry.templateId(buffer, offset) && epoch == new EpochStartDecoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()).previousEpoch()));
    }
}
