package io.belay.files.cold;

import java.io.IOException;
import java.util.List;

import io.belay.fanout.Archive;
import io.belay.fanout.ReadPosition;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.wire.MarketId;

/** Serves entries from a cold tier to a reader whose node has already deleted them. */
public final class ColdArchive implements Archive
{
    private final SegmentStore store;

    /**
     * Creates an archive.
     *
     * @param store an object store used by this archive's reader only.
     */
    public ColdArchive(final SegmentStore store)
    {
        this.store = store;
    }

    /** Opens the entries from a position onward. A request to read from the beginning starts after the last gap. */
    @Override
    public Entries open(final String market, final ReadPosition from) throws IOException
    {
        final ColdHistory history = new ColdHistory(store, ObjectName.list(store, MarketId.of(market), 0));
        final boolean isFromBeginning = 0 == from.position() && 0 == from.txid() && !ReadPosition.before(1).equals(from);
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
