package io.belay.simulator;

import io.belay.clock.Hlc;
import io.belay.journal.EpochChain;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.wire.Epoch;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The durable contents of one disk, read incrementally from its journal. Invariants: positions and txids have no gaps, timestamps
 * increase, no append occurs twice, and no acknowledged frame is superseded.
 */
final class SimHistory
{
    private final SimLedger ledger;
    private final int disk;
    private final String name;
    private final Map<SimMarket, Live> byMarket = new HashMap<>();
    private Journal journal;
    private long nextSequence = 1;

    /** The live entries of one market. */
    private static final class Live
    {
        private final List<SimEntry> entries = new ArrayList<>();
        private final List<SimEntry> frames = new ArrayList<>();
        private final LongHashSet appends = new LongHashSet();
        /** For each client, its newest incarnation. */
        private final Long2LongHashMap incarnations = new Long2LongHashMap(0);
        /** Epochs whose start is on this disk, or was on a disk that this one replaced. */
        private final LongHashSet starts = new LongHashSet();
        /** The frames that this disk and its predecessors have lost, by journal id and txid. */
        private final Map<Long, Long2ObjectHashMap<SimEntry>> lost = new HashMap<>();
        private long highestHlc;
        private long ceilingMs;
        private boolean hasBase;

        void lose(final long journalId)
        {
            final Long2ObjectHashMap<SimEntry> ofJournal =
                lost.computeIfAbsent(journalId, (id) -> new Long2ObjectHashMap<>());
            frames.forEach((frame) -> ofJournal.put(frame.txid, frame));
            hasBase = false;
            clear();
            highestHlc = 0;
            ceilingMs = 0;
        }

        private void clear()
        {
            entries.clear();
            frames.clear();
            appends.clear();
            incarnations.clear();
        }
    }

    SimHistory(final int nodeId, final SimLedger ledger, final Journal journal)
    {
        name = "journal " + nodeId;
        disk = 1 << nodeId;
        this.ledger = ledger;
        this.journal = journal;
        ledger.markets().forEach((market) -> byMarket.put(market, new Live()));
    }

    /** Switches to a reopened journal with the same entries. */
    void onRestart(final Journal reopened)
    {
        journal = reopened;
    }

    /** Switches to a journal that has lost some or all of its entries. */
    void onReplaced(final Journal rest)
    {
        byMarket.forEach((market, live) ->
        {
            market.forgetDisk(disk);
            live.lose(journal.journalId());
        });
        nextSequence = 1;
        journal = rest;
        refresh();
    }

    /** Returns the clock ceiling of the live history, in milliseconds. */
    long ceilingMs(final SimMarket market)
    {
        return byMarket.get(market).ceilingMs;
    }

    /** Returns the epoch of the last live entry, or {@link Epoch#NONE} if there is none. */
    long lastEpoch(final SimMarket market)
    {
        final List<SimEntry> entries = byMarket.get(market).entries;

        return entries.isEmpty() ? Epoch.NONE : entries.get(entries.size() - 1).epoch;
    }

    /** Returns the start of the first live epoch above the given one. */
    SimEntry startAfter(final SimMarket market, final long epoch)
    {
        return byMarket.get(market).entries.stream().filter((entry) -> entry.epoch > epoch).findFirst().orElseThrow();
    }

    long lastPosition(final SimMarket market)
    {
        return byMarket.get(market).entries.size();
    }

    /** Returns the live frame with a txid, or null. */
    SimEntry frame(final SimMarket market, final long txid)
    {
        final List<SimEntry> frames = byMarket.get(market).frames;

        return txid > 0 && txid <= frames.size() ? frames.get((int)txid - 1) : null;
    }

    /** Returns the live frame with a txid, or null if there is none or the disk has a different journal. */
    SimEntry frame(final SimMarket market, final long txid, final long journalId)
    {
        return journalId == journal.journalId() ? frame(market, txid) : null;
    }

    /**
     * Returns the live frame with a txid, or else the frame that the given journal had before its disk lost it or was replaced.
     */
    SimEntry frameEver(final SimMarket market, final long txid, final long journalId)
    {
        final SimEntry frame = frame(market, txid, journalId);
        final Long2ObjectHashMap<SimEntry> lost = byMarket.get(market).lost.get(journalId);

        return null == frame && null != lost ? lost.get(txid) : frame;
    }

    List<SimEntry> frames(final SimMarket market)
    {
        return byMarket.get(market).frames;
    }

    boolean hasAppend(final SimMarket market, final long key)
    {
        return byMarket.get(market).appends.contains(key);
    }

    /** Returns whether an epoch has started in the live history, on this disk or on one that it replaced. */
    boolean hasStart(final SimMarket market, final long epoch)
    {
        return byMarket.get(market).starts.contains(epoch);
    }

    /** Returns whether the history continues from a snapshot, and so may lack entries that its owner has sent. */
    boolean hasBase(final SimMarket market)
    {
        return byMarket.get(market).hasBase;
    }

    String describe(final SimMarket market)
    {
        return byMarket.get(market).entries.stream().filter((entry) -> !entry.isFrame())
            .map((entry) -> entry + (entry.isEpochStart() ? " " + entry.holders : "")).toList().toString();
    }

    void refresh()
    {
        if (journal.durableSequence() >= nextSequence)
        {
            try (JournalReader reader = journal.newReader(nextSequence))
            {
                reader.poll((sequence, buffer, offset, length) ->
                {
                    onEntry(SimEntry.of(buffer, offset, length));

                    return true;
                }, Integer.MAX_VALUE);
                nextSequence = reader.nextSequence();
            }
        }
    }

    private void onEntry(final SimEntry found)
    {
        final SimMarket market = ledger.market(found.marketId);
        final Live live = byMarket.get(market);
        if (found.isSuperseded())
        {
            supersede(market, live, found);

            return;
        }

        if (found.isBase())
        {
            continueFromSnapshot(market, live, found);

            return;
        }

        final SimEntry entry = market.identify(found, name);
        check(live, entry);
        add(market, live, entry);
    }

    private void add(final SimMarket market, final Live live, final SimEntry entry)
    {
        entry.disks |= disk;
        entry.disksEver |= disk;
        market.epoch(entry.epoch).isEstablished |= !entry.isEpochStart();
        live.highestHlc = Math.max(live.highestHlc, entry.hlc);
        live.entries.add(entry);
        if (entry.isFrame())
        {
            checkOrder(live, entry);
            live.frames.add(entry);
            Property.S4.check(live.appends.add(ledger.keyOf(entry)), () -> name + " contains an append twice: " + entry);
            Property.S4.check(entry.incarnation >= live.incarnations.get(entry.clientId),
                () -> name + " contains " + entry + " of a client that was replaced");
            market.changed(entry.txid);
        }
        else if (entry.isEpochStart())
        {
            live.starts.add(entry.epoch);
            market.changed(1);
        }
        else if (entry.isClientIncarnation())
        {
            final long before = live.incarnations.put(entry.clientId, entry.clientSequence);
            Property.S4.check(before < entry.clientSequence, () -> name + " contains " + entry + " after a later one");
        }

        live.ceilingMs = Math.max(live.ceilingMs, entry.ceilingMs);
    }

    /**
     * Checks that a production client's appends keep their order despite retries, and follow those of its earlier incarnations.
     */
    private void checkOrder(final Live live, final SimEntry frame)
    {
        if (!ledger.isTraders(frame))
        {
            return;
        }

        for (int i = live.frames.size() - 1; i >= 0; i--)
        {
            final SimEntry before = live.frames.get(i);
            if (before.clientId == frame.clientId)
            {
                final int incarnation = SimTrader.incarnationOf(frame);
                final int previousIncarnation = SimTrader.incarnationOf(before);
                Property.S4.check(
                    previousIncarnation < incarnation ||
                    (previousIncarnation == incarnation && before.clientSequence < frame.clientSequence),
                    () -> name + " contains " + frame + ", '" + frame.text() + "', after '" + before.text() +
                        "' of the same client");

                return;
            }
        }
    }

    /**
     * Continues the history from a snapshot. Entries that the snapshot covers count as stored, and its head must describe the
     * true history.
     */
    private void continueFromSnapshot(final SimMarket market, final Live live, final SimEntry base)
    {
        final EpochChain chain = market.untrimmed(base.history().chain());
        final List<SimEntry> covered = new ArrayList<>();
        for (int i = 0; i < chain.size(); i++)
        {
            final SimEpoch epoch = market.epoch(chain.epoch(i));
            final long end = i + 1 < chain.size() ? chain.position(i + 1) : base.position + 1;
            for (long position = chain.position(i); position < end; position++)
            {
                final SimEntry entry = null == epoch ? null : epoch.at(position);
                Property.S13.check(null != entry && position == covered.size() + 1,
                    () -> name + " continues from " + base + ", whose history does not belong to " + market);
                covered.add(entry);
            }
        }

        final SimEntry last = covered.get(covered.size() - 1);
        // A summary of control entries may replace no frame.
        final List<SimEntry> frames = covered.stream().filter(SimEntry::isFrame).toList();
        final boolean hasFrames = live.frames.size() >= frames.size() &&
            IntStream.range(0, frames.size()).allMatch((i) -> frames.get(i).isSame(live.frames.get(i)));
        Property.S13.check(
            (hasFrames || last.isFrame() || base.isPlaceholder()) && frames.size() == base.txid && last.position == base.position,
            () -> name + " continues from " + base + ", but the entry at that position is " + last);
        final List<SimEntry> dead = new ArrayList<>(live.entries);
        dead.removeAll(covered);
        dead.forEach((entry) -> ledger.onSuperseded(entry, name));
        live.clear();
        live.hasBase = true;
        covered.forEach((entry) -> add(market, live, entry));
        market.changed(1);
        ledger.onBase();
    }

    private void check(final Live live, final SimEntry entry)
    {
        final SimEntry last = live.entries.isEmpty() ? null : live.entries.get(live.entries.size() - 1);
        final Supplier<String> about = () -> name + " contains " + entry + " after " + last;
        Property.S4.check(entry.position == live.entries.size() + 1, about);
        Property.S4.check(
            entry.txid == live.frames.size() + (entry.isFrame() || entry.isEpochStart() ? 1 : 0), about);
        Property.S6.check(null == last ? entry.isEpochStart() :
            entry.isEpochStart() ? entry.epoch > last.epoch : entry.epoch == last.epoch, about);
        final long below = ledger.risesOverDeadEntries() ? live.highestHlc : null == last ? 0 : last.hlc;
        Property.S16.check(entry.hlc > below, () -> about.get() + ": timestamp " + entry.hlc + " does not increase");
        Property.S16.check(Hlc.millis(entry.hlc) <= Math.max(live.ceilingMs, entry.ceilingMs),
            () -> about.get() + ": timestamp is above the clock ceiling " + live.ceilingMs);
    }

    private void supersede(final SimMarket market, final Live live, final SimEntry superseded)
    {
        Property.S4.check(
            superseded.position <= live.entries.size(), () -> name + " supersedes nothing: " + superseded);
        while (live.entries.size() >= superseded.position)
        {
            final SimEntry dead = live.entries.remove(live.entries.size() - 1);
            if (dead.isFrame())
            {
                live.frames.remove(live.frames.size() - 1);
                live.appends.remove(ledger.keyOf(dead));
            }
            else if (dead.isEpochStart())
            {
                live.starts.remove(dead.epoch);
            }
            else if (dead.isClientIncarnation())
            {
                live.incarnations.clear();
                live.entries.stream().filter(SimEntry::isClientIncarnation)
                    .forEach((incarnation) -> live.incarnations.put(incarnation.clientId, incarnation.clientSequence));
            }

            ledger.onSuperseded(dead, name);
        }

        Property.S4.check(superseded.txid == live.frames.size() + 1, () -> name + ": wrong txid in " + superseded);
        market.changed(superseded.txid);
    }
}
