package io.belay.cli.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.belay.cli.common.FilesSettings;
import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.client.SnapshotOutcome;
import io.belay.client.SnapshotProgress;
import io.belay.client.SnapshotResult;
import io.belay.files.BackedUpNode;
import io.belay.files.FilesConfig;
import io.belay.files.FilesDirectory;
import io.belay.files.cold.Rebuild;
import io.belay.files.pull.AnnouncementLog;
import io.belay.journal.JournalFiles;
import io.belay.node.NodeStatus;
import io.belay.support.thread.Daemons;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stores this machine's log of announcements as the snapshot of the files market, while the local node owns that market.
 * <p>
 * The first snapshot is taken when retention has deleted the journal's first file: from then on a new node or cold tier cannot
 * get the market without one. Retention keeps all frames after a snapshot, so it is renewed when there are new announcements.
 * Renewals are rare, because the cold tier prunes its history by snapshots.
 */
public final class AnnouncementSnapshots implements AutoCloseable
{
    /** The minimum time between two snapshots, in units of {@code belay.files.cold.interval}. */
    private static final int RENEWAL_INTERVALS = 60;
    private static final long SNAPSHOT_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

    private final FilesSettings settings;
    private final FilesConfig config;
    private final BackedUpNode node;
    private final Consumer<String> log;
    private final Thread thread = Daemons.create("belay-files snapshots", this::run);
    private volatile boolean isClosed;
    private long renewalNs = System.nanoTime();
    private boolean isFirstFilePermanent;
    private String lastError;

    /**
     * @param settings this machine's settings.
     * @param config   the configuration of the files process.
     * @param log      receives an error message, unless it repeats the previous one.
     */
    public AnnouncementSnapshots(final FilesSettings settings, final FilesConfig config, final Consumer<String> log)
    {
        this.settings = settings;
        this.config = config;
        this.log = log;
        node = settings.localNode();
    }

    /** Does nothing on a machine without a node or without a files market. */
    public void start()
    {
        if (null != node && !config.market().isEmpty())
        {
            thread.start();
        }
    }

    private void run()
    {
        while (!isClosed)
        {
            try
            {
                TimeUnit.NANOSECONDS.sleep(config.cold().intervalNs());
                if (System.nanoTime() - renewalNs >= 0 && isDue())
                {
                    store();
                }
            }
            catch (final InterruptedException ex)
            {
                return;
            }
            catch (final IOException | RuntimeException ex)
            {
                if (!isClosed && !Objects.equals(lastError, ex.getMessage()))
                {
                    lastError = ex.getMessage();
                    log.accept("no snapshot of market '" + config.market() + "' was stored, retrying: " + lastError);
                }
            }
        }
    }

    private boolean isDue() throws IOException
    {
        if (!Objects.equals(1L, new FilesDirectory(config.directory()).state().get(FilesDirectory.CAUGHT_UP)))
        {
            return false;
        }

        final NodeStatus.Market market = NodeStatus.read(node.directory()).markets().stream()
            .filter((each) -> each.name().equals(config.market()) && each.isOwner()).findFirst().orElse(null);

        return null != market &&
            (market.snapshotTxid() > 0 ? market.committedTxid() > market.snapshotTxid() : isFirstFileDeleted());
    }

    /**
     * Returns whether retention has deleted the journal's first file. Opening the journal reads the summary of each file, so the
     * check is not repeated if retention is disabled.
     */
    private boolean isFirstFileDeleted() throws IOException
    {
        final boolean isLost = !isFirstFilePermanent &&
            JournalFiles.open(node.directory().resolve(Rebuild.JOURNAL)).firstSequence() > 1;
        isFirstFilePermanent = !isLost && !settings.hasRetention();

        return isLost;
    }

    private void store() throws IOException
    {
        final Path copy = AnnouncementLog.fileIn(config.directory()).resolveSibling("snapshot");
        try (BelayClient client = settings.connect(new BelayClient.Context().clientName("belay-files")))
        {
            final long txid = AnnouncementLog.copy(config.directory(), copy);
            final SnapshotOutcome outcome =
                0 == txid ? null : client.snapshot(config.market(), txid, copy, SNAPSHOT_TIMEOUT_NS, SnapshotProgress.NONE);
            if (null == outcome || SnapshotResult.RETIRED == outcome.result())
            {
                appendEmptyFrame(client);
            }
            else if (outcome.isStored())
            {
                renewalNs = System.nanoTime() + RENEWAL_INTERVALS * config.cold().intervalNs();
                lastError = null;
            }
            else
            {
                throw new IOException(outcome.result() + " " + outcome.text());
            }
        }
        finally
        {
            Files.deleteIfExists(copy);
        }
    }

    /**
     * Appends an empty frame, because a snapshot must refer to a frame that the node still has. The next attempt uses this frame.
     */
    private void appendEmptyFrame(final BelayClient client) throws IOException
    {
        final Outcome outcome = client.market(config.market()).appendAndAwait(new UnsafeBuffer(new byte[0]), 0, 0);
        if (!outcome.isDurable())
        {
            throw new IOException("an append to the files market had the outcome " + outcome.kind() + " " + outcome.code());
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        thread.interrupt();
    }
}
