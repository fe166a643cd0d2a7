package io.belay.simulator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.wire.Epoch;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Everything that was ever written for one market, on any disk: its epochs, its committed frames and its acknowledged frames.
 */
final class SimMarket
{
    final MarketDefinition definition;
    /** The epochs, in the order in which they started. */
    final List<SimEpoch> epochs = new ArrayList<>();
    private final Long2ObjectHashMap<SimEpoch> byNumber = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<SimEntry> acknowledged = new Long2ObjectHashMap<>();
    private final List<SimEntry> committed = new ArrayList<>();
    private SimEntry lastAcknowledged;
    private long changedTxid = Long.MAX_VALUE;

    SimMarket(final MarketDefinition definition)
    {
        this.definition = definition;
    }

    SimEpoch epoch(final long number)
    {
        return byNumber.get(number);
    }

    /** Returns the frame with this txid in an epoch, or null. */
    SimEntry frame(final long epoch, final long txid)
    {
        final SimEpoch made = byNumber.get(epoch);

        return null == made ? null : made.frame(txid);
    }

    /**
     * Registers an observed entry, and checks that an epoch starts once and that each position of an epoch has one entry. A
     * number that no disk has stored may be reused, since no node can know that it was used before.
     *
     * @return the previously registered instance of the entry, or the entry itself if it is new.
     */
    SimEntry identify(final SimEntry entry, final String where)
    {
        final SimEpoch epoch = byNumber.get(entry.epoch);
        if (entry.isEpochStart() && (null == epoch || !epoch.start().isSame(entry)))
        {
            Property.S6.check(null == epoch || !epoch.isStored(),
                () -> Epoch.toString(entry.epoch) + " starts twice, " + where + ": " + entry + " and " + epoch.start());
            final SimEpoch begun = new SimEpoch(entry);
            epochs.remove(epoch);
            epochs.add(begun);
            byNumber.put(entry.epoch, begun);

            return entry;
        }

        Property.S6.check(null != epoch, () -> entry + " belongs to an epoch that has not started, " + where);
        final SimEntry same = epoch.at(entry.position);
        if (null != same && same.isSame(entry))
        {
            return same;
        }

        if (null != same)
        {
            (entry.isIntact() ? Property.S3 : Property.S8).check(0 == same.disks,
                () -> "two entries have the same position, " + where + ": " + entry + " and " + same);
        }

        epoch.put(entry);

        return entry;
    }

    /** Returns the epochs and positions of a chain, including the trimmed ones. Each epoch start names its predecessor. */
    EpochChain untrimmed(final EpochChain chain)
    {
        final EpochChain whole = new EpochChain();
        for (int i = 0; i < chain.size(); i++)
        {
            whole.addFrom(chain, i);
            final Deque<SimEntry> starts = new ArrayDeque<>();
            long number = chain.isTrimmed(i) ? epoch(chain.epoch(i + 1)).start().previousEpoch() : Epoch.NONE;
            while (number > chain.epoch(i))
            {
                starts.push(epoch(number).start());
                number = starts.peek().previousEpoch();
            }
            starts.forEach((start) -> whole.add(start.epoch, start.position, start.txid, 0, 0));
        }

        return whole;
    }

    void forgetDisk(final int disk)
    {
        epochs.forEach((epoch) -> epoch.forgetDisk(disk));
    }

    void acknowledge(final SimEntry frame)
    {
        final SimEntry other = acknowledged.put(frame.txid, frame);
        Property.S1.check(null == other || other == frame,
            () -> "one txid was acknowledged twice: " + frame + " and " + other);
        lastAcknowledged = null == lastAcknowledged || frame.txid > lastAcknowledged.txid ? frame : lastAcknowledged;
    }

    boolean isAcknowledged(final SimEntry frame)
    {
        return acknowledged.get(frame.txid) == frame;
    }

    Iterable<SimEntry> acknowledged()
    {
        return acknowledged.values();
    }

    /** Returns the acknowledged frame with the highest txid, or null. */
    SimEntry lastAcknowledged()
    {
        return lastAcknowledged;
    }

    /** Records that the contents of a disk have changed from a txid on. */
    void changed(final long fromTxid)
    {
        changedTxid = Math.min(changedTxid, fromTxid);
    }

    /**
     * Returns the committed frames. A frame is committed permanently once it, and the start of an epoch, have been on all
     * replicas of that epoch. Frames of later epochs do not count, so that an earlier epoch with W=1 commits nothing of an epoch
     * with W=2.
     */
    List<SimEntry> committed(final SimWorld world)
    {
        if (changedTxid != Long.MAX_VALUE)
        {
            final long fromTxid = Math.max(1, changedTxid);
            changedTxid = Long.MAX_VALUE;
            for (final SimEpoch epoch : epochs)
            {
                if (isStartOnAllReplicas(world, epoch))
                {
                    commit(world, epoch, fromTxid);
                }
            }
        }

        return committed;
    }

    private boolean isStartOnAllReplicas(final SimWorld world, final SimEpoch epoch)
    {
        for (final int nodeId : epoch.start().holders)
        {
            if (!world.durable(nodeId).hasStart(this, epoch.number))
            {
                return false;
            }
        }

        return true;
    }

    private void commit(final SimWorld world, final SimEpoch epoch, final long fromTxid)
    {
        for (long txid = fromTxid; txid <= committed.size(); txid++)
        {
            final SimEntry other = onAllDisks(world, epoch, txid, false);
            final SimEntry frame = committed.get((int)txid - 1);
            Property.S5.check(null == other || other == frame,
                () -> "two frames were committed under one txid: " + other + " and " + frame);
        }

        SimEntry next;
        while (null != (next = onAllDisks(world, epoch, committed.size() + 1L, true)))
        {
            committed.add(next);
        }
    }

    /**
     * Returns the frame that all replicas of an epoch have at a txid, or null. A disk that has replaced one of the epoch's
     * journals does not count, whatever it contains.
     */
    private SimEntry onAllDisks(
        final SimWorld world, final SimEpoch epoch, final long txid, final boolean isEver)
    {
        final SimEntry start = epoch.start();
        SimEntry first = null;
        for (int i = 0; i < start.holders.size(); i++)
        {
            final SimHistory holder = world.durable(start.holders.get(i));
            final long journalId = start.journalIds.get(i);
            final SimEntry frame =
                isEver ? holder.frameEver(this, txid, journalId) : holder.frame(this, txid, journalId);
            if (null == frame || frame.epoch > epoch.number || (null != first && frame != first))
            {
                return null;
            }

            first = frame;
        }

        return first;
    }

    /** Returns whether a frame is on all replicas of some epoch that has at least {@code w} replicas. */
    boolean isOnDisks(final SimWorld world, final SimEntry frame, final int w)
    {
        for (int i = epochs.size() - 1; i >= 0; i--)
        {
            final List<Integer> holders = epochs.get(i).start().holders;
            if (holders.size() >= w &&
                holders.stream().allMatch((nodeId) -> world.durable(nodeId).frame(this, frame.txid) == frame))
            {
                return true;
            }
        }

        return false;
    }

    @Override
    public String toString()
    {
        return definition.name();
    }
}
