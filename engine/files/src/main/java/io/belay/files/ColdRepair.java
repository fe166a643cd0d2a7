package io.belay.files;

import io.belay.fanout.BelayReader;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.files.cold.ColdMarketWriter;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.ForeignStoreException;
import io.belay.files.cold.GuardedStore;
import io.belay.files.cold.MarketCheck;
import io.belay.files.cold.ObjectCheck;
import io.belay.files.cold.UploadProgress;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.RateLimiter;
import io.belay.journal.Markets;
import io.belay.journal.StoredSnapshot;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Uploads the objects that a check found missing or corrupt, as far as the node still has their data. Not thread-safe: used only
 * by the check thread.
 */
final class ColdRepair
{
    private static final int BATCH = 4_096;
    /**
     * The longest wait for the next entry. The entries of a gap are committed and in the journal files, but the reader may have
     * to skip many entries of other markets between them.
     */
    private static final long READ_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ColdContext context;
    private final GuardedStore store;
    private final RateLimiter readLimiter;
    /** For each market, the gaps whose entries the node no longer has. */
    private final Map<String, Set<MarketCheck.MissingRange>> unrepairableGaps = new HashMap<>();
    private final Set<String> failingMarkets = new HashSet<>();
    private final Map<String, String> missingObjects = new HashMap<>();
    /** The markets in the node's journal, read at most once per round of checks. */
    private Markets journal;
    private ColdTarget target;

    ColdRepair(final ColdContext context, final GuardedStore store)
    {
        this.context = context;
        this.store = store;
        readLimiter = context.config().newReadLimiter();
    }

    void endRound()
    {
        journal = null;
        Stream.of(unrepairableGaps.keySet(), failingMarkets, missingObjects.keySet())
            .forEach((names) -> names.retainAll(context.state().markets.keySet()));
    }

    /**
     * Repairs one market.
     *
     * @param progress the progress of the market's uploader, sampled before the check.
     * @return whether anything may have been uploaded.
     * @throws ForeignStoreException if the cold tier now belongs to another cluster. Other failures are logged.
     */
    boolean repair(final SupervisedWorker worker, final String market, final MarketCheck check, final UploadProgress progress)
        throws ForeignStoreException
    {
        try
        {
            final boolean isChanged = progress.storedPosition() > 0 && upload(worker, market, check, progress.storedPosition());
            failingMarkets.remove(market);

            return isChanged;
        }
        catch (final ForeignStoreException ex)
        {
            throw ex;
        }
        catch (final IOException | RuntimeException ex)
        {
            if (!isListingOutdated(market, ex) && failingMarkets.add(market))
            {
                context.log().log(WARNING,
                    "market '" + market + "' could not be repaired; retrying: " + SupervisedWorker.describe(ex));
            }

            return false;
        }
    }

    /** A writer may have merged an object since the check. That is a failure only if the next check lists the object again. */
    private boolean isListingOutdated(final String market, final Exception failure)
    {
        return failure instanceof NoSuchFileException missing &&
            !Objects.equals(missing.getFile(), missingObjects.put(market, missing.getFile()));
    }

    private boolean upload(final SupervisedWorker worker, final String market, final MarketCheck check, final long storedPosition)
        throws IOException
    {
        final List<MarketCheck.MissingRange> gaps = new ArrayList<>(check.missingRanges(storedPosition));
        final Set<MarketCheck.MissingRange> known = unrepairableGaps.computeIfAbsent(market, (_) -> new HashSet<>());
        known.retainAll(gaps);
        gaps.removeIf((gap) -> known.contains(gap) || gap.last() > storedPosition);
        final boolean needsOriginOrSnapshot = lacksOriginOrSnapshot(market, check.names(), storedPosition);
        for (final MarketCheck.MissingRange gap : gaps)
        {
            if (fillGap(worker, market, gap))
            {
                context.log().log(INFO, "market '" + market + "': uploaded positions " + (gap.after().position() + 1) + " to " +
                    gap.last() + " again, which " + store + " had lost");
            }
            else if (!worker.isStopping())
            {
                known.add(gap);
            }
        }

        if (needsOriginOrSnapshot)
        {
            try (ColdMarketWriter writer = writer(market, ReadPosition.BEGINNING))
            {
                writer.repairOriginAndSnapshot(check.names(), storedPosition);
            }
        }

        for (final ObjectName name : check.redundantCorruptObjects())
        {
            deleteIfCorrupt(name);
        }

        return needsOriginOrSnapshot || !gaps.isEmpty();
    }

    /**
     * Verifies an object again before deleting it. A writer or an operator may have replaced it since the check, and it may now
     * be the only copy.
     */
    private void deleteIfCorrupt(final ObjectName name) throws IOException
    {
        try
        {
            if (context.mayDelete(name.toString()))
            {
                ObjectCheck.readAll(store, name);
                context.state().corrupt.remove(name.toString());
            }
        }
        catch (final CorruptObjectException ex)
        {
            store.delete(name.toString());
        }
    }

    private boolean lacksOriginOrSnapshot(final String market, final List<ObjectName> names, final long storedPosition)
        throws IOException
    {
        final StoredSnapshot newest = context.node().snapshots().newest(MarketId.of(market));

        return names.stream().noneMatch((name) -> ObjectName.Kind.ORIGIN == name.kind()) ||
            (null != newest && newest.position() <= storedPosition &&
                names.stream().noneMatch((name) -> ObjectName.Kind.SNAPSHOT == name.kind() && name.last() >= newest.position()));
    }

    /**
     * Uploads the entries of a gap. Returns false if the node lacks some of them. The remaining entries are still uploaded,
     * because a snapshot may make them usable.
     */
    private boolean fillGap(final SupervisedWorker worker, final String market,
        final MarketCheck.MissingRange gap) throws IOException
    {
        try
        {
            return uploadRange(worker, market, gap.after(), gap.last()) == gap.after().position() + 1;
        }
        catch (final ReaderException ex)
        {
            if (ReaderException.Code.RETIRED != ex.code())
            {
                throw ex;
            }

            uploadRange(worker, market, ReadPosition.BEGINNING, gap.last());

            return false;
        }
    }

    /**
     * Uploads the entries after {@code after} up to position {@code last}. Returns the first position uploaded, or 0 if none was.
     */
    private long uploadRange(final SupervisedWorker worker, final String market, final ReadPosition after,
        final long last) throws IOException
    {
        final List<DirectBuffer> entries = new ArrayList<>();
        long first = 0;
        try (ColdMarketWriter writer = writer(market, after);
            BelayReader reader = BelayReader.connect(
                context.reader().markets(market).positions(Map.of(market, after)).wholeEntries(true)))
        {
            long lastEntryNs = System.nanoTime();
            for (long position = 0; position < last; entries.clear())
            {
                reader.await((frame) -> entries.add(copyOf(frame.entry())), BATCH, POLL_NS);
                for (final DirectBuffer entry : entries)
                {
                    lastEntryNs = System.nanoTime();
                    position = Entry.position(entry, 0);
                    readLimiter.acquire(entry.capacity());
                    if (position > after.position() && position <= last && !writer.onEntry(entry, lastEntryNs))
                    {
                        throw new IOException("the node's history of the market changed during the repair");
                    }

                    first = 0 == first && position > after.position() && position <= last ? position : first;
                }

                if (worker.isStopping() || System.nanoTime() - lastEntryNs > READ_TIMEOUT_NS)
                {
                    throw new InterruptedIOException("the node did not deliver position " + (position + 1));
                }

                writer.doWork(System.nanoTime(), true);
            }

            writer.flush(System.nanoTime());
        }

        return first;
    }

    private static DirectBuffer copyOf(final DirectBuffer entry)
    {
        final byte[] bytes = new byte[entry.capacity()];
        entry.getBytes(0, bytes);

        return new UnsafeBuffer(bytes);
    }

    private ColdMarketWriter writer(final String market, final ReadPosition after) throws IOException
    {
        target = null == target ? context.newTarget(store, "repair") : target;
        journal = null == journal ? context.node().markets() : journal;
        final ColdMarketWriter writer = new ColdMarketWriter(target.with(context.coldOf(market)), market);
        writer.resumeAfter(journal.get(MarketId.of(market)), after);

        return writer;
    }
}
