package io.belay.bench.fanout;

import java.util.concurrent.locks.LockSupport;

import io.belay.bench.load.AllocationMeter;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;

/**
 * A reader on a thread of its own, which does nothing with the frames but see that each comes once and in order.
 */
final class TimedReader implements Runnable
{
    private static final int BATCH = 256;
    private static final long WAIT_NS = 50_000_000;

    private final Thread thread = new Thread(this, "reader");
    private final FrameHandler handler = this::onFrame;
    private final AllocationMeter allocated = new AllocationMeter();
    private final ReadSpec spec;
    private final FrameTimes times;
    private final boolean isNoting;
    private final boolean isStopping;
    private long lastTxid;
    private long frames;
    private long startNs;
    private long timeNs;
    /** Its thread came to the end: an error, such as too little memory, ends it without one. */
    private boolean isWhole;
    private volatile boolean isConnected;
    private RuntimeException failure;

    /**
     * @param spec       of all readers.
     * @param times      that say when to end.
     * @param isNoting   whether this one notes them.
     * @param isStopping whether it polls no more once it has got a frame.
     */
    TimedReader(final ReadSpec spec, final FrameTimes times, final boolean isNoting, final boolean isStopping)
    {
        this.spec = spec;
        this.times = times;
        this.isNoting = isNoting;
        this.isStopping = isStopping;
    }

    void start()
    {
        thread.start();
    }

    boolean isConnecting()
    {
        return !isConnected && thread.isAlive();
    }

    /** Waits for its end; what it found may be asked then. */
    void join() throws InterruptedException
    {
        thread.join();
        if (!isWhole)
        {
            throw new LoadException("a reader failed behind txid " + lastTxid +
                (null == failure ? ", as its thread has said" : ": " + failure), failure);
        }
    }

    @Override
    public void run()
    {
        final BelayReader.Context context = new BelayReader.Context()
            .aeronDirectoryName(spec.aeronDirectory())
            .node(LocalCluster.OWNER)
            .markets(spec.market())
            .liveOnly(0 == spec.lastTxid());
        try (BelayReader reader = BelayReader.connect(context))
        {
            isConnected = true;
            while (!hasEnded())
            {
                if (isStopping && frames > 0)
                {
                    LockSupport.parkNanos(WAIT_NS);
                }
                else
                {
                    reader.await(handler, BATCH, WAIT_NS);
                }
            }

            timeNs = System.nanoTime() - startNs;
            isWhole = true;
        }
        catch (final RuntimeException ex)
        {
            failure = ex;
        }
    }

    private boolean hasEnded()
    {
        return times.hasEnded() || (spec.lastTxid() > 0 && lastTxid >= spec.lastTxid());
    }

    private void onFrame(final CommittedFrame frame)
    {
        final long txid = frame.txid();
        if (isNoting)
        {
            times.note(txid, System.nanoTime());
        }

        if (0 == frames)
        {
            startNs = System.nanoTime(); // As for the reader of Aeron Archive.
        }
        else if (lastTxid + 1 != txid)
        {
            throw new LoadException("txid " + txid + " came behind " + lastTxid);
        }

        lastTxid = txid;
        frames++;
        if (0 == spec.lastTxid()) // Only live readers report their allocation.
        {
            allocated.count();
        }
    }

    long frames()
    {
        return frames;
    }

    ReadResult result(final long fewestFrames)
    {
        return new ReadResult(fewestFrames, allocated.median(), allocated.looks(), timeNs);
    }
}
