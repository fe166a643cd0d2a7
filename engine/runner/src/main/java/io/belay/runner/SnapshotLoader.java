package io.belay.runner;

import io.belay.fanout.BelayReader;
import io.belay.fanout.MarketSnapshot;
import io.belay.fanout.ReaderException;
import io.belay.support.thread.Interrupts;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableLong;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Finds the snapshot from which a replica starts. A reader reports a damaged one to its node, which sets it aside and downloads
 * the other node's copy. Until that has arrived, an older snapshot or none will do, if the node has the frames after it.
 */
final class SnapshotLoader
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private SnapshotLoader()
    {
    }

    /** Returns null if the replica starts with an empty state. */
    static MarketSnapshot open(
        final Replica.Context config, final Supplier<BelayReader.Context> readers, final System.Logger logger)
    {
        try
        {
            return BelayReader.newestSnapshot(readers.get(), config.market);
        }
        catch (final ReaderException damage)
        {
            if (ReaderException.Code.DAMAGED != damage.code() || null != config.server)
            {
                throw damage;
            }

            logger.log(WARNING, "waits for its node to provide another snapshot, because " + damage.getMessage());
            final long startNs = System.nanoTime();
            while (System.nanoTime() - startNs < config.connectTimeout.toNanos() && !Interrupts.isPending())
            {
                LockSupport.parkNanos(RETRY_NS);
                MarketSnapshot snapshot = null;
                try
                {
                    snapshot = BelayReader.newestSnapshot(readers.get(), config.market);
                    if (hasNextFrame(readers.get(), config.market, snapshot))
                    {
                        return snapshot;
                    }
                }
                catch (final ReaderException ex)
                {
                    logger.log(System.Logger.Level.DEBUG, "has no usable snapshot yet", ex);
                }

                CloseHelper.close(snapshot);
            }

            throw damage;
        }
    }

    private static boolean hasNextFrame(final BelayReader.Context context, final String market, final MarketSnapshot snapshot)
    {
        final long expectedTxid = null == snapshot ? 1 : snapshot.position().txid() + 1;
        final MutableLong txid = new MutableLong(expectedTxid);
        try (BelayReader reader =
            BelayReader.connect(null == snapshot ? context : context.positions(Map.of(market, snapshot.position()))))
        {
            reader.await((frame) -> txid.set(frame.txid()), 1, RETRY_NS);
        }

        return expectedTxid == txid.get();
    }
}
