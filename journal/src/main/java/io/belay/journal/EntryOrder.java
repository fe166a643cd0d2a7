package io.belay.journal;

import io.belay.support.api.Internal;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * The rules for which entry may follow which in a market's history.
 */
@Internal
public final class EntryOrder
{
    private EntryOrder()
    {
    }

    /**
     * Checks whether an entry is a valid continuation of a history. The caller checks the position.
     *
     * @param history      the history to which the entry would be appended.
     * @param sessionEpoch the highest epoch that an EpochStart may start.
     * @param buffer       contains the entry.
     * @param offset       the offset of the entry in the buffer.
     * @return false if the epoch or the txid is not the expected one, or if entries of this type are never replicated.
     */
    public static boolean continues(
        final MarketHistory history, final long sessionEpoch, final DirectBuffer buffer, final int offset)
    {
        final long epoch = Entry.epoch(buffer, offset);
        final long txid = Entry.txid(buffer, offset);

        return switch (Entry.templateId(buffer, offset))
        {
            case Entry.WAL_FRAME, FrameBatch.TEMPLATE_ID -> epoch == history.lastEpoch() && txid == history.lastTxid() + 1;
            case Entry.EPOCH_START ->
                epoch > history.lastEpoch() && epoch <= sessionEpoch && txid == history.lastTxid() + 1;
            case Entry.EPOCH_ESTABLISHED, Entry.SNAPSHOT_MARK, Entry.CEILING_LEASE, Entry.CLIENT_SESSION ->
                epoch == history.lastEpoch() && txid == history.lastTxid();
            default -> false; // Superseded and HistoryBase entries are local to one journal.
        };
    }

    public static String describeViolation(final MarketHistory history, final DirectBuffer buffer, final int offset)
    {
        return ", position " + Entry.position(buffer, offset) + ": epoch " +
            Epoch.toString(Entry.epoch(buffer, offset)) + " and txid " + Entry.txid(buffer, offset) +
            " do not follow epoch " + Epoch.toString(history.lastEpoch()) + " and txid " + history.lastTxid();
    }
}
