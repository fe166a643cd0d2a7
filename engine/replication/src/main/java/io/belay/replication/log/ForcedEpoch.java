package io.belay.replication.log;

import io.belay.clock.Hlc;
import io.belay.journal.EpochAllocator;
import io.belay.journal.EpochChain;
import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;
import io.belay.replication.MarketDefinition;
import io.belay.sbe.wal.Claim;
import org.agrona.DirectBuffer;

/**
 * Makes a node the owner of a market in a rebuilt journal, whose id no epoch names. The new epoch is that of a promotion with
 * accepted loss: it has W=1, and its number is so far ahead that nodes of the lost site step down if they return.
 */
public final class ForcedEpoch
{
    private ForcedEpoch()
    {
    }

    /**
     * Appends the EpochStart and EpochEstablished entries. The caller must fsync the journal.
     *
     * @param journal      a journal that no node has open.
     * @param marketId     the id of a market that has entries in the journal.
     * @param nodeId       the id of the node that will run on the journal.
     * @param highestEpoch the market's highest known epoch, in any branch of its history.
     * @param nowMs        the Unix time in milliseconds.
     * @return the new epoch.
     */
    public static long append(
        final Journal journal, final long marketId, final int nodeId, final long highestEpoch, final long nowMs)
    {
        final MarketHistory history = journal.markets().get(marketId);
        final EpochAllocator epochs =
            new EpochAllocator(nodeId, Math.max(highestEpoch, history.highestEpoch()), journal.journalId());
        epochs.skipFarAhead();
        epochs.next();

        final EntryNumbers numbers = new EntryNumbers();
        numbers.marketId = marketId;
        numbers.epoch = epochs.current();
        numbers.position = history.lastPosition() + 1;
        numbers.txid = history.lastTxid() + 1;
        numbers.committedTxid = history.lastTxid();
        final long ms = Math.max(nowMs, Math.max(history.ceilingMs(), Hlc.millis(history.lastHlc())) + 1);
        numbers.hlc = Hlc.of(ms, 0);
        final EntryPublisher entries = new EntryPublisher(nodeId);
        final Term term = Term.degraded(Claim.FORCED, partner(history.chain(), nodeId));
        append(journal, entries.epochStart(numbers, term, history, ms, journal.journalId(), 0));

        numbers.position++;
        numbers.txid--;
        numbers.hlc = Hlc.of(ms, 1);
        append(journal, entries.established(numbers, journal.journalId(), 0));

        return numbers.epoch;
    }

    /** Returns the intended standby: the other node of the market's last replica set, or {@link MarketDefinition#NOBODY}. */
    private static int partner(final EpochChain chain, final int nodeId)
    {
        final int last = chain.size() - 1;
        if (last < 0 || MarketDefinition.NOBODY == chain.standbyNodeId(last))
        {
            return MarketDefinition.NOBODY;
        }

        return nodeId == chain.standbyNodeId(last) ? chain.ownerNodeId(last) : chain.standbyNodeId(last);
    }

    private static void append(final Journal journal, final DirectBuffer entry)
    {
        journal.append(entry, 0, entry.capacity());
    }
}
