package io.belay.files.cold;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;

import io.belay.fanout.Archive;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.SegmentReader;
import io.belay.files.store.SegmentStore;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Reads the pieces of a run in order, and checks that each entry continues the previous one in epoch, txid and timestamp. */
final class RunReader implements Archive.Entries
{
    private final SegmentStore store;
    private final Iterator<ColdHistory.Piece> pieces;
    private final long from;
    private ColdHistory.Piece piece;
    private SegmentReader reader;
    private boolean isStarted;
    private long epoch;
    private long txid;
    private long hlc;

    RunReader(final SegmentStore store, final List<ColdHistory.Piece> pieces, final long from)
    {
        this.store = store;
        this.pieces = pieces.iterator();
        this.from = from;
    }

    @Override
    public DirectBuffer next() throws IOException
    {
        while (null != reader || pieces.hasNext())
        {
            if (null == reader)
            {
                piece = pieces.next();
                reader = new SegmentReader(store, piece.name());
                require(!isStarted || epoch == reader.head().previousEpoch());
            }

            final DirectBuffer entry = reader.next();
            if (null == entry)
            {
                close();
            }
            else if (Entry.position(entry, 0) >= from && Entry.position(entry, 0) <= piece.last())
            {
                return follow(entry);
            }
        }

        return null;
    }

    private DirectBuffer follow(final DirectBuffer entry) throws CorruptObjectException
    {
        require(!isStarted || (txid == Entry.txidBefore(entry, 0) && hlc <= Entry.hlc(entry, 0) &&
            (Entry.EPOCH_START == Entry.templateId(entry, 0) ? epoch < Entry.epoch(entry, 0) : epoch == Entry.epoch(entry, 0))));
        isStarted = true;
        epoch = Entry.epoch(entry, 0);
        txid = Entry.lastTxid(entry, 0);
        hlc = Entry.hlc(entry, 0);

        return entry;
    }

    private void require(final boolean isContiguous) throws CorruptObjectException
    {
        if (!isContiguous)
        {
            throw new CorruptObjectException(store, piece.name(), "does not continue after txid " + txid + " of epoch " +
                Epoch.toString(epoch) + ": this object or the previous one belongs to another cluster");
        }
    }

    @Override
    public void close()
    {
        CloseHelper.close(reader);
        reader = null;
    }
}
