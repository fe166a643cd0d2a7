package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;

/**
 * One epoch of a market as its owner wrote it: the epoch start and the entries after it.
 */
final class SimEpoch
{
    final long number;
    /** Whether any disk has stored an entry after the start, which shows that the epoch was established. */
    boolean isEstablished;
    /** The process instance that wrote the last entry. */
    long makerInstance;
    private final List<SimEntry> entries = new ArrayList<>();

    SimEpoch(final SimEntry start)
    {
        number = start.epoch;
        entries.add(start);
    }

    SimEntry start()
    {
        return entries.get(0);
    }

    /** Returns the entry at a position, or null. */
    SimEntry at(final long position)
    {
        final long index = position - start().position;

        return index >= 0 && index < entries.size() ? entries.get((int)index) : null;
    }

    SimEntry frame(final long txid)
    {
        for (int i = entries.size() - 1; i >= 0; i--)
        {
            final SimEntry entry = entries.get(i);
            if (entry.isFrame() && entry.txid == txid)
            {
                return entry;
            }
        }

        return null;
    }

    /** Appends an entry, or replaces one that no disk has stored. */
    void put(final SimEntry entry)
    {
        final int index = (int)(entry.position - start().position);
        Property.S4.check(index > 0 && index <= entries.size(), () -> entry + " leaves a gap after " + entries);
        if (index == entries.size())
        {
            entries.add(entry);
        }
        else
        {
            entries.set(index, entry);
        }
    }

    /** Returns whether any entry of the epoch is on a disk. */
    boolean isStored()
    {
        for (final SimEntry entry : entries)
        {
            if (0 != entry.disks)
            {
                return true;
            }
        }

        return false;
    }

    void forgetDisk(final int disk)
    {
        entries.forEach((entry) -> entry.disks &= ~disk);
    }
}
