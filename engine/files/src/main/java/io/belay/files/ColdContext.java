package io.belay.files;

import io.belay.fanout.BelayReader;
import io.belay.files.cold.ColdConfig;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.FileSpool;
import io.belay.files.cold.GuardedStore;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import static java.lang.System.Logger.Level.WARNING;

/**
 * The dependencies shared by the threads that write to a cold tier.
 *
 * @param config          the configuration of the process.
 * @param node            the node whose markets are uploaded.
 * @param driverDirectory the directory of that node's media driver.
 * @param rateLimiter            the rate limiter shared by all transfers.
 * @param state           the state of the backup.
 * @param log             receives messages for the operator; called from any thread.
 * @param current         supplies the configuration as of the last reload.
 */
record ColdContext(FilesConfig config, BackedUpNode node, String driverDirectory, RateLimiter rateLimiter, BackupState state,
    System.Logger log, Supplier<FilesConfig> current)
{
    ColdConfig coldOf(final String market)
    {
        return current.get().cold().forMarket(market);
    }

    BelayReader.Context reader()
    {
        return config.reader(driverDirectory);
    }

    /** Creates an upload target that spools into the named subdirectory, and deletes that subdirectory's previous content. */
    ColdTarget newTarget(final SegmentStore store, final String spoolName) throws IOException
    {
        final Path spools = new FilesDirectory(config.directory()).spools().resolve(spoolName);
        IoUtil.delete(spools.toFile(), true);
        Files.createDirectories(spools);
        final AtomicLong count = new AtomicLong();

        return new ColdTarget(config.cold(), store,
            () -> new FileSpool(spools.resolve(Long.toString(count.incrementAndGet())), rateLimiter), node.snapshots(),
            rateLimiter);
    }

    GuardedStore guard(final SegmentStore store)
    {
        return new GuardedStore(store, this::mayDelete, state.corrupt, log);
    }

    boolean mayDelete(final String objectName)
    {
        final ObjectName object = ObjectName.parse(objectName);
        if (null == object)
        {
            return current.get().cold().mayDelete();
        }

        final String market = state.names.get(object.marketId());

        return null != market && coldOf(market).mayDelete();
    }

    /** Records that an object is corrupt. Returns false if that was already known. */
    boolean markCorrupt(final ObjectName name, final String message)
    {
        final boolean isNew = state.corrupt.add(name.toString());
        if (isNew)
        {
            log.log(WARNING,
                "WARNING found a corrupt object, which will be uploaded again if the node still has its data: " + message);
        }

        return isNew;
    }
}
