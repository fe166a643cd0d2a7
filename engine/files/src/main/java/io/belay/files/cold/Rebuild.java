package io.belay.files.cold;

import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.SegmentHead;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.EpochChain;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.Journal;
import io.belay.journal.JournalConfig;
import io.belay.journal.MarketHistory;
import io.belay.journal.MarketNamesFile;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.sbe.wal.Alone;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.SystemEpochClock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Executes a {@link RebuildPlan} by writing a new journal and its snapshots to a node's directory.
 * <p>
 * An interrupted rebuild leaves its partial journal behind, but no record of its options. The next rebuild compares that journal
 * with its own plan, and resumes if the journal is a prefix of the planned result.
 */
public final class Rebuild
{
    /** The name of the journal directory within a node's directory. */
    public static final String JOURNAL = "journal";

    /** The length of an entry with the largest frame that any node accepts. */
    private static final int ENTRY_BYTES_MAX = (1 << 20) + (64 << 10);
    private static final int ENTRIES_PER_FSYNC = 1 << 16;
    private static final long HOUSEKEEPING_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final RebuildPlan plan;
    private final RebuildDirectory directory;
    private final Takeover takeover;
    private final System.Logger log;
    private final LongConsumer progress;
    /** The plans of which the journal is known to be a prefix. */
    private final Set<MarketPlan> verified = new HashSet<>();
    private int cycleBytes = JournalConfig.CYCLE_BYTES_DEFAULT;
    private ChronicleJournal journal;
    private SnapshotStore snapshots;

    /** Makes a node the owner of the rebuilt markets. */
    public interface Takeover
    {
        /** Returns whether the journal is to be marked as a {@link Rehearsal}. */
        boolean isRehearsal();

        /** Returns the id of the other node in the market's configured placement, or 0 if there is none. */
        int partnerOf(String market, int nodeId);

        /** Starts an epoch above {@code highestEpoch}, with a timestamp not before the Unix time {@code earliestMs}. */
        void append(Journal journal, long marketId, long highestEpoch, long earliestMs);
    }

    /**
     * The result of rebuilding one market.
     *
     * @param lastTxid     the txid of the last rebuilt frame.
     * @param lastHlc      the timestamp of the last rebuilt entry.
     * @param snapshotTxid the txid of the newest snapshot, or 0 if there is none.
     * @param hasStandby   whether the last epoch names a standby.
     */
    public record Rebuilt(long lastTxid, long lastHlc, long snapshotTxid, boolean hasStandby)
    {
    }

    /**
     * Prepares a rebuild.
     *
     * @param plan      a plan in which every market can be rebuilt.
     * @param directory a directory that is empty, does not exist, or was left by an interrupted rebuild.
     * @param takeover  makes a node the owner; null if the journal will only be read.
     * @param log       receives messages for the operator.
     * @param progress  periodically receives the number of entries written.
     */
    public Rebuild(
        final RebuildPlan plan,
        final RebuildDirectory directory,
        final Takeover takeover,
        final System.Logger log,
        final LongConsumer progress)
    {
        this.plan = plan;
        this.directory = directory;
        this.takeover = takeover;
        this.log = log;
        this.progress = progress;
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public Rebuild(
        final RebuildPlan plan,
        final RebuildDirectory directory,
        final Takeover takeover,
        final Consumer<String> log,
        final LongConsumer progress)
    {
        this(plan, directory, takeover, Loggers.to(log), progress);
    }

    /**
     * Sets the size of the journal's files, which should be that of the node. Retention deletes whole files, so it would delete
     * the newest frames of a larger file together with the oldest.
     */
    public Rebuild withCycleBytes(final int bytes)
    {
        cycleBytes = bytes;

        return this;
    }

    /** Runs the rebuild and returns the result for each market. The journal appears in the directory only when it is complete. */
    public Map<String, Rebuilt> run() throws IOException
    {
        directory.prepare();
        Map<String, Rebuilt> rebuilt = directory.hasPartialJournal() ? resume() : null;
        if (null == rebuilt)
        {
            directory.clear();
            rebuilt = write(false);
        }

        MarketNamesFile.save(directory.work(), rebuilt.keySet());
        Files.deleteIfExists(directory.work().resolve(MarketListFile.FILE));
        new MarketListFile(directory.work()).append(plan.restoredRecords());
        directory.publish();

        return rebuilt;
    }

    /** Resumes an interrupted rebuild. Returns null if its partial journal cannot be reused. */
    private Map<String, Rebuilt> resume() throws IOException
    {
        try
        {
            return write(true);
        }
        catch (final CorruptJournalException ex)
        {
            log.log(WARNING, "starting over: the unfinished journal in " + directory + " is corrupt");

            return null;
        }
    }

    @SuppressWarnings("try") // The runner is never referenced; it only has to run.
    private Map<String, Rebuilt> write(final boolean isResumed) throws IOException
    {
        final JournalConfig config =
            JournalConfig.of(directory.work().resolve(JOURNAL)).withEntryBytesMax(ENTRY_BYTES_MAX).withCycleBytes(cycleBytes);
        try (ChronicleJournal opened = ChronicleJournal.openWithId(
            config, SystemEpochClock.INSTANCE, isRehearsal() ? Rehearsal::journalId : LongUnaryOperator.identity());
            AgentRunner housekeeping = startHousekeeping(opened))
        {
            journal = opened;
            snapshots = FileSnapshotStore.open(new SnapshotConfig(snapshotsDirectory(), SnapshotConfig.KEPT_COUNT_DEFAULT, 0),
                (error) -> log.log(WARNING, error.getMessage()));
            if (isResumed && !isPrefixOfPlan())
            {
                log.log(WARNING, "starting over: the unfinished rebuild in " + directory + " does not match this plan");

                return null;
            }

            if (isResumed)
            {
                log.log(INFO, "resuming the rebuild in " + directory + " after " + journal.appendedSequence() + " entries");
            }

            writeMarkets();

            final Map<String, Rebuilt> rebuilt = new TreeMap<>();
            plan.markets().forEach((name, market) -> rebuilt.put(name, finish(market)));
            journal.sync();

            return rebuilt;
        }
    }

    private boolean isRehearsal()
    {
        return null != takeover && takeover.isRehearsal();
    }

    private Path snapshotsDirectory()
    {
        return directory.work().resolve(SnapshotFiles.FOLDER);
    }

    /**
     * Starts the journal's housekeeping thread. Its errors are ignored here because they also fail the journal, so the next
     * append reports them.
     */
    private static AgentRunner startHousekeeping(final ChronicleJournal journal)
    {
        final AgentRunner runner =
            new AgentRunner(new SleepingIdleStrategy(HOUSEKEEPING_IDLE_NS), Loggers.debugHandler(Rebuild.class), null,
                journal.housekeeping());
        AgentRunner.startOnThread(runner);

        return runner;
    }

    private boolean isPrefixOfPlan() throws IOException
    {
        final Set<String> ids =
            plan.markets().keySet().stream().map((name) -> MarketId.toHex(MarketId.of(name))).collect(Collectors.toSet());
        final List<String> existing = new ArrayList<>();
        journal.markets().all().forEach((history) -> existing.add(MarketId.toHex(history.marketId())));
        try (Stream<Path> marketDirectories = Files.list(snapshotsDirectory()))
        {
            marketDirectories.forEach((marketDirectory) -> existing.add(marketDirectory.getFileName().toString()));
        }

        boolean isPrefix = isRehearsal() == Rehearsal.isMarked(journal.journalId()) && ids.containsAll(existing);
        for (final PlannedMarket market : plan.markets().values())
        {
            isPrefix = isPrefix && new Replanner(plan, market, journal).run(() -> isPrefixOf(market.plan()));
        }

        return isPrefix;
    }

    private boolean isPrefixOf(final MarketPlan market) throws IOException
    {
        final MarketHistory existing = journal.markets().get(market.marketId());
        for (final StoredSnapshot snapshot : snapshots.list(market.marketId()))
        {
            final boolean isObsolete = market.beginsWithSnapshot() && snapshot.position() < market.from() - 1;
            if (!isObsolete && (null == existing || snapshot.position() > existing.lastPosition()) && !market.includes(snapshot))
            {
                return false;
            }
        }

        if (null == existing)
        {
            return true;
        }

        final boolean hasBeginning = !existing.chain().isEmpty() && 1 == existing.chain().position(0);
        final boolean needsBeginning = null != takeover || !market.lacksBeginning();
        if ((hasBeginning || (!needsBeginning && journal.firstPosition(market.marketId()) <= market.from())) &&
            market.continues(existing))
        {
            verified.add(market);
        }

        return verified.contains(market);
    }

    private void writeMarkets() throws IOException
    {
        final List<Replanner> markets = new ArrayList<>();
        try (MergedEntries merged = new MergedEntries(plan.markets().size()))
        {
            for (final PlannedMarket market : plan.markets().values())
            {
                final int index = markets.size();
                markets.add(new Replanner(plan, market, journal));
                markets.get(index).run(() -> startMarket(markets.get(index), index, merged));
            }

            while (true)
            {
                try (PrefetchingEntries entries = new PrefetchingEntries(merged::next))
                {
                    for (DirectBuffer entry = entries.next(); null != entry; entry = entries.next())
                    {
                        append(entry);
                    }

                    return;
                }
                catch (final CorruptObjectException | NoSuchFileException ex)
                {
                    final int index = merged.removeFailed();
                    markets.get(index).replan(ex);
                    markets.get(index).run(() -> startMarket(markets.get(index), index, merged));
                }
            }
        }
    }

    /**
     * Writes what precedes a market's entries, and adds the entries to the merge. Snapshots are copied first, because a corrupt
     * snapshot changes the position at which the entries must start.
     */
    private boolean startMarket(final Replanner planner, final int index, final MergedEntries merged) throws IOException
    {
        final PlannedMarket market = planner.market();
        final MarketPlan current = market.plan();
        final MarketHistory existing = journal.markets().get(current.marketId());
        if (!verified.contains(current) && !isPrefixOf(current))
        {
            throw new IOException("the history of market '" + market.name() + "' in " + plan + " changed during the rebuild");
        }

        final List<CorruptObjectException> corrupt = new ArrayList<>();
        final long snapshotTxid = current.copySnapshots(snapshots, planner.lastPosition(), corrupt::add);
        final boolean lacksSnapshot = 0 == snapshotTxid && current.beginsWithSnapshot() && !corrupt.isEmpty();
        corrupt.forEach(market::markCorrupt);
        if (lacksSnapshot)
        {
            throw corrupt.get(0);
        }

        if (null != takeover && current.lacksBeginning() && (null == existing || existing.lastPosition() < current.from()))
        {
            writePlaceholder(market, null == existing);
        }

        merged.add(index, current, current.appendBase(journal), planner.lastPosition());

        return true;
    }

    /**
     * Starts the market after its lost entries, with a placeholder snapshot. The epochs of the lost entries are unknown, so the
     * epoch chain has a single element: the epoch of the last lost entry, with the market's origin id, by which the cold tier
     * recognises the market. The deduplication table is empty, because a lost append can be made again.
     */
    private void writePlaceholder(final PlannedMarket market, final boolean lacksBase)
    {
        final SegmentHead start = market.plan().start();
        final long epoch = start.previousEpoch();
        final long txid = start.txidBefore();
        final EpochChain chain = new EpochChain();
        chain.add(epoch, 1, 1, market.origin(journal.journalId()), 0);
        chain.keptBy(Epoch.nodeId(epoch), takeover.partnerOf(market.name(), Epoch.nodeId(epoch)), 1, Alone.OWNER);
        chain.establish(epoch);
        final SnapshotHead head = PlaceholderSnapshot.head(new SnapshotHead.Numbers(
            start.marketId(), txid, start.firstPosition() - 1, epoch, epoch, txid, start.firstHlc() - 1, 0,
            journal.journalId(), System.currentTimeMillis()), chain, new MarketHistory(start.marketId()));
        if (lacksBase)
        {
            final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
            journal.append(entry, 0, head.encodeBase(entry, journal.entryLengthMax()));
            journal.sync();
        }

        // If the txid is 0, only control entries were lost, and a standby needs no snapshot.
        if (txid > 0 && null == snapshots.newest(start.marketId(), txid))
        {
            PlaceholderSnapshot.store(snapshots, head);
        }
    }

    private void append(final DirectBuffer entry)
    {
        journal.append(entry, 0, entry.capacity());
        if (0 == journal.appendedSequence() % ENTRIES_PER_FSYNC)
        {
            journal.sync();
            progress.accept(journal.appendedSequence());
        }
    }

    /**
     * Starts the new epoch. Its number and timestamp are above those of every history, which marks all other histories as
     * abandoned.
     */
    private Rebuilt finish(final PlannedMarket market)
    {
        final long marketId = market.plan().marketId();
        final MarketHistory history = journal.markets().get(marketId);
        final long lastTxid = history.lastTxid();
        final long lastHlc = history.lastHlc();
        if (null != takeover)
        {
            takeover.append(journal, marketId, market.highestEpoch(), market.newestMs() + 1);
        }

        final StoredSnapshot newest = snapshots.newest(marketId, 0);
        final EpochChain chain = history.chain();

        return new Rebuilt(lastTxid, lastHlc, null == newest ||
            PlaceholderSnapshot.isPlaceholder(newest.sha256()) ? 0 : newest.txid(),
            !chain.isEmpty() && 0 != chain.standbyNodeId(chain.size() - 1));
    }
}
