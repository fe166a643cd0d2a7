package io.belay.files.cold;

import java.io.IOException;
import java.util.List;

import io.belay.fanout.Archive;
import io.belay.fanout.ReadPosition;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.wire.MarketId;

/** A cold tier for readers that come too late for their node. */
public final class ColdArchive implements Archive
{
    private final SegmentStore store;

    /**
     * @param store of one reader.
     */
    public ColdArchive(final SegmentStore store)
    {
        this.store = store;
    }

    /** From the beginning means from where there is no gap any more. */
    @Override
    public Entries open(final String market, final ReadPosition from) throws IOException
    {
        final ColdHistory history = new ColdHistory(store, ObjectName.list(store, MarketId.of(market), 0));
        final boolean isFromBeginning = 0 == from.position() && 0 == from.txid();
        for (final ColdHistory.Run run : history.runs())
        {
            final ColdHistory.Piece piece = isFromBeginning ? null : history.firstPiece(run, (head) ->
                0 == from.position() ? head.lastTxid() > from.txid() : head.lastPosition() > from.position());
            if (null != piece)
            {
                return history.read(run, 0 == from.position() ? piece.name().first() : from.position());
            }
        }

        return isFromBeginning && !history.runs().isEmpty() ?
            history.read(history.runs().get(history.runs().size() - 1), 0) : new RunReader(store, List.of(), 0);
    }
}
