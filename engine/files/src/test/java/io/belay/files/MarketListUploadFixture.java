package io.belay.files;

import io.belay.files.cold.ColdConfig;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import io.belay.support.internal.log.Loggers;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs a {@link MarketListUpload} on the caller's thread. Its periodic comparison is so rare that no result depends on time. */
public final class MarketListUploadFixture
{
    private final MarketListUpload upload;

    public MarketListUploadFixture(
        final Path nodeDirectory, final Supplier<Map<String, BackedUpNode.MarketStatus>> status, final SegmentStore store)
    {
        final FilesConfig config = new FilesConfig("node", nodeDirectory.resolve("files"), "", "", Map.of(), null,
            ColdConfig.of(TimeUnit.DAYS.toNanos(1), 2, 0), 0, 0, null, null);
        final BackedUpNode node = new BackedUpNode(nodeDirectory, () -> status.get().keySet(), status);
        upload = new MarketListUpload(new ColdContext(config, node, nodeDirectory.toString(), RateLimiter.NONE, new BackupState(),
            Loggers.of(MarketListUpload.class), () -> config), store);
    }

    /** Reads the node's list, and uploads the changes. */
    public void doWork()
    {
        upload.poll();
        upload.doWork(System.nanoTime());
    }
}
