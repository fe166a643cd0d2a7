package io.belay.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.belay.fanout.BelayReader;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.FileSpool;
import io.belay.files.cold.GuardedStore;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.Pace;
import io.belay.files.store.SegmentStore;
import org.agrona.IoUtil;

/**
 * What the threads that write a cold tier share.
 *
 * @param config          of the process.
 * @param node            whose markets are uploaded.
 * @param driverDirectory of that node's media driver.
 * @param pace            of all transfers.
 * @param state           of the backup.
 * @param log             takes messages for the operator, from any thread.
 */
record ColdContext(FilesConfig config, NodeHere node, String driverDirectory, Pace pace, BackupState state, Consumer<String> log)
{
    BelayReader.Context reader()
    {
        return config.reader(driverDirectory);
    }

    /** Empties the spool folder of that name. */
    ColdTarget newTarget(final SegmentStore store, final String spoolName) throws IOException
    {
        final Path spools = new FilesFolder(config.folder()).spools().resolve(spoolName);
        IoUtil.delete(spools.toFile(), true);
        Files.createDirectories(spools);
        final AtomicLong count = new AtomicLong();

        return new ColdTarget(config.cold(), store,
            () -> new FileSpool(spools.resolve(Long.toString(count.incrementAndGet())), pace), node.snapshots(), pace);
    }

    GuardedStore guard(final SegmentStore store)
    {
        return new GuardedStore(store, config.cold().deletes(), state.corrupt, log);
    }

    /** Returns false if that was known. */
    boolean markCorrupt(final ObjectName name, final String message)
    {
        final boolean isNew = state.corrupt.add(name.toString());
        if (isNew)
        {
            log.accept("WARNING a corrupt object is uploaded again if the node still has its data: " + message);
        }

        return isNew;
    }
}
