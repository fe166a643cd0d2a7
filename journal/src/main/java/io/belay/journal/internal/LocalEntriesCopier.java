package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import org.agrona.concurrent.EpochClock;

/**
 * Keeps a {@link LocalEntriesFile} for each cycle file that needs one. Belongs to the scrubber's thread.
 * <p>
 * An entry supersedes entries of earlier files too, so a scan goes from the newest file to the oldest. It derives everything from
 * the journal, and therefore also makes the copies that a crash or an earlier release has left out.
 */
final class LocalEntriesCopier
{
    private static final long RETRY_MS_MIN = 1_000;
    private static final long RETRY_MS_MAX = 60_000;
    /** Files are read without throttling. The pause after each is this many times as long, up to a limit. */
    private static final int PAUSE_FACTOR = 4;
    private static final long PAUSE_MS_MAX = 1_000;

    private final CycleCatalog catalog;
    private final LongSupplier durableSequence;
    private final JournalStorage storage;
    private final DamageList damage;
    private final EpochClock clock;
    private final Set<Path> copies = new HashSet<>();
    private final ArrayDeque<Cycle> remaining = new ArrayDeque<>();
    /** The lowest position of each market that the files scanned so far supersede. */
    private final Map<Long, Long> superseded = new HashMap<>();
    private volatile String problem;
    private boolean isScanRequested = true;
    private boolean hasFailed;
    /** The last sequence of the previous run, until its file is sealed; then 0. */
    private long recoveredSequence;
    private long scannedSequence;
    private long retainedSequence;
    private long repairedCount;
    private long workedMs;
    private long pauseMs;
    private long retryMs;

    LocalEntriesCopier(
        final CycleCatalog catalog, final LongSupplier durableSequence, final JournalStorage storage, final DamageList damage,
        final EpochClock clock)
    {
        this.catalog = catalog;
        this.durableSequence = durableSequence;
        this.storage = storage;
        this.damage = damage;
        this.clock = clock;
        recoveredSequence = catalog.containing(Long.MAX_VALUE).firstSequence() - 1;
    }

    /** Updates at most one copy. */
    void doWork(final long nowMs)
    {
        final long idleMs = Math.abs(nowMs - workedMs);
        if (idleMs < pauseMs)
        {
            return;
        }

        try
        {
            if (remaining.isEmpty() && (isScanDue() || (hasFailed && idleMs >= retryMs)))
            {
                beginScan();
            }
            else if (!copies.isEmpty() && retainedSequence != catalog.firstSequence())
            {
                deleteUnused();
            }

            while (!remaining.isEmpty())
            {
                if (update(remaining.removeLast()))
                {
                    pause(nowMs);
                    return;
                }
            }

            problem = hasFailed ? problem : null;
        }
        catch (final IOException | RuntimeException ex)
        {
            retryMs = null == problem ? RETRY_MS_MIN : Math.min(RETRY_MS_MAX, hasFailed ? retryMs : 2 * retryMs);
            hasFailed = true;
            problem = "entries that no other replica has cannot be copied to " + LocalEntriesFile.directoryOf(storage) +
                ", so damage to them could not be repaired: " + ex + ". Check the disk.";
            pause(nowMs);
        }
    }

    private void pause(final long startMs)
    {
        workedMs = clock.time();
        pauseMs = Math.min(PAUSE_MS_MAX, PAUSE_FACTOR * (workedMs - startMs));
    }

    private boolean isScanDue()
    {
        final Cycle recovered = catalog.containing(recoveredSequence);
        if (0 != recoveredSequence && (null == recovered || null != recovered.summary()))
        {
            recoveredSequence = 0;
            isScanRequested = true;
        }

        return isScanRequested || repairedCount != damage.repairedCount.get() ||
            Math.min(catalog.lastLocalSequence(), durableSequence.getAsLong()) > scannedSequence;
    }

    private void beginScan() throws IOException
    {
        isScanRequested = false;
        hasFailed = false;
        repairedCount = damage.repairedCount.get();
        scannedSequence = durableSequence.getAsLong(); // Read first: the journal may roll at any time.
        superseded.clear();
        remaining.addAll(catalog.all());
        LocalEntriesFile.list(storage).stream().filter((path) -> path.getFileName().toString().contains(LocalEntriesFile.SUFFIX))
            .forEach(copies::add);
        deleteUnused();
    }

    private void deleteUnused() throws IOException
    {
        retainedSequence = catalog.firstSequence();
        for (final Path path : List.copyOf(copies))
        {
            if (!isListed(CycleName.parse(path, LocalEntriesFile.SUFFIX)))
            {
                Files.deleteIfExists(path);
                copies.remove(path);
                damage.forget(path);
            }
        }
    }

    private boolean isListed(final int number)
    {
        final Cycle cycle = catalog.after(number - 1);

        return null != cycle && cycle.cycle() == number;
    }

    /** Returns false if the file needs no copy. */
    private boolean update(final Cycle cycle) throws IOException
    {
        final Path path = LocalEntriesFile.pathOf(storage, cycle.cycle());
        final Map<Long, Long> positions = supersededIn(cycle.summary());
        final boolean hasTruncation = null == cycle.summary() ? cycle.firstSequence() <= catalog.lastLocalSequence() :
            cycle.summary().markets().stream().anyMatch(LocalEntries::hasTruncation);
        if ((!hasTruncation && positions.isEmpty() && !copies.contains(path)) || !isListed(cycle.cycle()))
        {
            return false;
        }

        final Cycle next = catalog.after(cycle.cycle());
        final long lastSequence = null == next ? scannedSequence : Math.min(scannedSequence, next.firstSequence() - 1);
        new LocalEntriesFile(storage, cycle, lastSequence, positions).update().addSupersededTo(superseded);
        copies.add(path);
        damage.onRepaired(path);

        return true;
    }

    private Map<Long, Long> supersededIn(final CycleSummary summary)
    {
        return null == summary || superseded.isEmpty() ? superseded : summary.markets().stream()
            .filter((market) -> market.entries() > 0)
            .filter((market) -> market.lastPosition() >= superseded.getOrDefault(market.marketId(), Long.MAX_VALUE))
            .map(CycleSummary.Market::marketId).collect(Collectors.toMap(Function.identity(), superseded::get));
    }

    /** Returns why a copy cannot be written, or null. Thread-safe. */
    String problem()
    {
        return problem;
    }

    ScrubTarget targetOf(final Cycle cycle)
    {
        return new ScrubTarget()
        {
            @Override
            public Path path()
            {
                return LocalEntriesFile.pathOf(storage, cycle.cycle());
            }

            @Override
            public boolean isCurrent()
            {
                return !copies.isEmpty() && copies.contains(path()) && null == damage.get(path());
            }

            @Override
            public Check open(final DeviceReader reader) throws IOException
            {
                return FileCheck.ofLocalEntries(reader, path());
            }

            @Override
            public void onDamaged(final String description, final long nowMs)
            {
                damage.report(Damage.of(Damage.Kind.SIDE_FILE, path(), description + ". No entry is affected."));
                isScanRequested = true;
            }
        };
    }
}
