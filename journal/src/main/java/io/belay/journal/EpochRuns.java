package io.belay.journal;

import java.util.Arrays;

import io.belay.wire.Epoch;

/**
 * Maps the txids of a market to their epochs. The frames of an epoch are contiguous, so only the first txid of each run is
 * stored.
 */
final class EpochRuns
{
    private long[] firstTxids = new long[2];
    private long[] epochs = new long[2];
    private int size;

    void add(final long txid, final long epoch)
    {
        if (size > 0 && epochs[size - 1] == epoch)
        {
            return;
        }

        if (size == epochs.length)
        {
            firstTxids = Arrays.copyOf(firstTxids, size * 2);
            epochs = Arrays.copyOf(epochs, size * 2);
        }

        firstTxids[size] = txid;
        epochs[size] = epoch;
        size++;
    }

    long epochOf(final long txid)
    {
        final int run = runOf(txid);

        return run < 0 ? Epoch.NONE : epochs[run];
    }

    /** Returns the index of the run that contains a txid, or -1 if the txid precedes all runs. */
    int runOf(final long txid)
    {
        int run = size - 1;
        while (run >= 0 && firstTxids[run] > txid)
        {
            run--;
        }

        return run;
    }

    void truncateFrom(final long txid)
    {
        while (size > 0 && firstTxids[size - 1] >= txid)
        {
            size--;
        }
    }

    int size()
    {
        return size;
    }

    long firstTxid(final int run)
    {
        return firstTxids[run];
    }

    long epoch(final int run)
    {
        return epochs[run];
    }

    void copyFrom(final EpochRuns source)
    {
        size = 0;
        for (int i = 0; i < source.size; i++)
        {
            add(source.firstTxids[i], source.epochs[i]);
        }
    }
}
