package io.belay.journal.internal;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.Markets;
import io.belay.journal.cycle.ClientsFile;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalLock;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.cycle.RetentionMarker;
import io.belay.journal.cycle.SealedMarkets;
import io.belay.journal.cycle.internal.CycleReplacement;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.internal.markets.DeletedMarkets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Repairs the journal of a stopped node, by the same rules as the {@link Scrubber}. It also repairs files without a summary, as
 * far as the entries around the damage identify what is lost. It never shortens a journal by an entry that recovery would keep.
 */
public final class OfflineRepair
{
    private final JournalStorage storage;
    private final JournalPaths paths;
    private final List<EntrySource> sources;
    private final System.Logger log;
    private final List<Cycle> cycles;
    private int repairedCount;
    private int unrepairedCount;

    /** The numbers of files that were repaired, and that remain damaged. */
    public record Result(int repaired, int unrepaired)
    {
    }

    private OfflineRepair(final JournalStorage storage, final List<EntrySource> sources, final System.Logger log)
        throws IOException
    {
        this.storage = storage;
        this.sources = sources;
        this.log = log;
        paths = storage.paths();
        new CycleReplacement(paths, storage.disk()).recover();
        cycles = StoredCycles.list(storage);
    }

    /**
     * Repairs what the sources can supply, trying them in order.
     *
     * @param log receives a message for each damaged file and each failure of a source.
     * @throws io.belay.journal.JournalInUseException if the node is running.
     */
    public static Result run(final Path directory, final List<EntrySource> sources, final System.Logger log) throws IOException
    {
        final JournalLock lock = JournalLock.acquire(directory);
        try (lock)
        {
            requireOwner(directory);
            final OfflineRepair repair = new OfflineRepair(StoredCycles.storageOf(directory, new KernelDisk()), sources, log);
            repair.repairRetentionMarker();
            repair.addLostCycles();
            repair.repairSealed();
            repair.repairUnsealed();
            repair.repairClients();

            return new Result(repair.repairedCount, repair.unrepairedCount);
        }
    }

    private static void requireOwner(final Path directory) throws IOException
    {
        final UserPrincipal owner = Files.getOwner(new JournalPaths(directory).queue());
        final Path probe = Files.createTempFile(directory, "owner", ".tmp");
        try
        {
            if (!owner.equals(Files.getOwner(probe)))
            {
                throw new IOException("the node could not write files that this user creates. Run the command as " + owner);
            }
        }
        finally
        {
            Files.delete(probe);
        }
    }

    /** A corrupt marker still shows that retention has deleted files. A missing one needs other evidence. */
    private void repairRetentionMarker() throws IOException
    {
        final Path marker = paths.directory().resolve(JournalPaths.RETAINED_FROM);
        final boolean exists = Files.exists(marker);
        if ((exists || storage.wasRetentionUsed()) && null == MarkerFile.read(marker) && !cycles.isEmpty())
        {
            new RetentionMarker(cycles.get(0).firstSequence(), storage.journalId()).write(paths, storage.disk());
            onRepaired(marker + (exists ? " is corrupt" : " is missing") + "; the sequences before " +
                cycles.get(0).firstSequence() + " are assumed to have been deleted by retention");
        }
    }

    /** Adds a cycle wherever files are lost together with their summaries. */
    private void addLostCycles() throws IOException
    {
        long expected = RetentionMarker.read(paths).sequence();
        for (int i = 0; i < cycles.size(); i++)
        {
            final Cycle cycle = cycles.get(i);
            final int number = cycle.cycle() - 1;
            if (cycle.firstSequence() > expected && (0 == i || cycles.get(i - 1).cycle() != number))
            {
                cycles.add(i++, new Cycle(CycleName.file(cycle.path().getParent(), number), number, expected, null));
            }

            expected = null == cycle.summary() ? Long.MAX_VALUE : cycle.summary().lastSequence() + 1;
        }
    }

    private void repairSealed() throws IOException
    {
        try (DeviceReader reader = new DeviceReader(storage))
        {
            CycleSummary previous = null;
            for (final Cycle cycle : cycles)
            {
                if (null != cycle.summary() && !FileCheck.ofCycle(reader, cycle).isIntact())
                {
                    try (CycleRepair repair = CycleRepair.ofSealed(storage, previous, cycle))
                    {
                        complete(cycle, repair);
                    }
                }

                previous = cycle.summary();
            }
        }
    }

    private void repairUnsealed() throws IOException
    {
        Markets before = !cycles.isEmpty() && 1 == cycles.get(0).firstSequence() ? new Markets() : null;
        for (int i = 0; i < cycles.size(); i++)
        {
            final Cycle cycle = cycles.get(i);
            if (null != cycle.summary())
            {
                continue;
            }

            if (i > 0 && null != cycles.get(i - 1).summary())
            {
                before = RepairPlanner.marketsOf(cycles.get(i - 1).summary());
            }

            final long endSequence = endSequence(i);
            if (endSequence > cycle.firstSequence() && StoredCycles.read(cycle, (buffer, offset) -> {}) < endSequence)
            {
                final RepairPlanner planner = new RepairPlanner(cycle.firstSequence(), endSequence - 1, before, null);
                planner.ignore(new DeletedMarkets(paths.directory()).refreshLeniently());
                try (CycleRepair repair = new CycleRepair(storage, cycle, endSequence - 1))
                {
                    repair.read(planner);
                    readLaterFiles(i, planner);
                    repair.plan(planner);
                    complete(cycle, repair);
                }
            }

            if (null != before && StoredCycles.read(cycle, before::onEntry) < endSequence)
            {
                before = null;
            }
        }
    }

    /** Returns the sequence after those that an unsealed file must have, or 0 if that is unknown. */
    private long endSequence(final int index) throws IOException
    {
        final Cycle cycle = cycles.get(index);
        try (IntactRecords records = IntactRecords.of(storage, cycles.get(cycles.size() - 1), Long.MAX_VALUE - 1))
        {
            final boolean isLastBlank = null == records.header() && 0 == records.lastSequence();
            if (index < cycles.size() - (isLastBlank ? 2 : 1))
            {
                return cycles.get(index + 1).firstSequence();
            }
        }

        final MarkerFile cleanStop = MarkerFile.read(paths.cleanStop());
        if (null == cleanStop && paths.isRecovered(cycle.path()))
        {
            return 0; // A recovered file has no torn tail, so damage at its end must not be mistaken for one.
        }

        try (IntactRecords records = IntactRecords.of(storage, cycle, Long.MAX_VALUE - 1))
        {
            return records.tailSequence(Math.max(cycle.firstSequence() - 1, null == cleanStop ? 0 : cleanStop.second()));
        }
    }

    /** Shows the planner how each market continues, up to the next summary or the next damage. */
    private void readLaterFiles(final int index, final RepairPlanner planner) throws IOException
    {
        for (int i = index + 1; i < cycles.size(); i++)
        {
            final Cycle cycle = cycles.get(i);
            final long reached = StoredCycles.read(cycle, planner::onLaterEntry);
            if (i + 1 == cycles.size() || reached != cycles.get(i + 1).firstSequence())
            {
                return;
            }

            if (null != cycle.summary())
            {
                planner.onLaterState(RepairPlanner.marketsOf(cycle.summary()));
                return;
            }
        }
    }

    private void complete(final Cycle cycle, final CycleRepair repair) throws IOException
    {
        for (final EntrySource source : sources)
        {
            if (!repair.missing().isEmpty())
            {
                try
                {
                    source.supply(repair);
                }
                catch (final IOException | RuntimeException ex)
                {
                    log.log(WARNING, "cannot get entries from " + source + ": " + ex.getMessage());
                }

                repair.onSourceEnded();
            }
        }

        if (repair.isRefused() || repair.missingCount() > 0)
        {
            unrepairedCount++;
            log.log(ERROR, "not repaired: " + repair.damage().message());
        }
        else
        {
            new CycleReplacement(paths, storage.disk()).commit(cycle.path(), repair.stage());
            onRepaired(repair.loss());
        }
    }

    private void repairClients() throws IOException
    {
        for (int i = 0; i < cycles.size() && 0 == unrepairedCount; i++)
        {
            final Cycle cycle = cycles.get(i);
            if (null != cycle.summary() && ClientsFile.exists(cycle.path()) &&
                null == ClientsFile.read(cycle.path(), cycle.summary()))
            {
                final SealedMarkets replayed =
                    SealedMarkets.at(cycles, i, new DeletedMarkets(paths.directory()).refreshLeniently());
                final String problem = CycleName.clients(cycle.path()) + " is corrupt";
                if (replayed.isDeduplicationIncomplete())
                {
                    unrepairedCount++;
                    log.log(ERROR,
                        "not repaired: " + problem + ", and retention has deleted entries that it was computed from. " +
                        "The node can still start, but rejects clients that it does not know as forgotten");
                }
                else
                {
                    new ClientsFile().write(cycle.path(), cycle.summary(), replayed.markets(), storage.disk());
                    onRepaired(problem);
                }
            }
        }
    }

    private void onRepaired(final String problem)
    {
        repairedCount++;
        log.log(INFO, "found and repaired: " + problem);
    }
}
