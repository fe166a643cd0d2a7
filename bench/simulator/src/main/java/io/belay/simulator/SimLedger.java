package io.belay.simulator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.belay.replication.MarketDefinition;
import io.belay.sbe.client.OutcomeKind;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Records every append that clients send and the outcome that they receive. Invariants: each append has one correct outcome, each
 * durable append has one frame, and no acknowledged frame is superseded.
 */
final class SimLedger
{
    private final Map<Long, SimMarket> markets = new LinkedHashMap<>();
    private final List<SimAppend> appends = new ArrayList<>();
    /** Trading processes by client id. */
    private final Long2ObjectHashMap<SimTrader> traders = new Long2ObjectHashMap<>();
    private final LongHashSet outputClients = new LongHashSet();
    private boolean areClocksFarApart;
    private long baseCount;

    void add(final MarketDefinition definition)
    {
        markets.put(definition.marketId(), new SimMarket(definition));
    }

    void add(final SimTrader trader)
    {
        traders.put(trader.clientId, trader);
    }

    /** Returns whether a frame comes from a production client, which numbers its appends itself. */
    boolean isTraders(final SimEntry frame)
    {
        return traders.containsKey(frame.clientId);
    }

    void addOutputClient(final long clientId)
    {
        outputClients.add(clientId);
    }

    /** Returns whether a frame is an output of a replicated state machine, which {@link SimRunnerHistory} checks. */
    boolean isOutput(final SimEntry frame)
    {
        return outputClients.contains(frame.clientId);
    }

    /** Returns a key that identifies a frame's append among those of all clients. */
    long keyOf(final SimEntry frame)
    {
        return isTraders(frame) || isOutput(frame) ? frame.clientId + frame.clientSequence : frame.clientSequence;
    }

    /** Returns a market, or null if it does not exist. */
    SimMarket market(final long marketId)
    {
        return markets.get(marketId);
    }

    Iterable<SimMarket> markets()
    {
        return markets.values();
    }

    SimAppend append(final SimClient client, final long marketId, final boolean isStale)
    {
        final SimAppend append = new SimAppend(appends.size() + 1, markets.get(marketId), client, isStale);
        appends.add(append);

        return append;
    }

    SimAppend append(final long sequence)
    {
        return appends.get((int)sequence - 1);
    }

    /**
     * Returns whether timestamps must also exceed those of superseded entries. They need not once clocks are so far apart that an
     * owner refuses its standby's timestamps.
     */
    boolean risesOverDeadEntries()
    {
        return !areClocksFarApart;
    }

    void onClocksFarApart()
    {
        areClocksFarApart = true;
    }

    /** Records that the history of a market on some disk continues from a snapshot. */
    void onBase()
    {
        baseCount++;
    }

    long baseCount()
    {
        return baseCount;
    }

    /**
     * Checks an entry that its owner sends.
     *
     * @return whether the entry is new, rather than retransmitted.
     */
    boolean onSent(final SimEntry entry, final SimHistory own)
    {
        final SimMarket market = markets.get(entry.marketId);
        if (market.identify(entry, "sent") != entry)
        {
            return false;
        }

        if (entry.isFrame() && isTraders(entry))
        {
            Property.S4.check(!own.hasAppend(market, keyOf(entry)), () -> "an append is applied again: " + entry);
            traders.get(entry.clientId).onNumbered(entry);
        }
        else if (entry.isFrame() && !isOutput(entry))
        {
            final SimAppend append = append(entry.clientSequence);
            Property.S4.check(null == append.entry || append.isRepeated || isOfDeposed(entry, append.entry),
                () -> append + " is numbered again: " + entry);
            Property.S4.check(!own.hasAppend(market, append.sequence), () -> append + " is applied again: " + entry);
            Property.S9.check(null == append.outcome || append.isRepeated,
                () -> append + " is numbered after its outcome: " + entry);
            Property.S9.check(!append.isStale, () -> append + " was sent in a session of a dead process: " + entry);
            Property.S8.check(append.text().equals(entry.text()) && append.market == market,
                () -> append + " does not match " + entry + " '" + entry.text() + "'");
            final SimEntry last = market.lastAcknowledged();
            Property.S16.check(null == last || isOfDeposed(entry, last) || own.frame(market, last.txid) != last ||
                entry.hlc > last.hlc,
                () -> entry + " has no higher timestamp than the last acknowledged frame: " + last);
            append.entry = entry;
            entry.incarnation =
                append.isRepeated || append.isForged || 0 == append.incarnation ? Long.MAX_VALUE : append.incarnation;
        }

        return true;
    }

    /** Returns whether an entry has an older epoch than another. Such an entry of a deposed owner is never committed. */
    private static boolean isOfDeposed(final SimEntry entry, final SimEntry other)
    {
        return Long.compareUnsigned(entry.epoch, other.epoch) < 0;
    }

    void onSuperseded(final SimEntry dead, final String where)
    {
        final SimMarket market = markets.get(dead.marketId);
        Property.S1.check(!dead.isFrame() || !market.isAcknowledged(dead),
            () -> where + " supersedes an acknowledged frame: " + dead);
        Property.S5.check(!dead.isEpochStart() || !market.epoch(dead.epoch).isEstablished,
            () -> where + " supersedes an established epoch: " + dead);
    }

    SimAppend onOutcome(
        final SimClient client,
        final long sequence,
        final OutcomeKind kind,
        final long epoch,
        final long txid,
        final long hlc)
    {
        final SimAppend append = append(sequence);
        final boolean isLate = append.client != client; // The outcome of an attempt by an earlier incarnation.
        Property.S9.check(!isLate || append.isRepeated, () -> append + ": the outcome went to another client");
        Property.S9.check(isLate || null == append.outcome, () -> append + " has a second outcome " + kind);
        Property.S9.check(append.isRepeated || append.isForged ||
            (OutcomeKind.REFUSED != kind) == (null != append.entry), () -> append + " is " + kind);
        if (append.isForged && !isLate)
        {
            Property.S9.check(OutcomeKind.DURABLE != kind, () -> "a different payload with a known sequence is acknowledged");
            append.endForgery();

            return append;
        }

        append.outcome = isLate ? append.outcome : kind;
        if (OutcomeKind.DURABLE == kind)
        {
            final SimEntry frame = append.market.frame(epoch, txid);
            Property.S9.check(null != frame && sequence == frame.clientSequence && (0 == hlc || hlc == frame.hlc),
                () -> append + " is acknowledged as txid " + txid + ", timestamp " + hlc + ", which is " + frame);
            append.entry = frame;
            append.market.acknowledge(frame);
        }

        return append;
    }

    List<SimAppend> unanswered()
    {
        return appends.stream().filter((append) -> !append.isAnswered()).toList();
    }

    /** Checks, once all faults are healed, that a history contains every acknowledged frame at its txid. */
    void assertAcknowledgedIn(final SimHistory history, final SimMarket market)
    {
        for (final SimEntry promised : market.acknowledged())
        {
            final SimEntry frame = history.frame(market, promised.txid);
            Property.S1.check(frame == promised, () -> promised + " is lost; its txid is " + frame);
        }

        for (final SimEntry frame : history.frames(market))
        {
            if (isTraders(frame))
            {
                traders.get(frame.clientId).checkStored(frame);
                continue;
            }

            final SimAppend append = append(frame.clientSequence);
            Property.S9.check(OutcomeKind.REFUSED != append.outcome || append.isRepeated,
                () -> append + " was refused but is stored");
        }
    }
}
