package io.belay.journal;

import java.util.Arrays;

import io.belay.sbe.wal.Alone;
import io.belay.support.api.PublicApi;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;

/**
 * The epochs of one market's live history, oldest first, similar to Kafka's leader epoch cache. For each epoch the chain records
 * the start position, the replica set, and whether the epoch is <i>established</i>, which means that its EpochStart entry is
 * fsynced at W replicas. Not thread-safe.
 * <p>
 * Old epochs whose entries have been deleted may be {@linkplain #isTrimmed trimmed}: one element then stands for several epochs.
 * <p>
 * An {@code index} parameter ranges from 0, the oldest epoch, to {@code size() - 1}. Accessors do not check it.
 */
@PublicApi
public final class EpochChain
{
    /**
     * The maximum number of epochs sent in one message; only the newest are sent. Without a limit, an owner that restarts
     * repeatedly would build a chain that does not fit into a message.
     */
    public static final int STATED_COUNT_MAX = 128;

    /** The owner's journal id in an element that stands for trimmed epochs. */
    static final long TRIMMED_JOURNAL_ID = 0x4445_4D4D_4952_5400L;

    private int size;
    private long[] epochs = new long[4];
    private long[] positions = new long[4];
    private long[] firstTxids = new long[4];
    private long[] ownerJournalIds = new long[4];
    private long[] standbyJournalIds = new long[4];
    private int[] ownerNodeIds = new int[4];
    private int[] standbyNodeIds = new int[4];
    private int[] ws = new int[4];
    private Alone[] permitHolders = new Alone[4];
    private boolean[] established = new boolean[4];
    private long basePosition;
    private long baseTxid;

    /**
     * Appends an epoch that is not yet established. Call {@link #keptBy} next to complete it.
     *
     * @param epoch            the epoch number.
     * @param position         the position of the epoch's EpochStart entry.
     * @param firstTxid        the first txid that the epoch may assign.
     * @param ownerJournalId   the id of the owner's journal.
     * @param standbyJournalId the id of the standby's journal, or 0 if there is no standby.
     */
    public void add(
        final long epoch,
        final long position,
        final long firstTxid,
        final long ownerJournalId,
        final long standbyJournalId)
    {
        if (size == epochs.length)
        {
            final int capacity = size * 2;
            epochs = Arrays.copyOf(epochs, capacity);
            positions = Arrays.copyOf(positions, capacity);
            firstTxids = Arrays.copyOf(firstTxids, capacity);
            ownerJournalIds = Arrays.copyOf(ownerJournalIds, capacity);
            standbyJournalIds = Arrays.copyOf(standbyJournalIds, capacity);
            ownerNodeIds = Arrays.copyOf(ownerNodeIds, capacity);
            standbyNodeIds = Arrays.copyOf(standbyNodeIds, capacity);
            ws = Arrays.copyOf(ws, capacity);
            permitHolders = Arrays.copyOf(permitHolders, capacity);
            established = Arrays.copyOf(established, capacity);
        }

        epochs[size] = epoch;
        positions[size] = position;
        firstTxids[size] = firstTxid;
        ownerJournalIds[size] = ownerJournalId;
        standbyJournalIds[size] = standbyJournalId;
        ownerNodeIds[size] = 0;
        standbyNodeIds[size] = 0;
        ws[size] = 0;
        permitHolders[size] = Alone.NONE;
        established[size] = false;
        size++;
    }

    /**
     * Sets the placement and the replication settings of the newest epoch.
     *
     * @param ownerNodeId   the owner's node id.
     * @param standbyNodeId the standby's node id, or 0 if there is no standby.
     * @param w             the number of replicas that must fsync a frame before it is committed.
     * @param alone         which party has the permission to run the market degraded, at W=1.
     */
    public void keptBy(final int ownerNodeId, final int standbyNodeId, final int w, final Alone alone)
    {
        ownerNodeIds[size - 1] = ownerNodeId;
        standbyNodeIds[size - 1] = standbyNodeId;
        ws[size - 1] = w;
        permitHolders[size - 1] = alone;
    }

    /**
     * Appends a copy of one epoch of another chain.
     *
     * @param other the source chain.
     * @param index the index of the epoch in the source chain.
     */
    public void addFrom(final EpochChain other, final int index)
    {
        add(
            other.epochs[index],
            other.positions[index],
            other.firstTxids[index],
            other.ownerJournalIds[index],
            other.standbyJournalIds[index]);
        keptBy(other.ownerNodeIds[index], other.standbyNodeIds[index], other.ws[index], other.permitHolders[index]);
        established[size - 1] = other.established[index];
    }

    /**
     * Appends copies of the oldest epochs of another chain.
     *
     * @param other the source chain.
     * @param count the number of epochs to copy.
     */
    public void addFirst(final EpochChain other, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            addFrom(other, i);
        }
    }

    /**
     * Marks an epoch as established. Does nothing if the chain does not contain the epoch.
     *
     * @param epoch the epoch number.
     */
    public void establish(final long epoch)
    {
        final int i = indexOf(epoch);
        if (i >= 0)
        {
            established[i] = true;
        }
    }

    /**
     * Returns whether an entry read from the journal belongs to this history. This is the definition of a <i>live</i> entry.
     *
     * @param buffer contains the entry.
     * @param offset the offset of the entry in the buffer.
     * @return true if the entry has a position after the {@link #base base}, and the chain has the entry's epoch at that
     *         position; false if the entry was superseded, for example.
     */
    public boolean holds(final DirectBuffer buffer, final int offset)
    {
        final long position = Entry.position(buffer, offset);

        return Entry.takesPosition(Entry.templateId(buffer, offset)) && position > basePosition &&
            Entry.epoch(buffer, offset) == epochAt(position);
    }

    /** Returns the epoch of the last element that starts at or before a position, or {@link Epoch#NONE} if there is none. */
    public long epochAt(final long position)
    {
        final int i = indexAt(position);

        return i < 0 ? Epoch.NONE : epochs[i];
    }

    /** Returns the index of the last element that starts at or before a position, or -1 if there is none. */
    int indexAt(final long position)
    {
        int i = size - 1;
        while (i >= 0 && positions[i] > position)
        {
            i--;
        }

        return i;
    }

    /**
     * Merges the epochs before an index into a few {@linkplain #isTrimmed trimmed elements}. The epochs that identify the history
     * remain: its origin, those around each forced promotion, and that of the last frame before the index.
     *
     * @param index the oldest epoch that must remain. The journal must have no entry of an earlier one.
     */
    public void trimBefore(final int index)
    {
        final EpochChain trimmed = TrimmedChains.trim(this, index);
        size = 0;
        addFirst(trimmed, trimmed.size);
    }

    /**
     * Returns whether an element stands for all epochs up to the next element. It has the number, position and txid of the first
     * of them, and no replicas. The first and the last element are never trimmed.
     */
    public boolean isTrimmed(final int index)
    {
        return TRIMMED_JOURNAL_ID == ownerJournalIds[index];
    }

    /**
     * Returns whether the epoch at a position is unknown, because it has been trimmed.
     */
    public boolean isTrimmedAt(final long position)
    {
        final int i = indexAt(position);

        return i >= 0 && i + 1 < size && isTrimmed(i);
    }

    /**
     * Returns whether both the epoch and the position of an entry are within the range of one trimmed element.
     */
    public boolean hasTrimmed(final long epoch, final long position)
    {
        final int i = indexAt(position);

        return isTrimmedAt(position) && epochs[i] <= epoch && epoch < epochs[i + 1];
    }

    /**
     * Removes the epochs that start at or after a position, and clears the base if it is at or after that position.
     *
     * @param position the first superseded position.
     */
    public void truncateFrom(final long position)
    {
        while (size > 0 && positions[size - 1] >= position)
        {
            size--;
        }

        if (position <= basePosition)
        {
            base(0, 0);
        }
    }

    /**
     * Sets the base: the entry after which this journal's history of the market starts. A snapshot replaces everything up to the
     * base, so any entries up to it that remain in the journal are not live.
     *
     * @param position the position of the last entry that the snapshot covers, or 0 if the journal has had every entry.
     * @param txid     the txid of the last frame that the snapshot covers.
     */
    public void base(final long position, final long txid)
    {
        basePosition = position;
        baseTxid = txid;
    }

    /**
     * Returns the position of the {@link #base base}, or 0 if this journal's history started with the market's first entry.
     */
    public long basePosition()
    {
        return basePosition;
    }

    /**
     * Returns the txid of the {@link #base base}, or 0 if this journal's history started with the market's first frame.
     */
    public long baseTxid()
    {
        return baseTxid;
    }

    /** Removes all epochs and clears the base. */
    public void clear()
    {
        size = 0;
        base(0, 0);
    }

    /**
     * Finds an epoch by its number.
     *
     * @param epoch the epoch number.
     * @return the index, or -1 if the chain does not contain the epoch.
     */
    public int indexOf(final long epoch)
    {
        for (int i = size - 1; i >= 0; i--)
        {
            if (epochs[i] == epoch)
            {
                return i;
            }
        }

        return -1;
    }

    /**
     * Returns whether a journal is a replica in the newest epoch, and so has everything that was acknowledged up to that epoch.
     *
     * @param journalId the id of the journal.
     * @return true if the newest epoch names it as the owner's or the standby's journal.
     */
    public boolean isNewestHeldBy(final long journalId)
    {
        return size > 0 && isReplica(size - 1, journalId);
    }

    /**
     * Returns whether a journal has everything that is known to have been acknowledged. The journal need not be a replica in
     * later epochs that are not known to be established, such as an epoch that removes the standby.
     *
     * @param journalId the id of the journal.
     * @return true if it is a replica in the newest epoch or in the newest established epoch.
     */
    public boolean isAllKnownHeldBy(final long journalId)
    {
        final int newest = newestEstablished();

        return isNewestHeldBy(journalId) || (newest >= 0 && isReplica(newest, journalId));
    }

    private boolean isReplica(final int index, final long journalId)
    {
        return journalId == ownerJournalIds[index] || journalId == standbyJournalIds[index];
    }

    /**
     * Returns the index of the newest epoch that is known to be established, or -1 if there is none.
     */
    public int newestEstablished()
    {
        int i = size - 1;
        while (i >= 0 && !established[i])
        {
            i--;
        }

        return i;
    }

    /**
     * Returns whether a journal has the permission to run the market degraded, at W=1. The newest established epoch grants the
     * permission. Any later epoch that does not grant it to the same journal revokes it, because that epoch may have been
     * established without this node's knowledge.
     *
     * @param journalId the id of the journal.
     * @return true if this journal has the permission and no other journal can have it.
     */
    public boolean mayGoAlone(final long journalId)
    {
        final int first = newestEstablished();
        for (int i = first; i >= 0 && i < size; i++)
        {
            if (journalId != permitHolderJournalId(i))
            {
                return false;
            }
        }

        return first >= 0 && 0 != journalId; // 0 also stands for an epoch without a holder.
    }

    /**
     * Returns whether the arbiter may grant a journal the permission to run degraded. The journal must be a replica in an epoch
     * that leaves the decision to the arbiter, and no other journal may have the permission already.
     *
     * @param journalId the id of the journal.
     * @return true if the node may request the permission from the arbiter.
     */
    public boolean mayBeLetAlone(final long journalId)
    {
        final int first = newestEstablished();
        boolean isArbitrated = false;
        for (int i = first; i >= 0 && i < size; i++)
        {
            final boolean isReplicaInEpoch = journalId == ownerJournalIds[i] || journalId == standbyJournalIds[i];
            if (2 == ws[i] && Alone.ARBITER == permitHolders[i] && isReplicaInEpoch)
            {
                isArbitrated = true;
            }
            else if (journalId != permitHolderJournalId(i))
            {
                return false;
            }
        }

        return isArbitrated;
    }

    /**
     * Returns which replica of the newest established epoch currently has the permission to run degraded.
     *
     * @return {@link Alone#OWNER} or {@link Alone#STANDBY}; {@link Alone#ARBITER} if the arbiter decides; or {@link Alone#NONE}
     *         if neither has it, which includes the case that a later epoch may have given it to another journal.
     */
    public Alone alone()
    {
        final int newest = newestEstablished();
        if (newest < 0)
        {
            return Alone.NONE;
        }

        final long owner = ownerJournalIds[newest];
        final long standby = standbyJournalIds[newest];
        if (mayGoAlone(owner))
        {
            return Alone.OWNER;
        }

        if (mayGoAlone(standby))
        {
            return Alone.STANDBY;
        }

        return mayBeLetAlone(owner) || mayBeLetAlone(standby) ? Alone.ARBITER : Alone.NONE;
    }

    private long permitHolderJournalId(final int index)
    {
        return switch (1 == ws[index] ? Alone.OWNER : permitHolders[index])
        {
            case OWNER -> ownerJournalIds[index];
            case STANDBY -> standbyJournalIds[index];
            default -> 0;
        };
    }

    /**
     * Returns the index of the oldest epoch that is sent in a message; see {@link #STATED_COUNT_MAX}.
     */
    public int firstStated()
    {
        int first = size;
        while (first > 0 && size - first < STATED_COUNT_MAX && !isTrimmed(first - 1))
        {
            first--;
        }

        return first;
    }

    /**
     * Returns the number of epochs.
     */
    public int size()
    {
        return size;
    }

    /**
     * Returns whether the chain has no epochs.
     */
    public boolean isEmpty()
    {
        return 0 == size;
    }

    /**
     * Returns the number of the epoch at an index.
     */
    public long epoch(final int index)
    {
        return epochs[index];
    }

    /**
     * Returns the position of the EpochStart entry of the epoch at an index.
     */
    public long position(final int index)
    {
        return positions[index];
    }

    /**
     * Returns the first txid that the epoch at an index may assign.
     */
    public long firstTxid(final int index)
    {
        return firstTxids[index];
    }

    /**
     * Returns the id of the owner's journal in the epoch at an index.
     */
    public long ownerJournalId(final int index)
    {
        return ownerJournalIds[index];
    }

    /**
     * Returns the id of the standby's journal in the epoch at an index, or 0 if that epoch has no standby.
     */
    public long standbyJournalId(final int index)
    {
        return standbyJournalIds[index];
    }

    /**
     * Returns the owner's node id in the epoch at an index.
     */
    public int ownerNodeId(final int index)
    {
        return ownerNodeIds[index];
    }

    /**
     * Returns the standby's node id in the epoch at an index, or 0 if that epoch has no standby.
     */
    public int standbyNodeId(final int index)
    {
        return standbyNodeIds[index];
    }

    /**
     * Returns W, the number of replicas that must fsync a frame, for the epoch at an index.
     */
    public int w(final int index)
    {
        return ws[index];
    }

    /**
     * Returns the party to which the epoch at an index gives the permission to run degraded.
     */
    public Alone alone(final int index)
    {
        return permitHolders[index];
    }

    /**
     * Returns whether the epoch at an index is known to be established.
     */
    public boolean isEstablished(final int index)
    {
        return established[index];
    }
}
