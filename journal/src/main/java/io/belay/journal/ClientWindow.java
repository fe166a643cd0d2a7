package io.belay.journal;

import java.util.function.Consumer;

/**
 * The last frames of one client in one market, in the order of their txids.
 * <pre>
 *   dropped          | slack                  | window
 *   only the highest | held, and not answered | answered
 *   sequence is kept | from                   | from
 *  ------------------+------------------------+-----------------> txid
 *                    ^ HELD_MAX back          ^ WINDOW back
 * </pre>
 * Everything that left the window raises the floor, below which nothing is called new. When a dead tail is taken away,
 * the slack comes back into the window: so the answers are a function of the live history alone as long as at most
 * {@link ClientWindows#WINDOW} frames of a client die at once. When more die, the floor stays higher than it would have
 * to be, and never becomes lower.
 */
final class ClientWindow
{
    static final int HELD_MAX = 2 * ClientWindows.WINDOW;

    private final long clientId;
    private final FrameRing frames = new FrameRing();
    private final Incarnations incarnations = new Incarnations();
    private final boolean isWhole;
    private long droppedSequence;
    private long droppedTxid;
    private long highestSequence;
    /** No frame after this txid has a sequence at or below an earlier one. */
    private long unorderedTxid;

    /** For {@link OldestFrames} alone. */
    long oldestTxidKey;
    /** For {@link OldestFrames} alone. */
    boolean isQueued;

    /** Whole: no frame that the client had before is unknown. */
    ClientWindow(final long clientId, final boolean isWhole)
    {
        this.clientId = clientId;
        this.isWhole = isWhole;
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

    boolean isFull()
    {
        return HELD_MAX == frames.size();
    }

    void dropOldest()
    {
        frames.removeOldest();
        droppedSequence = Math.max(droppedSequence, frames.removedSequence());
        droppedTxid = frames.removedTxid();
    }

    /** Drops the oldest frame to stay within the market's limit, and releases unused memory. */
    void evictOldest()
    {
        dropOldest();
        frames.trim();
    }

    /** What was dropped before, where this was kept elsewhere. */
    void dropped(final long sequence, final long txid)
    {
        droppedSequence = sequence;
        droppedTxid = txid;
        highestSequence = sequence;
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

    /** Index of a frame that is answered from, or -1. */
    int indexOf(final long sequence)
    {
        if (sequence > highestSequence)
        {
            return -1;
        }

        // Retries arrive in order, so the search resumes where the previous one ended.
        final int oldest = Math.max(0, frames.size() - ClientWindows.WINDOW);
        final int previous = frames.lastReadIndex();
        final boolean isResumed =
            previous > oldest && frames.txid(previous) > unorderedTxid && frames.sequence(previous) <= sequence;

        return frames.indexOf(sequence, isResumed ? previous : oldest);
    }

    /** What there is to say of a sequence that has no index. */
    Remembered absent(final long sequence)
    {
        if (!isWhole)
        {
            return Remembered.FORGOTTEN;
        }

        return sequence > highestSequence || sequence > floor() ? Remembered.NEW : Remembered.TOO_OLD;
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

    void begin(final long incarnation, final long position, final long txid)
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

    /** The incarnation that made a frame of this client; 0 when it is not known. */
    long makerOf(final long txid)
    {
        return incarnations.makerOf(txid);
    }

    long clientId()
    {
        return clientId;
    }

    boolean isWhole()
    {
        return isWhole;
    }

    int size()
    {
        return frames.size();
    }

    long highestSequence()
    {
        return highestSequence;
    }

    long floor()
    {
        return highestSequenceBefore(frames.size() - ClientWindows.WINDOW);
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

    /** When the client last did something, in the market's own time. */
    long lastTxid()
    {
        final long frame = 0 == frames.size() ? droppedTxid : frames.newestTxid();

        return Math.max(frame, incarnations.lastTxid());
    }

    /** Whether nothing of this client is left in the live history. */
    boolean isBlank()
    {
        return 0 == frames.size() && 0 == droppedTxid && incarnations.isEmpty();
    }

    ClientWindow copy()
    {
        final ClientWindow copy = new ClientWindow(clientId, isWhole);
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
