package io.belay.journal;

import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.Consumer;

/**
 * What is committed of one market's log. Written by the threads that own and store the market, looked at by any. For the owner
 * a commit costs one store.
 * <p>
 * A standby learns of a commit from the frames and heartbeats behind it, and a node that keeps the market no more learns nothing.
 * A mark is of the journal as it is: whoever reads that goes by it once all is read that is there now.
 */
public final class Watermarks
{
    private static final Mirror NOBODY = new Mirror()
    {
        @Override
        public void onNearCommit()
        {
            // Nobody looks.
        }

        @Override
        public void onCommitted(final long position)
        {
            // Nobody looks.
        }

        @Override
        public void onFrameCommitted(final long txid)
        {
            // Nobody looks.
        }
    };

    private static final AtomicLongFieldUpdater<Watermarks> POSITION =
        AtomicLongFieldUpdater.newUpdater(Watermarks.class, "committedPosition");
    private static final AtomicLongFieldUpdater<Watermarks> TXID =
        AtomicLongFieldUpdater.newUpdater(Watermarks.class, "committedTxid");

    // Release stores: a fence per market would wait for each of its cache misses in turn.
    private volatile long committedPosition;
    private volatile long committedTxid;
    private Mirror mirror = NOBODY;

    /** Shows the marks to other processes. */
    public interface Mirror
    {
        /** One disk has the next entries, and the other one will in a moment. On the owner's thread. */
        void onNearCommit();

        /**
         * On the owner's thread.
         *
         * @param position up to which all is committed; 0 when this node does not know any more.
         */
        void onCommitted(long position);

        /**
         * On the thread of whoever stores the market.
         *
         * @param txid of the last frame that is known to be committed.
         */
        void onFrameCommitted(long txid);
    }

    /**
     * Before the threads run that set the marks.
     *
     * @param shown to whom they are told.
     */
    public void mirror(final Mirror shown)
    {
        mirror = shown;
    }

    /**
     * By the owner: a disk has everything up to a position.
     *
     * @param position of the entry.
     */
    public void stored(final long position)
    {
        if (position > committedPosition)
        {
            mirror.onNearCommit();
        }
    }

    /**
     * By the owner: all up to a position is committed.
     *
     * @param position of the entry; 0 when another node owns the market now, and this one does not know any more.
     */
    public void commit(final long position)
    {
        if (position != committedPosition)
        {
            POSITION.lazySet(this, position);
            mirror.onCommitted(position);
        }
    }

    /**
     * By whoever stores the market: a frame is known to be committed, and held here.
     *
     * @param txid of the frame.
     */
    public void commitFrame(final long txid)
    {
        if (txid != committedTxid)
        {
            TXID.lazySet(this, txid);
            mirror.onFrameCommitted(txid);
        }
    }

    /**
     * @return the position up to which all is committed, as this node's owner knows it; 0 when another node owns the market.
     */
    public long committedPosition()
    {
        return committedPosition;
    }

    /**
     * @return the last frame that is known to be committed and stored here.
     */
    public long committedTxid()
    {
        return committedTxid;
    }

    /** See {@link HeapLayout}. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(mirror);
    }
}
