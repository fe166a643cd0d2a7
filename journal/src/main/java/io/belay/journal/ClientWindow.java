package io.belay.journal;

import io.belay.wire.FrameBatch;

import java.util.function.Consumer;

/**
 * One client's part of a market's deduplication table: its most recent frames, in txid order.
 * <pre>
 *   dropped           | slack                  | window
 *   only the highest  | stored, but not used   | used for
 *   sequence is kept  | for lookups            | lookups
 * --------------------+------------------------+-----------------&gt; txid
 *                     ^ 2 * WINDOW frames ago  ^ WINDOW frames ago
 * </pre>
 * <p>
 * The <i>floor</i> is the highest client sequence that has left the window. A sequence at or below the floor is never reported as
 * new. When a tail of the log is superseded, frames move from the slack back into the window. Lookups therefore depend only on
 * the live history, provided that at most {@link ClientWindows#WINDOW} frames of a client are superseded at once. If more are,
 * the floor stays higher than necessary, but is never too low.
 * <p>
 * With enlarged {@link DeduplicationLimits}, lookups use all stored frames, and a frame is also kept while its sequence is within
 * the span of the highest one. The sequences that a client has in flight never differ by more than its window, so a dropped frame
 * is not in flight, even if later frames are superseded. A client that appends to many markets in turn needs no more memory.
 */
final class ClientWindow
{
    static final int CAPACITY = 2 * ClientWindows.WINDOW;

    private final long clientId;
    private final FrameRing frames = new FrameRing();
    private final Incarnations incarnations = new Incarnations();
    private final boolean isComplete;
    private long droppedSequence;
    private long droppedTxid;
    private long highestSequence;
    /** After this txid, client sequences are strictly increasing and higher than all earlier ones. */
    private long unorderedTxid;

    /** Used only by {@link OldestFrameHeap}. */
    long oldestTxidKey;
    /** Used only by {@link OldestFrameHeap}. */
    boolean isQueued;

    /** Creates an empty window, which is complete only if the client is known to have no earlier frames. */
    ClientWindow(final long clientId, final boolean isComplete)
    {
        this.clientId = clientId;
        this.isComplete = isComplete;
    }

    void add(final long sequence, final long txid, final int crc)
    {
        frames.add(sequence, txid, crc);
        if (sequence > highestSequence)
        {
            highestSequence = sequence;
        }
        else
        {
            unorderedTxid = txid;
        }
    }

    /** Adds the frames of a batch, whose sequences are above all earlier ones. */
    void addAll(final long firstSequence, final long firstTxid, final FrameBatch batch)
    {
        frames.addAll(firstSequence, firstTxid, batch);
        highestSequence = firstSequence + batch.count() - 1;
    }

    /**
     * Drops the frames that new ones displace, and returns their number.
     *
     * @param count        the number of new frames, at most {@link #CAPACITY}.
     * @param lastSequence the highest sequence among them.
     */
    int makeRoom(final int count, final long lastSequence, final DeduplicationLimits limits)
    {
        final int before = frames.size();
        dropDownTo(limits.clientFramesMax() - count, Long.MAX_VALUE);
        dropDownTo(CAPACITY - count, Math.max(highestSequence, lastSequence) - limits.sequenceSpan());

        return before - frames.size();
    }

    private void dropDownTo(final int size, final long sequenceMax)
    {
        while (frames.size() > size && frames.removeOldestRun(frames.size() - size, sequenceMax) > 0)
        {
            onDropped();
        }
    }

    private void onDropped()
    {
        droppedSequence = Math.max(droppedSequence, frames.removedSequence());
        droppedTxid = frames.removedTxid();
    }

    /** Drops the oldest frame to stay within the market's limit, and releases unused memory. */
    void evictOldest()
    {
        frames.removeOldest();
        onDropped();
        frames.trim();
    }

    /** Restores the highest dropped sequence and the last dropped txid of a window that is being decoded. */
    void restoreDropped(final long sequence, final long txid)
    {
        droppedSequence = sequence;
        droppedTxid = txid;
        highestSequence = sequence;
    }

    /** Removes the references to txids after the given one that a rollback would leave. The dropped sequence remains. */
    void limitDropped(final long txid)
    {
        droppedTxid = Math.min(droppedTxid, txid);
        if (incarnations.droppedTxid() > txid)
        {
            incarnations.drop(0, 0);
        }
    }

    void supersedeFrom(final long position, final long txid)
    {
        incarnations.truncateFrom(position);
        if (0 == frames.size() || frames.newestTxid() < txid)
        {
            return;
        }

        int live = 0;
        while (frames.txid(live) < txid)
        {
            live++;
        }

        highestSequence = highestSequenceBefore(live);
        frames.truncate(live);
        assert 0 == live || frames.newestTxid() < txid :
            "txid " + frames.newestTxid() + " remains after superseding from txid " + txid;
        frames.trim();
    }

    private long highestSequenceBefore(final int index)
    {
        long highest = droppedSequence;
        for (int i = 0; i < index; i++)
        {
            highest = Math.max(highest, frames.sequence(i));
        }

        return highest;
    }

    /** Returns the index of the frame with this client sequence, or -1 if the frame is not in the window. */
    int indexOf(final long sequence, final DeduplicationLimits limits)
    {
        if (sequence > highestSequence)
        {
            return -1;
        }

        // Retries arrive in order, so the search resumes where the previous one ended.
        final int oldest = windowStart(limits);
        final int previous = frames.lastReadIndex();
        final boolean isResumed = previous > oldest && frames.sequence(previous) <= sequence;
        final boolean mayBeEarlier = !isResumed || frames.txid(previous) <= unorderedTxid;
        final int index = isResumed ? frames.indexOf(sequence, previous) : -1;

        return index < 0 && mayBeEarlier ? frames.indexOf(sequence, oldest) : index;
    }

    private int windowStart(final DeduplicationLimits limits)
    {
        return limits.isEnlarged() ? 0 : Math.max(0, frames.size() - ClientWindows.WINDOW);
    }

    /** Classifies a client sequence that {@link #indexOf} did not find. */
    Remembered classifyAbsent(final long sequence, final DeduplicationLimits limits)
    {
        if (!isComplete)
        {
            return Remembered.FORGOTTEN;
        }

        return sequence > highestSequence || sequence > floor(limits) ? Remembered.NEW : Remembered.TOO_OLD;
    }

    long sequence(final int index)
    {
        return frames.sequence(index);
    }

    long txid(final int index)
    {
        return frames.txid(index);
    }

    int crc(final int index)
    {
        return frames.crc(index);
    }

    void beginIncarnation(final long incarnation, final long position, final long txid)
    {
        incarnations.add(incarnation, position, txid);
    }

    Incarnations incarnations()
    {
        return incarnations;
    }

    long incarnation()
    {
        return incarnations.highest();
    }

    /** Returns the incarnation of this client that appended the frame, or 0 if it is unknown. */
    long incarnationOf(final long txid)
    {
        return incarnations.incarnationOf(txid);
    }

    long clientId()
    {
        return clientId;
    }

    boolean isComplete()
    {
        return isComplete;
    }

    int size()
    {
        return frames.size();
    }

    long highestSequence()
    {
        return highestSequence;
    }

    long floor(final DeduplicationLimits limits)
    {
        return highestSequenceBefore(windowStart(limits));
    }

    long droppedSequence()
    {
        return droppedSequence;
    }

    long droppedTxid()
    {
        return droppedTxid;
    }

    long oldestTxid()
    {
        return frames.txid(0);
    }

    /** Returns the market's txid at the client's last activity, which is a frame or the start of an incarnation. */
    long lastTxid()
    {
        final long frame = 0 == frames.size() ? droppedTxid : frames.newestTxid();

        return Math.max(frame, incarnations.lastTxid());
    }

    /** Returns whether the live history contains nothing from this client. */
    boolean isEmpty()
    {
        return 0 == frames.size() && 0 == droppedTxid && incarnations.isEmpty();
    }

    ClientWindow copy()
    {
        final ClientWindow copy = new ClientWindow(clientId, isComplete);
        copy.frames.copyFrom(frames);
        copy.incarnations.copyFrom(incarnations);
        copy.droppedSequence = droppedSequence;
        copy.droppedTxid = droppedTxid;
        copy.highestSequence = highestSequence;
        copy.unorderedTxid = unorderedTxid;

        return copy;
    }

    /** See {@link HeapLayout}. */
    void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(incarnations);
        frames.listHotObjects(list);
    }
}
