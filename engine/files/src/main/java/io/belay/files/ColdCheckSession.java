package io.belay.files;

import io.belay.files.cold.CheckResult;
import io.belay.files.cold.ForeignStoreException;
import io.belay.files.cold.MarketCheck;
import io.belay.files.cold.MarketListing;
import io.belay.files.cold.ObjectCheck;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.cold.UploadProgress;
import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Periodically checks each market in the cold tier, and uses {@link ColdRepair} to upload missing or corrupt objects. Runs on its
 * own thread with its own connection, so that uploads of new entries never wait for a check or a repair.
 */
final class ColdCheckSession implements SupervisedWorker.Session
{
    /** A healthy market is checked once in this many upload intervals. Any other market is checked in every interval. */
    static final int INTERVALS_PER_CHECK = 10;
    /** Checks per interval during the first interval, while a standby waits for the owner's first upload. */
    private static final int EARLY_CHECKS_PER_INTERVAL = 10;
    private static final long IDLE_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ColdContext context;
    private final BackupState state;
    private final SegmentStore store;
    private final ColdRepair repair;
    private final ColdMarketList marketList;
    private final FilesDirectory directory;
    private final Map<String, LastCheck> lastChecks = new HashMap<>();
    /**
     * Names of corrupt objects, persisted on disk. A listing does not reveal corruption, so without them a restarted process
     * would report the market as healthy.
     */
    private final Set<String> persistedCorrupt = new TreeSet<>();
    /** For each corrupt object, the time since which it has not been read again. */
    private final Map<ObjectName, Long> corruptSinceNs = new HashMap<>();

    /** The most recent check of a market. {@code listing} is null if no check has succeeded yet. */
    private record LastCheck(long timeNs, UploadProgress progress, MarketListing listing, String logged)
    {
    }

    ColdCheckSession(final ColdContext context, final SegmentStore store)
    {
        this.context = context;
        this.store = store;
        state = context.state();
        directory = new FilesDirectory(context.config().directory());
        marketList = new ColdMarketList(store);
        repair = new ColdRepair(context, context.guard(store));
    }

    @Override
    public void run(final SupervisedWorker worker) throws IOException
    {
        persistedCorrupt.addAll(directory.corruptObjects());
        while (!worker.isStopping())
        {
            for (final Map.Entry<String, BackupState.Market> market : state.markets.entrySet())
            {
                if (!worker.isStopping() && state.mayWrite && isDue(lastChecks.get(market.getKey()), market.getValue()))
                {
                    checkAndRepair(worker, market.getKey(), market.getValue());
                }
            }

            lastChecks.keySet().retainAll(state.markets.keySet());
            corruptSinceNs.keySet().removeIf((object) -> !state.names.containsKey(object.marketId()));
            repair.endRound();
            worker.sleep(IDLE_SLEEP_NS);
        }
    }

    private boolean isDue(final LastCheck last, final BackupState.Market market)
    {
        final UploadProgress progress = market.progress;
        if (null == last || market.lastCheck.isOutdatedBy(progress) ||
            (0 == last.progress.storedPosition() && progress.storedPosition() > 0))
        {
            return true;
        }

        final long intervalNs = context.config().cold().intervalNs();
        final long ageNs = System.nanoTime() - last.timeNs;
        if (market.lastCheck.isContinuedBy(progress))
        {
            return ageNs >= INTERVALS_PER_CHECK * intervalNs;
        }

        final boolean awaitsFirstUpload = 0 == market.lastCheck.endPosition() && last.timeNs - market.addedNs < intervalNs;

        return ageNs >= (awaitsFirstUpload ? intervalNs / EARLY_CHECKS_PER_INTERVAL : intervalNs);
    }

    private void checkAndRepair(final SupervisedWorker worker, final String name,
        final BackupState.Market market) throws IOException
    {
        final UploadProgress progress = market.progress;
        try
        {
            final MarketCheck check = check(worker, name, market);
            if (progress.storedPosition() > 0 && !market.lastCheck.isContinuedBy(progress) &&
                marketList.read().isDeleted(MarketId.of(name)))
            {
                market.isDeletedInColdTier = true; // This node has missed the deletion, and must not undo a purge.
            }
            else if (RecoveryPoint.State.CONFLICT != market.lastCheck.point().state() &&
                repair.repair(worker, name, check, progress))
            {
                check(worker, name, market);
            }
        }
        catch (final ForeignStoreException ex)
        {
            throw ex;
        }
        catch (final IOException | RuntimeException ex)
        {
            final LastCheck last = lastChecks.get(name);
            lastChecks.put(name, new LastCheck(
                System.nanoTime(), progress, null == last ? null : last.listing, null == last ? "" : last.logged));
            market.lastCheck =
                market.lastCheck.afterFailure("the cold tier check failed: " + SupervisedWorker.describe(ex), market.progress);
            requireStore();
        }
    }

    /**
     * Throws if the whole object store is failing. Otherwise the check of every market would fail in turn, each after its own
     * retries.
     */
    private void requireStore() throws IOException
    {
        try
        {
            store.init();
        }
        catch (final IOException ex)
        {
            state.markets.values()
                .forEach((market) -> market.lastCheck =
                market.lastCheck.afterFailure(SupervisedWorker.describe(ex), market.progress));
            throw ex;
        }
    }

    private MarketCheck check(final SupervisedWorker worker, final String name,
        final BackupState.Market market) throws IOException
    {
        final long marketId = MarketId.of(name);
        final UploadProgress progress = market.progress;
        final LastCheck last = lastChecks.get(name);
        final MarketCheck check = MarketCheck.of(store, marketId, MarketListing.of(store, marketId),
            (object, length) -> checkIfChanged(object, length, null == last ? null : last.listing));
        check.corrupt().forEach(context::markCorrupt);
        persistCorrupt(marketId, check.corrupt().keySet());
        corruptSinceNs.keySet().removeIf((object) -> marketId == object.marketId() && !check.corrupt().containsKey(object));
        market.lastCheck = CheckResult.of(check, progress, () -> context.node().epochOf(name));

        final String problem = describe(market.lastCheck.point(), check);
        if (!problem.equals(null == last ? "" : last.logged))
        {
            context.log().log(problem.isEmpty() ? INFO : WARNING,
                problem.isEmpty() ? "market '" + name + "' can be rebuilt again" :
                "WARNING market '" + name + "' " + problem);
        }

        lastChecks.put(name, new LastCheck(System.nanoTime(), progress, check.listing(), problem));
        worker.onHealthy();

        return check;
    }

    private void persistCorrupt(final long marketId, final Set<ObjectName> corrupt) throws IOException
    {
        final Set<String> next = new TreeSet<>(persistedCorrupt);
        next.removeIf((name) -> name.startsWith(MarketId.toHex(marketId)));
        corrupt.forEach((name) -> next.add(name.toString()));
        if (!next.equals(persistedCorrupt))
        {
            directory.writeCorruptObjects(next);
            persistedCorrupt.clear();
            persistedCorrupt.addAll(next);
        }
    }

    private String describe(final RecoveryPoint point, final MarketCheck check)
    {
        return switch (point.state())
        {
            case BROKEN -> "cannot be rebuilt from " + store + ": " + point.reason();
            case CONFLICT -> "has diverged histories in " + store + ": " + point.reason();
            case OK, UNKNOWN -> check.gaps().isEmpty() ? "" :
                "can be rebuilt only from txid " + check.firstTxid() + " onward: " + String.join("; ", check.gaps());
        };
    }

    /**
     * Reads and verifies an object if it is known to be corrupt or if its length differs from the last listing. Objects are
     * immutable, so a changed length suggests corruption.
     */
    private void checkIfChanged(final ObjectName object, final long length, final MarketListing last) throws IOException
    {
        final long lastLength = null == last ? -1 : last.length(object);
        final boolean wasCorrupt = state.corrupt.contains(object.toString()) || persistedCorrupt.contains(object.toString());
        if (wasCorrupt && lastLength == length && !isDueToReread(object))
        {
            throw new CorruptObjectException(store, object, "is corrupt");
        }

        if (wasCorrupt || (lastLength >= 0 && lastLength != length))
        {
            ObjectCheck.readAll(store, object);
            state.corrupt.remove(object.toString());
        }
    }

    /**
     * Returns whether a corrupt object should be read again: an operator may have replaced it with an intact copy of the same
     * length.
     */
    private boolean isDueToReread(final ObjectName object)
    {
        final long nowNs = System.nanoTime();
        final long sinceNs = corruptSinceNs.computeIfAbsent(object, (name) -> nowNs);
        final boolean isDue = nowNs - sinceNs >= INTERVALS_PER_CHECK * context.config().cold().intervalNs();
        if (isDue)
        {
            corruptSinceNs.remove(object);
        }

        return isDue;
    }
}
