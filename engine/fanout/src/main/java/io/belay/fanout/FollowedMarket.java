package io.belay.fanout;

import io.belay.fanout.internal.DeletedEntries;
import io.belay.journal.EpochChain;
import io.belay.journal.HlcText;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * A reader's state for one market: receives the entries in journal order, and delivers each frame once it is committed.
 * <p>
 * A journal keeps superseded entries in front of the entry that supersedes them. An entry is therefore buffered until its commit
 * is confirmed, either by a later entry of the market or by the node's watermarks. A watermark counts only after everything that
 * was in the journal when it was sampled has been read.
 */
final class FollowedMarket
{
    private static final long NEVER = -1;
    /**
     * For how many heartbeats a node's log may be shorter than what was already read. Another node may have committed frames that
     * this node has not stored yet.
     */
    private static final long SHORT_LOG_HEARTBEATS_MAX = 30;

    final String name;
    final long marketId;
    /** Whether this market is in the delivery queue of {@link CommittedFrames}, which alone uses this field. */
    boolean isQueued;
    /** Whether control entries are delivered too, starting with the last entry that was handled. */
    private final boolean isWholeEntries;
    private final UndeliveredEntries buffered = new UndeliveredEntries();
    private long epoch;
    private long position;
    private long txid;
    private long hlc;
    private long lastHlc;
    /** The position of the last entry that was delivered, matched or skipped. Entries up to this position are ignored. */
    private long consumedPosition;
    private boolean isMatched;
    private boolean isPositionUnknown;
    private boolean requiresFirstFrame;
    private long handledPosition;
    /**
     * The first of the handled control entries that the last entry has superseded, or 0. They are lost, unless the next entry is
     * a base that has trimmed their epoch: a replica supersedes such entries although they may be committed.
     */
    private long supersededPosition;
    private long committedPosition;
    private long committedTxid;
    private long sampledPosition;
    private long sampledTxid;
    private long sampledHeartbeat;
    /** The heartbeat count at which the node's log was first seen to be shorter than what was read. */
    private long shortSinceHeartbeat = NEVER;
    /** The epoch of the last entry read from this log. The next field is the first position read in that epoch. */
    private long lastEpoch;
    private long lastEpochPosition;
    /** The position of the last clock ceiling entry in that epoch, or 0. */
    private long ceilingPosition;
    /** The position up to which the clock ceiling entries prove the log to be committed. */
    private long provenPosition;
    /** The last position that was skipped on the evidence of clock ceiling entries alone. */
    private long consumedByProof;
    /**
     * The position of the first entry that precedes the start position but is newer than the frame there, or 0. Epochs and
     * timestamps never decrease within one history, so the log has diverged if that entry is committed.
     */
    private long newerPosition;
    private long newerTxidBefore;

    /** The newest entries that the log is known not to have, or null. */
    private DeletedEntries deleted;

    /** Whether the log has been read up to a watermark, so that a superseding entry would have been seen. */
    private boolean hasWatermark;

    FollowedMarket(final String name, final long marketId, final boolean isWholeEntries)
    {
        this.name = name;
        this.marketId = marketId;
        this.isWholeEntries = isWholeEntries;
    }

    /** Starts after a frame. That frame is first looked up and compared, because it may belong to a discarded history. */
    void begin(final ReadPosition from)
    {
        buffered.clear();
        shortSinceHeartbeat = NEVER;
        isQueued = false;
        epoch = from.epoch();
        position = from.position();
        txid = from.txid();
        hlc = from.hlc();
        isMatched = 0 == epoch;
        isPositionUnknown = 0 == position;
        requiresFirstFrame = from.requiresFirstFrame();
        consumedPosition = isMatched ? position : position - 1;
        handledPosition = 0;
        supersededPosition = 0;
        committedPosition = 0;
        committedTxid = 0;
        sampledPosition = 0;
        sampledTxid = 0;
        lastEpoch = 0;
        provenPosition = 0;
        consumedByProof = 0;
        newerPosition = 0;
        deleted = null;
        hasWatermark = false;
    }

    /** Records which entries the log does not have; null if none are known. */
    void onDeleted(final DeletedEntries entries)
    {
        deleted = entries;
        skipDeleted();
    }

    /** Moves past deleted entries that follow the last frame read and include no frame. An idle market may have no later one. */
    private void skipDeleted()
    {
        if (null != deleted && consumedPosition < deleted.position() && txid == deleted.txid() && !isPositionUnknown &&
            (buffered.isEmpty() || buffered.position() > deleted.position()) &&
            (!isWholeEntries || position == deleted.position()) && deleted.includes(epoch, position))
        {
            isMatched = true;
            handledPosition = Math.max(handledPosition, position);
            consumedPosition = deleted.position();
            consumedByProof = consumedPosition;
        }
    }

    /** Returns whether the log has deleted a frame that remains to be delivered. */
    boolean lacksFrames()
    {
        return null != deleted && txid < deleted.txid() && consumedPosition < deleted.position() && !startsAnywhere();
    }

    private boolean startsAnywhere()
    {
        return isPositionUnknown && 0 == txid && !requiresFirstFrame;
    }

    ReadPosition position()
    {
        return new ReadPosition(epoch, position, txid, hlc);
    }

    /** Publishes this market's position. Returns whether the reader has reached {@code lastTxid}, the last committed frame. */
    boolean publishPosition(final ReaderStatusWriter row, final int index, final long lastTxid, final ReadPosition stored)
    {
        final long needed = 0 == position && requiresFirstFrame ? 1 : position; // A node retains nothing for position 0.
        row.market(index, marketId, null == stored ? needed : stored.position(), null == stored ? txid : stored.txid());

        return txid >= lastTxid;
    }

    /** Returns the timestamp of the last delivered frame, or 0 if there is none. */
    long lastHlc()
    {
        return lastHlc;
    }

    /** Returns whether all entries up to a position have been delivered or skipped, in a log that continues what was read. */
    boolean hasConsumed(final long lastPosition)
    {
        return isMatched && lastPosition <= consumedPosition;
    }

    /**
     * Returns whether entries are buffered, or the start position is still unmatched, which it may remain if the log has
     * diverged.
     */
    boolean isWaiting()
    {
        return !buffered.isEmpty() || !isMatched || lacksFrames();
    }

    /** Returns whether the log is known to contain the start position as a committed entry, or to continue it. */
    boolean isMatched()
    {
        return isMatched;
    }

    /** Returns whether the start position is unmatched and lies after {@code lastTxid}, the last committed frame. */
    boolean isAheadOf(final long lastTxid)
    {
        return !isMatched && txid > lastTxid;
    }

    /**
     * Returns the number of frames up to {@code lastTxid} that remain to be delivered.
     *
     * @param isLogRead whether every entry of the log has been read.
     */
    long lagFrames(final long lastTxid, final boolean isLogRead)
    {
        if (buffered.isEmpty())
        {
            return isLogRead && !lacksFrames() ? 0 : Math.max(0, lastTxid - txid);
        }

        // The frames between the start position and the oldest retained entry will never be delivered.
        final long txidBefore = buffered.isFrame() ? buffered.txid() - 1 : Entry.txidBefore(buffered.buffer(), buffered.offset());

        return Math.max(0, lastTxid - Math.max(txid, txidBefore));
    }

    /** Processes this market's next entry in the journal. */
    void onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = Entry.templateId(buffer, offset);
        if (Entry.SUPERSEDED == templateId)
        {
            lastEpoch = 0;
            deleted = null == deleted ? null : deleted.truncateFrom(Entry.position(buffer, offset), Entry.txid(buffer, offset));
            onSuperseded(Entry.position(buffer, offset), Entry.txid(buffer, offset));
        }
        else if (Entry.HISTORY_BASE == templateId)
        {
            lastEpoch = 0;
            provenPosition = 0;
            newerPosition = 0;
            onBase(SnapshotHeadCodec.decodeBase(buffer, offset));
        }
        else
        {
            notePrefix(buffer, offset);
            if (Entry.CEILING_LEASE == templateId)
            {
                // An owner writes a ceiling only after its previous one is committed. On a standby, this is the only evidence of
                // commits in an idle market.
                provenPosition = Math.max(provenPosition, ceilingPosition);
                ceilingPosition = Entry.position(buffer, offset);
            }
            else if (isWholeEntries && Entry.WAL_FRAME != templateId && 0 == Entry.lastTxid(buffer, offset))
            {
                onEntryOfEmptyMarket(templateId, Entry.position(buffer, offset));
            }

            if (Entry.position(buffer, offset) > consumedPosition)
            {
                buffered.add(buffer, offset, length, 0);
            }
        }
    }

    /**
     * An EpochStart is its epoch's first ceiling, and EpochEstablished follows only once it is committed. Without this evidence,
     * a standby's uploader would get no entry of a market that has no frames, and the market could not be rebuilt.
     */
    private void onEntryOfEmptyMarket(final int templateId, final long entryPosition)
    {
        if (Entry.EPOCH_START == templateId)
        {
            ceilingPosition = entryPosition;
        }
        else if (Entry.EPOCH_ESTABLISHED == templateId)
        {
            provenPosition = Math.max(provenPosition, ceilingPosition);
        }
    }

    /** Equivalent to {@link #onEntry} for each frame of the batch. */
    void onBatch(final FrameBatch batch)
    {
        notePrefix(batch.buffer(), batch.offset());
        final long first = Entry.position(batch.buffer(), batch.offset());
        if (first > consumedPosition)
        {
            buffered.add(batch.buffer(), batch.offset(), batch.length(), batch.count());
        }
        else if (first + batch.count() - 1 > consumedPosition)
        {
            batch.rewind();
            while (batch.next())
            {
                onEntry(batch.frame(), 0, batch.frameLength());
            }
        }
    }

    private void onBase(final SnapshotHead head)
    {
        if (0 != supersededPosition && (null == head || !head.chain().isTrimmedAt(supersededPosition)))
        {
            throw divergedAt(supersededPosition);
        }

        supersededPosition = 0;
        if (null == head || !head.isOfEntries())
        {
            buffered.clear(); // A snapshot covers the buffered entries.
        }
        else
        {
            discardTrimmedTail(head.chain(), head.numbers().txid());
        }

        if (null != head)
        {
            onDeleted(new DeletedEntries(head.numbers().position(), head.numbers().txid(), head.chain()));
        }
    }

    /** Discards the buffered control entries in trimmed epochs after the last frame, because they may not be committed. */
    private void discardTrimmedTail(final EpochChain chain, final long lastTxid)
    {
        for (int i = chain.size() - 1; i >= 0 && chain.firstTxid(i) > lastTxid; i--)
        {
            if (chain.isTrimmed(i))
            {
                buffered.truncateFrom(chain.position(i));
            }
        }
    }

    private void notePrefix(final DirectBuffer buffer, final int offset)
    {
        if (0 != supersededPosition)
        {
            throw divergedAt(supersededPosition);
        }

        if (Entry.epoch(buffer, offset) != lastEpoch)
        {
            lastEpoch = Entry.epoch(buffer, offset);
            lastEpochPosition = Entry.position(buffer, offset);
            ceilingPosition = 0;
        }

        committedTxid = Math.max(committedTxid, Entry.committedTxid(buffer, offset));
        if (!isMatched && 0 == newerPosition && Entry.position(buffer, offset) < position &&
            (lastEpoch > epoch || (0 != hlc && Entry.hlc(buffer, offset) > hlc)))
        {
            newerPosition = Entry.position(buffer, offset);
            newerTxidBefore = Entry.txidBefore(buffer, offset);
        }
    }

    private void onSuperseded(final long first, final long firstTxid)
    {
        buffered.truncateFrom(first);
        if (first <= handledPosition)
        {
            if (firstTxid <= txid)
            {
                throw divergedAt(first);
            }

            supersededPosition = first;

            return;
        }

        provenPosition = Math.min(provenPosition, first - 1);
        newerPosition = first <= newerPosition ? 0 : newerPosition;
        if (first <= consumedByProof) // None of these entries was delivered, so there is nothing to undo.
        {
            consumedPosition = first - 1;
            consumedByProof = consumedPosition;
        }
    }

    private ReaderException divergedAt(final long first)
    {
        return ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, name, "has diverged at position " + first +
            ", although position " + handledPosition + " was read: an operator has accepted the loss of the entries in " +
            "between. Undo their effects, and read again from there");
    }

    /** Samples the node's watermarks. They are valid once everything that is in the journal at this moment has been read. */
    void sampleWatermarks(final long byPosition, final long byTxid, final long heartbeatCount)
    {
        sampledHeartbeat = heartbeatCount;
        sampledPosition = byPosition;
        sampledTxid = byTxid;
    }

    void applyWatermarks()
    {
        hasWatermark = true;
        committedPosition = Math.max(committedPosition, sampledPosition);
        committedTxid = Math.max(committedTxid, sampledTxid);
        // If the log has reached the start position, the entry there is compared instead.
        if (!isMatched && 0 != newerPosition && buffered.isEmpty() &&
            (newerPosition <= Math.max(committedPosition, provenPosition) || newerTxidBefore < committedTxid))
        {
            throw replaced("has an entry at position " + newerPosition + " that is newer than the one that was read at " +
                "position " + position);
        }

        // A watermark from before the latest epoch comes from an owner that may not know of the frames that were read.
        final boolean isShort = !isMatched && sampledPosition < position && lastEpoch >= epoch &&
            sampledPosition >= lastEpochPosition && !isLastReadBuffered();
        shortSinceHeartbeat = !isShort ? NEVER : NEVER == shortSinceHeartbeat ? sampledHeartbeat : shortSinceHeartbeat;
        if (isShort && sampledHeartbeat - shortSinceHeartbeat >= SHORT_LOG_HEARTBEATS_MAX)
        {
            throw replaced("has only reached position " + sampledPosition + ", although position " + position + " was read");
        }
    }

    private ReaderException replaced(final String evidence)
    {
        return ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, name, evidence + ": the market was recreated on empty " +
            "disks, the position is from another cluster, or an operator has accepted the loss of entries. Undo what was read, " +
            "and start over");
    }

    /** Returns whether the buffer starts with the last frame read, which the node has stored but may not know to be committed. */
    private boolean isLastReadBuffered()
    {
        return !buffered.isEmpty() && buffered.position() == position && matchesLastRead(buffered.buffer(), buffered.offset());
    }

    private boolean matchesLastRead(final DirectBuffer buffer, final int offset)
    {
        return Entry.epoch(buffer, offset) == epoch && Entry.lastTxid(buffer, offset) == txid &&
            (0 == hlc || Entry.hlc(buffer, offset) == hlc);
    }

    /**
     * Delivers the buffered entries that are committed.
     *
     * @return the number delivered.
     */
    int deliver(final FrameHandler handler, final CommittedFrame frame, final int limit)
    {
        int count = 0;
        while (count < limit && !buffered.isEmpty())
        {
            final long next = buffered.position();
            final boolean isHandled = isCommitted();
            if (!isHandled && !isProven())
            {
                break;
            }

            final boolean isDelivered = isNextFrame() || isWanted(buffered.buffer(), buffered.offset());
            if (isDelivered)
            {
                handler.onFrame(buffered.view(frame, name));
                if (frame.isRefused())
                {
                    return count;
                }

                epoch = buffered.epoch();
                position = next;
                txid = buffered.isFrame() ? buffered.txid() : frame.lastTxid();
                hlc = buffered.hlc();
                lastHlc = hlc;
                count++;
            }
            else if (0 == epoch && 0 != position && next == position + 1)
            {
                // The txid of a live start can lag behind its position, and an idle market has no frame that would correct it.
                txid = Entry.txidBefore(buffered.buffer(), buffered.offset());
            }

            isMatched = true;
            isPositionUnknown = false;
            consumedPosition = next;
            handledPosition = isHandled ? next : Math.max(handledPosition, position);
            consumedByProof = isHandled ? consumedByProof : next;
            final int rest = isDelivered ? Math.min(buffered.restOfBatch(), limit - count) : 0;
            buffered.removeFirst();
            count += deliverRestOfBatch(handler, frame, rest);
            if (frame.isRefused())
            {
                break;
            }
        }

        skipDeleted();
        if (0 == count && hasWatermark && committedTxid > txid && lacksFrames())
        {
            throw retired(name, "txid " + (txid + 1), deleted.txid() + 1); // No later entry may ever reveal the gap.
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
            assert buffered.position() == position + 1 && buffered.txid() == txid + 1 : "market " + name + ": position " +
                buffered.position() + ", txid " + buffered.txid() + " does not follow position " + position + ", txid " + txid;
            handler.onFrame(frame.nextInBatch());
            if (frame.isRefused())
            {
                break;
            }

            consumedPosition = ++position;
            handledPosition = position;
            txid++;
            lastHlc = ++hlc;
            buffered.removeFirst();
        }

        return count;
    }

    /** Returns whether the first buffered entry is simply the next frame. This is the common case, and needs no further check. */
    private boolean isNextFrame()
    {
        return isMatched && buffered.isFrame() && buffered.position() == consumedPosition + 1 && buffered.txid() == txid + 1;
    }

    /** Returns whether an entry is to be delivered. Throws if the entry does not continue what was read. */
    private boolean isWanted(final DirectBuffer buffer, final int offset)
    {
        requireNext(buffered.position(), buffer, offset);
        final boolean isNew = Entry.txid(buffer, offset) > txid;

        return isWholeEntries ? isNew || 0 != position : isNew && isMatched &&
            Entry.WAL_FRAME == Entry.templateId(buffer, offset);
    }

    private boolean isCommitted()
    {
        return buffered.position() <= committedPosition ||
            (buffered.isFrame() ? buffered.txid() - 1 : Entry.txidBefore(buffered.buffer(), buffered.offset())) < committedTxid;
    }

    private boolean isProven()
    {
        return buffered.position() <= provenPosition;
    }

    private void requireNext(final long next, final DirectBuffer buffer, final int offset)
    {
        final long nextEpoch = Entry.epoch(buffer, offset);
        final long txidBefore = Entry.txidBefore(buffer, offset);
        if (isPositionUnknown && !startsAnywhere() && txidBefore > txid)
        {
            throw retired(name, "txid " + (txid + 1), txidBefore + 1);
        }
        else if (!isMatched && !isPositionUnknown && next > position && txidBefore < txid)
        {
            throw replaced("has only reached txid " + txidBefore + " before position " + next + ", although txid " + txid +
                " was read at position " + position);
        }
        else if (next > consumedPosition + 1 && !isPositionUnknown && canCrossGap(nextEpoch, buffer, offset))
        {
            isMatched = true;
        }
        else if (next != consumedPosition + 1 && !isPositionUnknown)
        {
            throw isWholeEntries && isMatched && txid == txidBefore ?
                controlEntriesRetired(next) : retired(name, "position " + (consumedPosition + 1), next);
        }
        else if (isMatched && 0 != position && txidBefore < txid)
        {
            throw ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, name, "has txid " + txidBefore +
                " at position " + consumedPosition + ", not " + txid +
                " as the reader's start position says. Correct the position, or " +
                "start over");
        }

        if (!isMatched && !matchesLastRead(buffer, offset))
        {
            throw ReaderException.of(ReaderException.Code.ANOTHER_HISTORY, name, "has a different entry at position " + next +
                " than the one that was read: " +
                describe(nextEpoch, Entry.txid(buffer, offset), Entry.hlc(buffer, offset)) + ", not " +
                describe(epoch, txid, hlc) +
                ". The market was recreated on empty disks, or an operator has accepted the loss of that entry. Undo what was " +
                "read, and start over");
        }
    }

    private static String describe(final long epoch, final long txid, final long hlc)
    {
        return "txid " + txid + " of epoch " + Epoch.toString(epoch) + (0 == hlc ? "" : ", appended at " + HlcText.instant(hlc));
    }

    static ReaderException retired(final String name, final String missing, final long next)
    {
        return ReaderException.of(ReaderException.Code.RETIRED, name, "has no " + missing +
            " here any more, the next one is " + next + ": retention has deleted the entries in between. Start from the newest " +
            "snapshot, or read from a node that still has them");
    }

    private ReaderException controlEntriesRetired(final long next)
    {
        return ReaderException.of(ReaderException.Code.RETIRED, name, "has no position " + (consumedPosition + 1) +
            " here any more, the next one is " + next + ": retention has deleted control entries in between, but no frame. " +
            "Read from a node that still has them, or start after them, at the position '0 " + (next - 1) + " " + txid + "'");
    }

    /**
     * Returns whether the reader can cross a gap: the gap precedes the txid at which it starts, or contains no frame of any
     * history, as when retention has deleted an idle market's last frame.
     */
    private boolean canCrossGap(final long nextEpoch, final DirectBuffer buffer, final int offset)
    {
        if (0 == position && Entry.txidBefore(buffer, offset) <= txid)
        {
            return true;
        }

        return (!isWholeEntries || Entry.position(buffer, offset) == position + 1) &&
            txid == Entry.txidBefore(buffer, offset) && (0 == epoch || epoch == nextEpoch ||
            (null != deleted && deleted.includes(epoch, position)) ||
            (Entry.EPOCH_START == Entry.templateId(buffer, offset) && epoch == new EpochStartDecoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()).previousEpoch()));
    }
}
