package io.belay.files.cold;

import java.io.IOException;
import java.util.List;

import io.belay.fanout.Archive;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.SegmentHead;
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
    private final List<ColdHistory.Piece> pieces;
    private final long from;
    private final long rangeLength;
    private int nextPiece;
    private ColdHistory.Piece piece;
    private SegmentReader reader;
    private boolean isStarted;
    private long position;
    private long epoch;
    private long txid;
    private long hlc;

    RunReader(final SegmentStore store, final List<ColdHistory.Piece> pieces, final long from)
    {
        this(store, pieces, from, SegmentStore.TO_THE_END);
    }

    RunReader(final SegmentStore store, final List<ColdHistory.Piece> pieces, final long from, final long rangeLength)
    {
        this.store = store;
        this.pieces = pieces;
        this.from = from;
        this.rangeLength = rangeLength;
    }

    @Override
    public DirectBuffer next() throws IOException
    {
        while (null != reader || nextPiece < pieces.size())
        {
            if (null == reader)
            {
                piece = pieces.get(nextPiece++);
                reader = new SegmentReader(store, piece.name(), rangeLength);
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

    /** Returns whether the next entry is in an object that is not open yet. */
    boolean isBetweenPieces()
    {
        return null == piece || position == piece.last();
    }

    /** Verifies the rest of the open object and releases its memory. Returns the header of the next object. */
    SegmentHead finishPiece() throws IOException
    {
        while (null != reader)
        {
            if (null == reader.next())
            {
                close();
            }
        }

        return SegmentHead.of(store, pieces.get(nextPiece).name());
    }

    private DirectBuffer follow(final DirectBuffer entry) throws CorruptObjectException
    {
        require(!isStarted || (txid == Entry.txidBefore(entry, 0) && hlc <= Entry.hlc(entry, 0) &&
            (Entry.EPOCH_START == Entry.templateId(entry, 0) ? epoch < Entry.epoch(entry, 0) : epoch == Entry.epoch(entry, 0))));
        isStarted = true;
        position = Entry.position(entry, 0);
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
