package io.belay.files;

import io.belay.clock.Hlc;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.files.cold.ColdConfig;
import io.belay.files.cold.ColdMarketWriter;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.ForeignStoreException;
import io.belay.files.cold.GuardedStore;
import io.belay.files.cold.ObjectCheck;
import io.belay.files.cold.Rehearsal;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.SnapshotException;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Reads all markets of the node and uploads them to the cold tier. A market whose upload fails is retried without delaying the
 * others. While the whole object store is failing, nothing is read. In both cases the node retains the entries that have not been
 * uploaded, and reports them as reader lag.
 */
final class ColdUploadSession implements SupervisedWorker.Session
{
    private static final int BATCH = 4_096;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long DRAIN_NS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long DELETE_RETRY_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int OWNER_CHECKS_PER_INTERVAL = 10;
    private static final long MARKET_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final ReadPosition FIRST_ENTRY = new ReadPosition(0, 1, 0);

    private final ColdContext context;
    private final FilesConfig config;
    private final BackedUpNode node;
    private final SegmentStore rawStore;
    private final GuardedStore store;
    private final BackupState state;
    private final RateLimiter readLimiter;
    private final Map<String, MarketUpload> markets = new TreeMap<>();
    private Set<String> owned = Set.of();
    private long ownerCheckNs;
    private long marketCheckNs;
    private ColdTarget target;
    private ColdConfig applied;
    private MarketListUpload list;
    private boolean isCaughtUp;
    private long deletesRetriedNs = System.nanoTime();
    private long readBytes;
    private long readHlc;

    ColdUploadSession(final ColdContext context, final SegmentStore rawStore)
    {
        this.context = context;
        config = context.config();
        node = context.node();
        state = context.state();
        readLimiter = config.newReadLimiter();
        this.rawStore = rawStore;
        store = context.guard(rawStore);
    }

    @Override
    public void run(final SupervisedWorker worker) throws IOException
    {
        try
        {
            open(worker);
            while (!worker.isStopping() && follow(worker))
            {
                resumeDue(worker);
            }

            write(worker, true);
        }
        catch (final IOException | RuntimeException ex)
        {
            state.problem = SupervisedWorker.describe(ex);
            throw ex;
        }
        finally
        {
            CloseHelper.closeAll(markets.values());
            markets.clear();
        }
    }

    private void open(final SupervisedWorker worker) throws IOException
    {
        final Set<String> names;
        try (BelayReader probeReader = BelayReader.connect(context.reader().liveOnly(true)))
        {
            names = new HashSet<>(probeReader.positions().keySet());
        }

        list = new MarketListUpload(context, store);
        list.poll();
        names.removeIf(this::isDeleted);
        store.init();
        target = context.newTarget(store, "upload");
        final Markets journal = readJournal(names.stream().anyMatch((name) -> !context.coldOf(name).plainStreams().isEmpty()));
        for (final String name : names)
        {
            rejectRehearsalInForeignStore(name, journal.get(MarketId.of(name)));
        }

        state.retain(names);
        names.forEach((name) -> add(name, false));
        resume(worker, List.copyOf(markets.values()), journal);
        if (rawStore instanceof DirectoryObjectStore directory)
        {
            directory.sweep();
        }

        state.mayWrite = true;
    }

    private boolean isDeleted(final String market)
    {
        return list.local().isDeleted(MarketId.of(market));
    }

    private MarketUpload add(final String name, final boolean isNew)
    {
        final MarketUpload market = new MarketUpload(
            name, target.with(context.coldOf(name)), state.add(name, isNew, System.currentTimeMillis()), context.log());
        markets.put(name, market);

        return market;
    }

    /** Returns the upload of a market that the running reader has, or null if the market is deleted. */
    private MarketUpload uploadOf(final String name)
    {
        MarketUpload market = markets.get(name);
        if (null == market && !isDeleted(name))
        {
            market = add(name, true);
            market.startNew();
        }

        return market;
    }

    /** Follows the node's markets and their settings. An upload ends before its tombstone is stored, which permits a purge. */
    private void followMarkets(final BelayReader reader)
    {
        list.poll();
        reader.positions().keySet().forEach(this::uploadOf);
        final List<MarketUpload> deleted =
            markets.values().stream().filter((market) -> list.local().isDeleted(market.marketId)).toList();
        if (!deleted.isEmpty())
        {
            deleted.forEach((market) -> markets.remove(market.name).close());
            state.retain(markets.keySet());
        }

        final ColdConfig current = context.current().get().cold();
        if (!current.equals(applied))
        {
            applied = current;
            markets.values().forEach((market) -> market.configure(current.forMarket(market.name)));
        }

        list.doWork(System.nanoTime());
        markets.values().forEach((market) -> market.follow(list));
        marketCheckNs = System.nanoTime();
    }

    /**
     * Throws if this cluster is a rehearsal and the cold tier belongs to another cluster. The error is not fatal, so that the
     * process can still download published files from that cold tier.
     */
    private void rejectRehearsalInForeignStore(final String name, final MarketHistory history) throws IOException
    {
        final long origin = ColdMarketWriter.originOf(history);
        if (Rehearsal.isMarked(origin) && ObjectName.list(rawStore, MarketId.of(name), 0).stream()
            .anyMatch((object) -> ObjectName.Kind.ORIGIN == object.kind() && object.epoch() != origin))
        {
            state.mayWrite = false;
            state.retain(Set.of());
            throw new IOException("this cluster is a rehearsal and does not write to " + store + ", which belongs to another " +
                "cluster. To back up the rehearsal too, set belay.files.cold to an empty directory or S3 prefix");
        }
    }

    private Markets readJournal(final boolean hasPlainStreams) throws IOException
    {
        return hasPlainStreams ? node.marketsWithClients() : node.markets();
    }

    private void resumeDue(final SupervisedWorker worker) throws IOException
    {
        final List<MarketUpload> due =
            markets.values().stream().filter((market) -> !market.isResumed() && market.isDue(System.nanoTime())).toList();
        if (!due.isEmpty())
        {
            final Markets journal = readJournal(due.stream().anyMatch(MarketUpload::isPlainStream));
            for (final MarketUpload market : due)
            {
                rejectRehearsalInForeignStore(market.name, journal.get(MarketId.of(market.name)));
            }

            resume(worker, due, journal);
        }
    }

    private void resume(final SupervisedWorker worker, final List<MarketUpload> due,
        final Markets journal) throws ForeignStoreException
    {
        for (final MarketUpload market : due)
        {
            if (!worker.isStopping() && !attempt(worker, market, () -> market.resume(journal.get(MarketId.of(market.name)))))
            {
                return;
            }
        }
    }

    /**
     * Reads and uploads until a new reader is needed or the worker is stopped. Returns false if the node has restarted, because
     * it may then have a different set of markets.
     */
    private boolean follow(final SupervisedWorker worker) throws IOException
    {
        final Map<String, ReadPosition> positions = new HashMap<>();
        markets.forEach((name, market) -> positions.put(name, market.startReading())); // Null: known, but read only live.
        final BelayReader.Context settings = context.reader().name(FilesConfig.readerName(config.name()))
            .positions(positions).liveOnly(true).wholeEntries(true)
            .shownPositions((name) -> markets.containsKey(name) ? markets.get(name).retentionPosition() : FIRST_ENTRY);
        try (BelayReader reader = BelayReader.connect(settings))
        {
            // The reader may skip entries of a market that appeared just before it. Resuming that market replaces the reader.
            reader.positions().keySet().stream().filter((name) -> !markets.containsKey(name) && !isDeleted(name)).toList()
                .forEach((name) -> add(name, true));
            runPeriodicTasks();
            followMarkets(reader);
            while (!worker.isStopping() && 0 == reader.reconnectCount() &&
                markets.values().stream().noneMatch(MarketUpload::needsNewReader))
            {
                final int knownCount = markets.size();
                isCaughtUp = read(reader) < BATCH;
                final boolean hasNewMarkets = markets.size() > knownCount;
                if (hasNewMarkets || System.nanoTime() - marketCheckNs >= MARKET_CHECK_NS)
                {
                    followMarkets(reader); // A market's record is uploaded before its entries.
                }

                if (hasNewMarkets || System.nanoTime() - ownerCheckNs >= config.cold().intervalNs() / OWNER_CHECKS_PER_INTERVAL)
                {
                    runPeriodicTasks();
                }

                resumeDue(worker);
                write(worker, false);
            }

            if (worker.isStopping())
            {
                drain(reader);
                followMarkets(reader);
                write(worker, true); // Flush before the reader closes, so that the reader reports the final uploaded positions.
            }

            return 0 == reader.reconnectCount();
        }
        catch (final ReaderException ex)
        {
            write(worker, true);
            final MarketUpload market = ex.market().isEmpty() ? null : uploadOf(ex.market());
            if (null == market || !market.onRetired())
            {
                throw ex;
            }

            logMissingEntries(worker.logger(), ex.market());

            return true;
        }
    }

    /** A new standby or follower begins with the owner's snapshot, which is usually ahead of the owner's uploads. */
    private void logMissingEntries(final System.Logger log, final String market)
    {
        final MarketHistory history = historyOrNull(market);
        if (null != history && history.chain().basePosition() > state.markets.get(market).progress.position() &&
            !node.owned().get().contains(market))
        {
            log.log(WARNING, "market '" + market + "' begins after txid " + history.chain().baseTxid() + " on this node, so " +
                "another node must upload the earlier entries to " + store + "; 'belay files check' shows whether it has");
        }
        else
        {
            log.log(ERROR, "GAP in market '" + market + "': the node has deleted entries that " + store + " does not have. " +
                "If they include frames that the other node's process does not upload, a rebuild needs a new snapshot. " +
                "Increase belay.readers.keep.bytes to retain entries longer");
        }
    }

    /** The next step reads the journal again, and reports why it cannot. */
    private MarketHistory historyOrNull(final String market)
    {
        try
        {
            return node.markets().get(MarketId.of(market));
        }
        catch (final IOException ex)
        {
            return null;
        }
    }

    private int read(final BelayReader reader)
    {
        final long startMs = System.currentTimeMillis();
        readBytes = 0;
        readHlc = 0;
        final int count = reader.await(this::onEntry, BATCH, POLL_NS);
        if (0 != readHlc)
        {
            state.readMs = Hlc.millis(readHlc);
        }
        else if (0 == count && !reader.nodeName().isEmpty())
        {
            state.readMs = startMs;
        }

        readLimiter.acquire(readBytes);

        return count;
    }

    /** Reads the entries that were committed before the process was asked to stop. */
    private void drain(final BelayReader reader)
    {
        final long startMs = System.currentTimeMillis();
        final long deadlineNs = System.nanoTime() + DRAIN_NS_MAX;
        while (read(reader) > 0 && state.readMs <= startMs && System.nanoTime() - deadlineNs < 0)
        {
            // The handler has consumed the entries.
        }
    }

    private void onEntry(final CommittedFrame frame)
    {
        readBytes += frame.entry().capacity();
        if (Entry.WAL_FRAME == Entry.templateId(frame.entry(), 0)) // Control entries may repeat an older timestamp.
        {
            readHlc = Entry.hlc(frame.entry(), 0);
        }

        final MarketUpload market = uploadOf(frame.market());
        if (null != market)
        {
            market.onEntry(frame.entry());
        }
    }

    private void runPeriodicTasks()
    {
        owned = node.owned().get();
        ownerCheckNs = System.nanoTime();
        if (ownerCheckNs - deletesRetriedNs >= DELETE_RETRY_NS)
        {
            deletesRetriedNs = ownerCheckNs;
            store.retryDeletes();
        }
    }

    private void write(final SupervisedWorker worker, final boolean isFlush) throws ForeignStoreException
    {
        for (final MarketUpload market : markets.values())
        {
            if (!market.isResumed() || !(isFlush || market.isDue(System.nanoTime())))
            {
                market.publishProgress();
            }
            else if (!attempt(worker, market,
                () -> market.write(owned.contains(market.name), isFlush || (isCaughtUp && market.hasFinalFrames()))))
            {
                markets.values().forEach(MarketUpload::publishProgress);
                return;
            }

            market.publishDeleteRefusal(store.deleteRefusal(market.name));
        }

        if (!isFlush)
        {
            state.problem = "";
            worker.onHealthy();
        }
    }

    /** One step in the upload of a market. */
    @FunctionalInterface
    private interface Step
    {
        void run() throws IOException;
    }

    /**
     * Runs a step, and retries it for as long as the whole object store is failing. Returns false if the worker is stopped
     * meanwhile.
     */
    private boolean attempt(final SupervisedWorker worker, final MarketUpload market,
        final Step step) throws ForeignStoreException
    {
        while (true)
        {
            try
            {
                step.run();
                return true;
            }
            catch (final ForeignStoreException ex)
            {
                final MarketRecord listed = list.local().get(market.marketId);
                if (null == listed || !listed.isConflicting())
                {
                    throw ex;
                }

                market.onFailure(ex); // This cluster has created it twice, which must not end the backup of the others.
                return true;
            }
            catch (final IOException ex)
            {
                final IOException outage = probe();
                if (null != outage)
                {
                    state.problem = SupervisedWorker.describe(outage);
                    worker.backOff(outage);
                    if (worker.isStopping())
                    {
                        return false;
                    }
                }
                else if (!(ex instanceof CorruptObjectException corruption && isNewlyCorrupt(corruption.name())))
                {
                    market.onFailure(ex);
                    return true;
                }
            }
            catch (final IllegalStateException | SnapshotException ex)
            {
                market.close();
                market.onFailure(ex);
                return true;
            }
        }
    }

    private IOException probe()
    {
        try
        {
            store.init();
            return null;
        }
        catch (final IOException ex)
        {
            return ex;
        }
    }

    /**
     * Verifies an object, and returns true if it is corrupt and was not known to be. An intact object with different entries
     * belongs to another history and is never replaced.
     */
    private boolean isNewlyCorrupt(final ObjectName name)
    {
        try
        {
            ObjectCheck.readAll(store, name);
            return false;
        }
        catch (final CorruptObjectException ex)
        {
            return context.markCorrupt(ex.name(), ex.getMessage());
        }
        catch (final IOException ex)
        {
            return false;
        }
    }
}
