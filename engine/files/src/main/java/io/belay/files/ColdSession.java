package io.belay.files;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.belay.clock.Hlc;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.files.cold.ColdMarket;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.ForeignStoreException;
import io.belay.files.cold.GuardedStore;
import io.belay.files.cold.ObjectCheck;
import io.belay.files.cold.Rehearsal;
import io.belay.files.segment.DamagedObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.FolderStore;
import io.belay.files.store.Pace;
import io.belay.files.store.SegmentStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.SnapshotException;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

/**
 * Reads all markets of the node and uploads them to the cold tier. A market whose upload fails is retried without delaying the
 * others. While the whole object store is failing, nothing is read. In both cases the node retains the entries that have not been
 * uploaded, and reports them as reader lag.
 */
final class ColdSession implements Duty.Session
{
    private static final int BATCH = 4_096;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long DRAIN_NS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long DELETE_RETRY_NS = TimeUnit.HOURS.toNanos(1);
    private static final int OWNER_LOOKS_PER_INTERVAL = 10;

    private final ColdContext context;
    private final FilesConfig config;
    private final NodeHere node;
    private final SegmentStore place;
    private final GuardedStore store;
    private final BackupState state;
    private final Pace reading;
    private final Map<String, MarketUpload> markets = new TreeMap<>();
    private Set<String> owned = Set.of();
    private long ownedNs;
    private long deletesRetriedNs = System.nanoTime();
    private long readBytes;
    private long readHlc;

    ColdSession(final ColdContext context, final SegmentStore place)
    {
        this.context = context;
        config = context.config();
        node = context.node();
        state = context.state();
        reading = config.newReadingPace();
        this.place = place;
        store = context.guard(place);
    }

    @Override
    public void run(final Duty duty) throws IOException
    {
        try
        {
            open(duty);
            while (!duty.isToEnd() && follow(duty))
            {
                resumeDue(duty);
            }

            write(duty, true);
        }
        catch (final IOException | RuntimeException ex)
        {
            state.problem = Duty.describe(ex);
            throw ex;
        }
        finally
        {
            CloseHelper.closeAll(markets.values());
            markets.clear();
        }
    }

    private void open(final Duty duty) throws IOException
    {
        final Set<String> names;
        try (BelayReader look = BelayReader.connect(context.reader().liveOnly(true)))
        {
            names = look.positions().keySet();
        }

        store.init();
        final ColdTarget target = context.newTarget(store, "upload");
        final Markets journal = node.markets();
        for (final String name : names)
        {
            refuseRehearsalInForeignPlace(name, journal.get(MarketId.of(name)));
        }

        state.markets.keySet().retainAll(names);
        for (final String name : names)
        {
            state.markets.putIfAbsent(name, new BackupState.Market());
            markets.put(name, new MarketUpload(name, target, state.markets.get(name), context.log()));
        }

        resume(duty, List.copyOf(markets.values()), journal);
        if (place instanceof FolderStore folder)
        {
            folder.sweep();
        }

        state.mayWrite = true;
    }

    /**
     * Throws if this cluster is a rehearsal and the cold tier belongs to another cluster. The error is not fatal, so that the
     * process can still download published files from that cold tier.
     */
    private void refuseRehearsalInForeignPlace(final String name, final MarketHistory history) throws IOException
    {
        final long origin = ColdMarket.originOf(history);
        if (Rehearsal.isMarked(origin) && ObjectName.list(place, MarketId.of(name), 0).stream()
            .anyMatch((object) -> ObjectName.Kind.ORIGIN == object.kind() && object.epoch() != origin))
        {
            state.mayWrite = false;
            state.markets.clear();
            throw new IOException("this cluster is a rehearsal and does not write to " + store + ", which belongs to another " +
                "cluster. To back up the rehearsal too, set belay.files.cold to an empty directory or S3 prefix");
        }
    }

    private void resumeDue(final Duty duty) throws IOException
    {
        final List<MarketUpload> due =
            markets.values().stream().filter((market) -> !market.isResumed() && market.isDue(System.nanoTime())).toList();
        if (!due.isEmpty())
        {
            final Markets journal = node.markets();
            for (final MarketUpload market : due)
            {
                refuseRehearsalInForeignPlace(market.name, journal.get(MarketId.of(market.name)));
            }

            resume(duty, due, journal);
        }
    }

    private void resume(final Duty duty, final List<MarketUpload> due, final Markets journal) throws ForeignStoreException
    {
        for (final MarketUpload market : due)
        {
            if (!duty.isToEnd() && !attempt(duty, market, () -> market.resume(journal.get(MarketId.of(market.name)))))
            {
                return;
            }
        }
    }

    /**
     * Reads and uploads until a new reader is needed or the worker is stopped. Returns false if the node has restarted, because
     * it may then have a different set of markets.
     */
    private boolean follow(final Duty duty) throws IOException
    {
        final Map<String, ReadPosition> positions = new HashMap<>();
        markets.forEach((name, market) -> positions.compute(name, (unused, none) -> market.startReading()));
        final BelayReader.Context settings = context.reader().name(FilesConfig.readerName(config.name()))
            .markets(markets.keySet().toArray(String[]::new)).positions(positions).liveOnly(true).wholeEntries(true)
            .shownPositions((name) -> markets.get(name).hold());
        try (BelayReader reader = BelayReader.connect(settings))
        {
            lookAround();
            while (!duty.isToEnd() && 0 == reader.reconnectCount() &&
                markets.values().stream().noneMatch(MarketUpload::needsNewReader))
            {
                read(reader);
                if (System.nanoTime() - ownedNs >= config.cold().restNs() / OWNER_LOOKS_PER_INTERVAL)
                {
                    lookAround();
                }

                resumeDue(duty);
                write(duty, false);
            }

            if (duty.isToEnd())
            {
                drain(reader);
                write(duty, true); // Flush before the reader closes, so that the reader reports the final uploaded positions.
            }

            return 0 == reader.reconnectCount();
        }
        catch (final ReaderException ex)
        {
            write(duty, true);
            if (ex.market().isEmpty() || !markets.get(ex.market()).onRetired())
            {
                throw ex;
            }

            duty.say("GAP in market '" + ex.market() + "': the node has deleted entries that " + store + " does not have. " +
                "Unless the other node's process uploads them, a rebuild needs a new snapshot. Increase " +
                "belay.readers.keep.bytes to retain entries longer");

            return true;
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

        reading.take(readBytes);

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

        markets.get(frame.market()).onEntry(frame.entry());
    }

    private void lookAround()
    {
        owned = node.owned().get();
        ownedNs = System.nanoTime();
        if (ownedNs - deletesRetriedNs >= DELETE_RETRY_NS)
        {
            deletesRetriedNs = ownedNs;
            store.retryDeletes();
        }
    }

    private void write(final Duty duty, final boolean isAll) throws ForeignStoreException
    {
        for (final MarketUpload market : markets.values())
        {
            if (!market.isResumed() || !(isAll || market.isDue(System.nanoTime())))
            {
                market.publishProgress();
            }
            else if (!attempt(duty, market, () -> market.write(owned.contains(market.name), isAll)))
            {
                markets.values().forEach(MarketUpload::publishProgress);
                return;
            }
        }

        if (!isAll)
        {
            state.problem = "";
            duty.onWell();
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
    private boolean attempt(final Duty duty, final MarketUpload market, final Step step) throws ForeignStoreException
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
                throw ex;
            }
            catch (final IOException ex)
            {
                final IOException outage = probe();
                if (null != outage)
                {
                    state.problem = Duty.describe(outage);
                    duty.pause(outage);
                    if (duty.isToEnd())
                    {
                        return false;
                    }
                }
                else if (!(ex instanceof DamagedObjectException damage && isNewlyCorrupt(damage.name())))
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
        catch (final DamagedObjectException ex)
        {
            return context.markCorrupt(ex.name(), ex.getMessage());
        }
        catch (final IOException ex)
        {
            return false;
        }
    }
}
