package io.belay.cli.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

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
import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.JournalFiles;
import io.belay.node.NodeStatus;
import io.belay.support.thread.Daemons;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Stores this machine's log of announcements as the snapshot of the files market, while the local node owns that market.
 * <p>
 * The first snapshot is taken when retention has deleted the journal's first file: from then on a new node or cold tier cannot
 * get the market without one. Retention keeps all frames after a snapshot, so it is renewed when there are new announcements.
 * Without new announcements it is renewed, after an empty frame, when its frame is in the journal's oldest file. A standby of
 * version 0.3.0 retains that file, as does a node with a reader of that version, and this process can see neither.
 * Renewals are rare, because the cold tier prunes its history by snapshots.
 */
public final class AnnouncementSnapshots implements AutoCloseable
{
    /** The next step towards a new snapshot. */
    enum Step
    {
        NONE, APPEND_EMPTY_FRAME, STORE_SNAPSHOT
    }

    /** The minimum time between two snapshots, in units of {@code belay.files.cold.interval}. */
    private static final int RENEWAL_INTERVALS = 60;
    private static final long SNAPSHOT_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

    private final FilesSettings settings;
    private final FilesConfig config;
    private final BackedUpNode node;
    private final System.Logger log;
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
    public AnnouncementSnapshots(final FilesSettings settings, final FilesConfig config, final System.Logger log)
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
                final Step step = System.nanoTime() - renewalNs >= 0 ? nextStep() : Step.NONE;
                if (Step.STORE_SNAPSHOT == step)
                {
                    store();
                }
                else if (Step.APPEND_EMPTY_FRAME == step)
                {
                    try (BelayClient client = connect())
                    {
                        appendEmptyFrame(client);
                    }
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
                    log.log(WARNING, "no snapshot of market '" + config.market() + "' was stored, retrying: " + lastError);
                }
            }
        }
    }

    private Step nextStep() throws IOException
    {
        if (!Objects.equals(1L, new FilesDirectory(config.directory()).state().get(FilesDirectory.CAUGHT_UP)))
        {
            return Step.NONE;
        }

        final NodeStatus.Market market = NodeStatus.read(node.directory()).markets().stream()
            .filter((each) -> each.name().equals(config.market()) && each.isOwner()).findFirst().orElse(null);

        if (null == market)
        {
            return Step.NONE;
        }

        if (market.snapshotTxid() > 0)
        {
            return renewalStep(node.directory().resolve(Rebuild.JOURNAL), settings.hasRetention(), MarketId.of(config.market()),
                market.snapshotTxid(), market.committedTxid());
        }

        return isFirstFileDeleted() ? Step.STORE_SNAPSHOT : Step.NONE;
    }

    /** Returns the next step for a market that already has a snapshot. */
    static Step renewalStep(
        final Path journal, final boolean hasRetention, final long marketId, final long snapshotTxid, final long committedTxid)
        throws IOException
    {
        if (committedTxid > snapshotTxid)
        {
            return Step.STORE_SNAPSHOT;
        }

        return hasRetention && retainsOldestFile(journal, marketId, snapshotTxid) ? Step.APPEND_EMPTY_FRAME : Step.NONE;
    }

    /**
     * Returns whether a snapshot retains the file that retention would delete next. The limits need not be exceeded yet: the new
     * snapshot refers to the newest file, so it is not renewed again until retention has deleted all files before that one.
     */
    private static boolean retainsOldestFile(final Path journal, final long marketId, final long snapshotTxid) throws IOException
    {
        final List<Cycle> cycles = JournalFiles.open(journal).cycles();
        if (cycles.size() < 2 || null == cycles.get(0).summary() || null == cycles.get(1).summary())
        {
            return false; // Retention deletes a file only if it and the next file are sealed.
        }

        final CycleSummary.Market market = cycles.get(0).summary().market(marketId);

        return null != market && market.lastTxid() >= snapshotTxid;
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

    private BelayClient connect()
    {
        return settings.connect(new BelayClient.Context().clientName("belay-files"));
    }

    private void store() throws IOException
    {
        final Path copy = AnnouncementLog.fileIn(config.directory()).resolveSibling("snapshot");
        try (BelayClient client = connect())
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
     * Appends an empty frame for the next attempt to use. A snapshot must refer to a frame that the node still has, or to the
     * last one. Only a snapshot of a later txid is replicated.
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
