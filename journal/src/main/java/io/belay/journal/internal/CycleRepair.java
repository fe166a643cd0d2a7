package io.belay.journal.internal;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.MarketNamesFile;
import io.belay.journal.Sha256;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.internal.CycleReplacement;
import io.belay.journal.internal.markets.DeletedMarkets;
import io.belay.journal.internal.summary.Summaries;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;

/** One attempt to repair a cycle file. Any thread may offer entries; the other methods belong to the thread that created it. */
final class CycleRepair implements PendingRepair, AutoCloseable
{
    private static final String WAY_OUT = "Put back a copy of the file, let a running node's retention delete it, or replace " +
        "the journal from a complete replica; see the runbook disk-corrupt.md.";

    private final JournalStorage storage;
    private final Cycle cycle;
    private final long lastSequence;
    private final IntactRecords records;
    private final Spool spool;
    private RepairPlan plan;
    private Set<Long> marketIds;
    private String loss;
    private String refusal;
    private String rejection = "";
    private IOException failure;
    private boolean isClosed;

    /** Finds the intact records of the file. Call {@link #read} and {@link #plan} next. */
    CycleRepair(final JournalStorage storage, final Cycle cycle, final long lastSequence) throws IOException
    {
        this.storage = storage;
        this.cycle = cycle;
        this.lastSequence = lastSequence;
        records = IntactRecords.withCopy(storage, cycle, lastSequence);
        spool = new Spool(storage, storage.paths().directory().resolve(CycleName.of(cycle.cycle()) + ".tmp"));
    }

    /** Plans the repair of a sealed file. The previous file's summary may be null. */
    static CycleRepair ofSealed(final JournalStorage storage, final CycleSummary previous, final Cycle cycle) throws IOException
    {
        final DeletedMarkets deleted = new DeletedMarkets(storage.paths().directory()).refreshLeniently();
        final RepairPlanner planner = RepairPlanner.of(previous, Summaries.without(cycle.summary(), deleted));
        final CycleRepair repair = new CycleRepair(storage, cycle, cycle.summary().lastSequence());
        try
        {
            repair.read(planner);
            repair.plan(planner);

            return repair;
        }
        catch (final IOException | RuntimeException ex)
        {
            repair.close();
            throw ex;
        }
    }

    void read(final RepairPlanner planner) throws IOException
    {
        MarketNamesFile.addTo(planner.names(), storage.paths().directory());
        records.forEachEntry((sequence, buffer, offset, length) ->
        {
            planner.onEntry(sequence, buffer, offset, length);

            return true;
        });
    }

    void plan(final RepairPlanner planner)
    {
        try
        {
            plan = planner.plan(spool);
        }
        catch (final RepairRefusedException ex)
        {
            refusal = ex.getMessage();
        }

        marketIds = planner.affectedMarkets();
        loss = cycle.path() + " " + records.describeDamage() + ", and " + planner.describeLoss();
    }

    boolean isRefused()
    {
        return null != refusal;
    }

    private boolean isOpen()
    {
        return !isClosed && !isRefused() && null == failure;
    }

    @Override
    public synchronized List<MissingRange> missing()
    {
        return isOpen() ? plan.missing() : List.of();
    }

    @Override
    public synchronized Verdict offer(final long sourceOrigin, final DirectBuffer buffer, final int offset, final int length)
    {
        try
        {
            final Verdict verdict = isOpen() ? plan.offer(sourceOrigin, buffer, offset, length) : Verdict.NOT_NEEDED;
            rejection = switch (verdict)
            {
                case ACCEPTED, NOT_NEEDED -> rejection;
                case CORRUPT -> " A source supplied a corrupt entry.";
                case OTHER_ORIGIN -> " A source belongs to another cluster.";
                case OTHER_HISTORY -> " A source has a different history.";
            };

            return verdict;
        }
        catch (final UncheckedIOException ex)
        {
            failure = ex.getCause();

            return Verdict.NOT_NEEDED;
        }
    }

    synchronized void onSourceEnded()
    {
        plan.onSourceEnded();
    }

    /** Returns the number of missing entries, or throws if an offered entry could not be stored. */
    synchronized long missingCount() throws IOException
    {
        if (null != failure)
        {
            throw failure;
        }

        return plan.missingCount();
    }

    String loss()
    {
        return loss;
    }

    synchronized Damage damage()
    {
        return new Damage(Damage.Kind.CYCLE, cycle.path(), marketIds, isRefused(), loss + (isRefused() ?
            ". It cannot be repaired: " + refusal + ". The node may not start with this file. " + WAY_OUT :
            ". The repair needs them from another replica or from the cold tier." + rejection));
    }

    /** Writes the repaired file under its staged name and reads it back. Returns its summary, or null if it is not sealed. */
    CycleSummary stage() throws IOException
    {
        final Path staged = CycleReplacement.staged(cycle.path());
        try (FileChannel channel = FileChannel.open(staged, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            DeviceReader reader = new DeviceReader(storage))
        {
            final Sha256 sha256 = new CycleRewriter(storage, staged, channel).write(cycle, lastSequence, records, plan);
            if (!FileCheck.ofDigest(reader, staged, channel.size(), sha256).isIntact())
            {
                throw new IOException(staged + " " + reader.describeDamage() + " directly after it was written. Check the disk");
            }

            final CycleSummary old = cycle.summary();

            return null == old ? null : new CycleSummary(old.journalId(), old.cycle(), old.firstSequence(), old.lastSequence(),
                channel.size(), old.sealedMs(), sha256, old.markets(), old.epochs());
        }
        catch (final IOException | RuntimeException ex)
        {
            Files.deleteIfExists(staged);
            throw ex;
        }
    }

    @Override
    public synchronized void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            CloseHelper.quietCloseAll(spool, records);
        }
    }
}
