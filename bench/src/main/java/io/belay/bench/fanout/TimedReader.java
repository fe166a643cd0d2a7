package io.belay.bench.fanout;

import java.util.concurrent.locks.LockSupport;

import io.belay.bench.load.AllocationMeter;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;

/**
 * A reader on its own thread that only verifies that each frame arrives exactly once and in order.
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
    private final boolean isRecording;
    private final boolean isStopping;
    private long lastTxid;
    private long frames;
    private long startNs;
    private long timeNs;
    /**
     * Whether the thread completed normally. An Error such as OutOfMemoryError ends the thread without setting {@link #failure}.
     */
    private boolean hasCompleted;
    private volatile boolean isConnected;
    private RuntimeException failure;

    /**
     * Creates a reader without starting it.
     *
     * @param spec       the parameters shared by all readers.
     * @param times      signals when to stop.
     * @param isRecording   whether this reader records delivery times.
     * @param isStopping whether this reader stops polling after its first frame.
     */
    TimedReader(final ReadSpec spec, final FrameTimes times, final boolean isRecording, final boolean isStopping)
    {
        this.spec = spec;
        this.times = times;
        this.isRecording = isRecording;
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

    /** Waits for the thread to finish. The results may be read afterwards. */
    void join() throws InterruptedException
    {
        thread.join();
        if (!hasCompleted)
        {
            throw new LoadException("a reader failed after txid " + lastTxid +
                (null == failure ? "; see the error that its thread printed" : ": " + failure), failure);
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
            hasCompleted = true;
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
        if (isRecording)
        {
            times.recordTime(txid, System.nanoTime());
        }

        if (0 == frames)
        {
            startNs = System.nanoTime(); // Timing starts at the first frame, as it does for the Aeron Archive reader.
        }
        else if (lastTxid + 1 != txid)
        {
            throw new LoadException("txid " + txid + " is out of order; the previous txid was " + lastTxid);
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
        return new ReadResult(fewestFrames, allocated.median(), allocated.sampleCount(), timeNs);
    }
}
