package io.belay.journal.internal;

import io.belay.journal.Cycle;
import io.belay.journal.CycleFile;
import io.belay.journal.cycle.ClientsFile;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.cycle.SealedMarkets;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.internal.markets.DeletedMarkets;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The files of an open journal that are scrubbed, each with the response to its damage. */
final class JournalTargets
{
    /** Deduplication tables are computed again from the entries only in a journal up to this size. */
    private static final long REPLAY_BYTES_MAX = 1L << 30;

    private final OpenJournal journal;
    private final CycleCatalog catalog;
    private final JournalStorage storage;
    private final DamageList damage;
    private final CycleRepairs repairs;
    private final UnsealedTargets unsealed;
    private final LocalEntriesCopier copier;
    private Cycle damagedClients;

    JournalTargets(
        final OpenJournal journal, final JournalStorage storage, final DamageList damage, final CycleRepairs repairs,
        final UnsealedTargets unsealed, final LocalEntriesCopier copier)
    {
        this.copier = copier;
        this.unsealed = unsealed;
        this.journal = journal;
        this.storage = storage;
        this.damage = damage;
        this.repairs = repairs;
        catalog = journal.catalog();
    }

    List<ScrubTarget> of(final Cycle cycle)
    {
        return null == cycle.summary() ? List.of(unsealed.of(cycle), copier.targetOf(cycle)) :
            List.of(new EntriesTarget(cycle), new SummaryTarget(cycle), new ClientsTarget(cycle), copier.targetOf(cycle));
    }

    List<ScrubTarget> markers()
    {
        return List.of(new MarkerTarget(true), new MarkerTarget(false));
    }

    void recordUseOfRetention() throws IOException
    {
        if (catalog.firstSequence() > 1 && !storage.wasRetentionUsed())
        {
            new MarkerFile(storage.journalId(), 0).write(storage.retentionUsed(), storage.disk());
        }
    }

    /** Starts the repair of the files that were found damaged before they were sealed. */
    void repairNewlySealed(final long nowMs)
    {
        for (final Cycle cycle : unsealed.takeSealed())
        {
            final Cycle sealed = catalog.containing(cycle.firstSequence());
            if (null == sealed)
            {
                damage.forget(cycle.path());
            }
            else if (null != damage.get(cycle.path()))
            {
                repairs.onDamaged(sealed, "is corrupt", nowMs);
            }
        }
    }

    /** Resolves the damage of deduplication tables once the sealer has written newer ones. */
    void checkClients()
    {
        if (null != damagedClients && catalog.clientsCycle() != damagedClients.cycle())
        {
            damage.onRepaired(CycleName.clients(damagedClients.path()));
            damagedClients = null;
        }
    }

    private boolean isListed(final Cycle cycle)
    {
        final Cycle listed = catalog.containing(cycle.firstSequence());

        return null != listed && null != listed.summary() && listed.summary().sha256().equals(cycle.summary().sha256());
    }

    private final class EntriesTarget implements ScrubTarget
    {
        private final Cycle cycle;

        EntriesTarget(final Cycle cycle)
        {
            this.cycle = cycle;
        }

        @Override
        public Path path()
        {
            return cycle.path();
        }

        @Override
        public boolean isCurrent()
        {
            return isListed(cycle) && !repairs.damagedCycles().contains(cycle.cycle());
        }

        @Override
        public long lengthMin()
        {
            return cycle.summary().bytesLength();
        }

        @Override
        public FileCheck open(final DeviceReader reader) throws IOException
        {
            return FileCheck.ofCycle(reader, cycle);
        }

        @Override
        public void onDamaged(final String problem, final long nowMs)
        {
            repairs.onDamaged(cycle, problem, nowMs);
        }
    }

    /** A file that the node can write again from what it knows. */
    private abstract class SideFile implements ScrubTarget
    {
        abstract void rewrite() throws IOException;

        @Override
        public void onDamaged(final String problem, final long nowMs) throws IOException
        {
            damage.report(Damage.of(Damage.Kind.SIDE_FILE, path(), problem + ". No entry is affected."));
            synchronized (journal.housekeepingLock())
            {
                if (isCurrent())
                {
                    rewrite();
                }
            }

            damage.onRepaired(path());
        }
    }

    private final class SummaryTarget extends SideFile
    {
        private final Cycle cycle;

        SummaryTarget(final Cycle cycle)
        {
            this.cycle = cycle;
        }

        @Override
        public Path path()
        {
            return CycleName.summary(cycle.path());
        }

        @Override
        public boolean isCurrent()
        {
            return isListed(cycle);
        }

        @Override
        public FileCheck open(final DeviceReader reader) throws IOException
        {
            return FileCheck.ofSummary(reader, cycle);
        }

        @Override
        void rewrite() throws IOException
        {
            SummaryFile.write(cycle.path(), cycle.summary(), storage.disk());
        }
    }

    private final class ClientsTarget extends SideFile
    {
        private final Cycle cycle;
        private SealedMarkets replayed;

        ClientsTarget(final Cycle cycle)
        {
            this.cycle = cycle;
        }

        @Override
        public Path path()
        {
            return CycleName.clients(cycle.path());
        }

        @Override
        public boolean isCurrent()
        {
            return catalog.clientsCycle() == cycle.cycle() && null == damagedClients;
        }

        @Override
        public FileCheck open(final DeviceReader reader) throws IOException
        {
            return FileCheck.ofClients(reader, cycle);
        }

        @Override
        public void onDamaged(final String problem, final long nowMs) throws IOException
        {
            journal.sealer().requestClientsFile();
            final List<Cycle> cycles =
                catalog.all().stream().filter((each) -> each.firstSequence() <= cycle.firstSequence()).toList();
            if (1 == catalog.firstSequence() && (long)cycles.size() * journal.config().cycleBytes() <= REPLAY_BYTES_MAX)
            {
                replayed = SealedMarkets.at(cycles, cycles.size() - 1,
                    new DeletedMarkets(storage.paths().directory()).refreshLeniently());
            }

            if (null != replayed && !replayed.isDeduplicationIncomplete())
            {
                super.onDamaged(problem, nowMs);
            }
            else
            {
                damagedClients = cycle;
                damage.report(Damage.of(Damage.Kind.SIDE_FILE, path(), problem + ". No entry is affected. The node writes its " +
                    "deduplication tables again when it seals the next file; avoid restarting it until then."));
            }
        }

        @Override
        void rewrite() throws IOException
        {
            new ClientsFile().write(cycle.path(), cycle.summary(), replayed.markets(), storage.disk());
        }
    }

    /** The identity file or the retention marker. */
    private final class MarkerTarget extends SideFile
    {
        private final boolean isIdentity;

        MarkerTarget(final boolean isIdentity)
        {
            this.isIdentity = isIdentity;
        }

        @Override
        public Path path()
        {
            return storage.paths().directory().resolve(isIdentity ? JournalPaths.IDENTITY : JournalPaths.RETAINED_FROM);
        }

        @Override
        public boolean isCurrent()
        {
            return isIdentity || catalog.firstSequence() > 1;
        }

        @Override
        public FileCheck open(final DeviceReader reader) throws IOException
        {
            return FileCheck.ofMarker(reader, path());
        }

        @Override
        void rewrite() throws IOException
        {
            new MarkerFile(storage.journalId(), isIdentity ? CycleFile.FORMAT_VERSION : catalog.firstSequence())
                .write(path(), storage.disk());
        }
    }
}
