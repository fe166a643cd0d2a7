package io.belay.journal.tools.verify;

import io.belay.journal.CycleSummary;
import io.belay.journal.JournalFiles;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.RetentionMarker;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.internal.markets.DeletedMarkets;
import io.belay.journal.internal.summary.Summaries;
import io.belay.journal.tools.read.EntryView;
import io.belay.journal.tools.read.EntryWalk;
import io.belay.journal.tools.read.Finding;
import io.belay.journal.tools.read.JournalEnd;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reads a whole journal, and verifies everything that can be verified without another replica. Not thread-safe.
 */
public final class JournalCheck
{
    private static final int REPORT_INTERVAL = 4096;

    private final JournalFiles files;
    private final LongHashSet marketIds;
    private final MarketNames names;
    private final Crc32c crc = new Crc32c();
    private final LongHashSet foundMarketIds = new LongHashSet();
    private final Long2ObjectHashMap<MarketHistoryCheck> markets = new Long2ObjectHashMap<>();
    private final JournalCheckCounts counts = new JournalCheckCounts();
    private final EntryWalk walk;
    private final DeletedMarkets deleted;
    private final Consumer<EntryView> onSuperseded;
    private SummaryCheck summaryCheck = new SummaryCheck();
    private ClientsCheck clientsCheck = new ClientsCheck();
    private long skippedEntries;
    private Path first;
    private CycleSummary firstSummary;
    private long read;

    /**
     * Creates a check.
     *
     * @param files        the journal's files.
     * @param marketIds    the markets whose histories to verify; empty selects all.
     * @param names        market names for use in messages.
     * @param onSuperseded called with each Superseded entry.
     */
    public JournalCheck(
        final JournalFiles files,
        final LongHashSet marketIds,
        final MarketNames names,
        final Consumer<EntryView> onSuperseded)
    {
        this.onSuperseded = onSuperseded;
        this.files = files;
        this.marketIds = marketIds;
        this.names = names;
        this.walk = new EntryWalk(files);
        this.deleted = new DeletedMarkets(files.directory());
    }

    /**
     * Verifies the journal up to its end or its first problem.
     *
     * @param onBytes called periodically with the number of bytes read so far.
     * @return the first problem, or null if there is none.
     * @throws IOException if a file cannot be read.
     */
    public Finding run(final LongConsumer onBytes) throws IOException
    {
        try (walk)
        {
            while (true)
            {
                final EntryWalk.Step step = walk.next();
                final Finding finding = switch (step)
                {
                    case FILE -> onFile();
                    case ENTRY -> onEntry();
                    case FILE_END -> onFileEnd();
                    case END, DEFECT -> null;
                };

                if (null != finding)
                {
                    return finding;
                }

                if (EntryWalk.Step.DEFECT == step)
                {
                    return onHole(walk.finding());
                }

                if (EntryWalk.Step.END == step)
                {
                    return onEnd();
                }

                if (EntryWalk.Step.ENTRY == step && 0 == read % REPORT_INTERVAL)
                {
                    onBytes.accept(counts.bytes + walk.cursor().offset());
                }
            }
        }
    }

    private Finding onFile() throws IOException
    {
        if (walk.entriesDeletedByRetention() > skippedEntries)
        {
            forgetHistory();
        }

        counts.cycles++;
        counts.firstSequence = 0 == counts.firstSequence ? walk.nextSequence() : counts.firstSequence;
        summaryCheck.ignore(deleted.refresh());
        summaryCheck.onFile(walk.nextSequence());
        if (null != first)
        {
            return null;
        }

        first = walk.file().path();
        final String journalIdMismatch = journalIdMismatch();
        final String loss = null == journalIdMismatch ? files.lossBefore(walk.file()) : journalIdMismatch;

        return null == loss ? null : Finding.corruption(first, 0, walk.nextSequence(), loss);
    }

    /** Retention has overtaken the check, so the entries that follow do not continue those that were read. */
    private void forgetHistory()
    {
        skippedEntries = walk.entriesDeletedByRetention();
        summaryCheck = new SummaryCheck();
        clientsCheck = new ClientsCheck();
        firstSummary = null;
        markets.clear();
    }

    /** Checks the first file against the identity file, since all cycle files might have come from a different journal. */
    private String journalIdMismatch() throws IOException
    {
        final long expected = files.journalId();
        final long found = walk.file().journalId();

        return 0 == expected || expected == found ? null : "the file belongs to journal " + Long.toHexString(found) +
            ", but the directory's `identity` file names journal " + Long.toHexString(expected);
    }

    private Finding onEntry()
    {
        final EntryView entry = walk.entry();
        read++;
        counts.entries += isWanted(entry) ? 1 : 0;
        counts.lastSequence = entry.sequence();
        final String entryProblem = entryProblem(entry);
        if (null != entryProblem)
        {
            return Finding.corruption(walk.file().path(), walk.cursor().offset(), entry.sequence(), entryProblem);
        }

        if (entry.length() >= Entry.PREFIX_LENGTH)
        {
            summaryCheck.onEntry(entry);
            clientsCheck.onEntry(entry);
        }

        return null;
    }

    private String entryProblem(final EntryView entry)
    {
        final Defect form = Entry.check(entry.buffer(), entry.offset(), entry.length());
        final boolean isFromNewerVersion = Defect.NEWER_VERSION == form ||
            Defect.UNKNOWN_TEMPLATE == form || Defect.WRONG_SCHEMA == form;
        if (Defect.NONE != form && !isFromNewerVersion)
        {
            return "a malformed entry: " + form;
        }

        if (!entry.hasPrefix())
        {
            counts.unknown += isWanted(entry) ? 1 : 0;

            return null;
        }

        if (!crc.matches(entry.buffer(), entry.offset(), entry.length()))
        {
            return "an entry whose own CRC32C does not match, although that of its envelope does: it was corrupted before it " +
                "was appended";
        }

        // A repair replaces the lost entries of deleted markets, so their histories may have gaps.
        final boolean isDeleted = deleted.test(entry.marketId());
        final boolean isFiller = isDeleted && MarketId.NONE == entry.marketId();
        final String problem = isWanted(entry) && !isFiller ? historyProblem(entry) : null;

        return isDeleted ? null : problem;
    }

    private boolean isWanted(final EntryView entry)
    {
        return marketIds.isEmpty() || (entry.hasPrefix() && marketIds.contains(entry.marketId()));
    }

    private String historyProblem(final EntryView entry)
    {
        final MarketHistoryCheck market = markets.computeIfAbsent(entry.marketId(), this::newMarket);
        if (!entry.isKnown())
        {
            counts.unknown++;
            market.onUnknownEntry(entry);

            return null;
        }

        counts.frames += entry.isFrame() ? 1 : 0;
        counts.superseded -= market.superseded();
        final String entryProblem = market.onEntry(entry);
        counts.superseded += market.superseded();
        if (entry.isSuperseded())
        {
            onSuperseded.accept(entry);
        }

        return null == entryProblem ? null : "market " + names.show(entry.marketId()) + ": " + entryProblem;
    }

    /** Creates the check for a market. Entries deleted by retention may have set its ceiling, which the first summary records. */
    private MarketHistoryCheck newMarket(final long marketId)
    {
        final MarketHistoryCheck market = new MarketHistoryCheck();
        foundMarketIds.add(marketId);
        if (summaryCheck.isFromTheBeginning())
        {
            market.onCeilingKnown(0);
        }
        else if (null != firstSummary)
        {
            learnCeiling(market, marketId);
        }

        return market;
    }

    private void learnCeilings(final CycleSummary summary)
    {
        if (null == firstSummary)
        {
            firstSummary = summary;
            markets.forEach((marketId, market) -> learnCeiling(market, marketId));
        }
    }

    private void learnCeiling(final MarketHistoryCheck market, final long marketId)
    {
        final CycleSummary.Market summarized = firstSummary.market(marketId);
        market.onCeilingKnown(null == summarized ? 0 : summarized.ceilingMs());
    }

    private Finding onFileEnd() throws IOException
    {
        counts.bytes += walk.cursor().nextOffset();

        return checkSummary();
    }

    private Finding checkSummary() throws IOException
    {
        final CycleSummary summary = SummaryFile.read(walk.file().path());
        if (null == summary)
        {
            counts.unsummarized++;

            return null;
        }

        counts.summaries++;
        final boolean mayBeTrimmed = RetentionMarker.read(new JournalPaths(files.directory())).sequence() > 1;
        summaryCheck.ignore(deleted.refresh()); // A deletion is stored before any summary omits the market.
        String difference = summaryCheck.check(Summaries.without(summary, deleted), walk.file(), walk.cursor(), mayBeTrimmed);
        if (null == difference)
        {
            learnCeilings(summary);
            counts.clients -= clientsCheck.checked();
            difference = clientsCheck.check(
                walk.file().path(), summary, summaryCheck.markets(), summaryCheck.isFromTheBeginning());
            counts.clients += clientsCheck.checked();
        }

        return null == difference ? null :
            Finding.corruption(walk.file().path(), walk.cursor().offset(), walk.nextSequence() - 1, difference);
    }

    private Finding onEnd() throws IOException
    {
        final boolean isNew = null != walk.file() && !walk.isBetweenFiles();
        counts.bytes += isNew ? walk.cursor().nextOffset() : 0;
        final Finding finding = isNew && walk.hasEofMarker() ? checkSummary() : null;

        if (null != finding)
        {
            return finding;
        }

        final Finding loss = recordEnd(JournalEnd.classifyEnd(files, walk));

        return null == loss ? missingBase() : loss;
    }

    /**
     * Checks that a summary and deduplication tables preserve the state of the entries that retention deleted. The check for a
     * summary is skipped if retention has deleted the first file in the meantime.
     */
    private Finding missingBase() throws IOException
    {
        final boolean isMissing = counts.firstSequence > 1 && 0 == counts.summaries && files.isJournal() &&
            first.equals(files.paths().get(0));

        if (isMissing)
        {
            return Finding.corruption(first, 0, counts.firstSequence,
                "the state of the markets before this sequence is unknown: " +
                "retention deleted their entries and no intact .summary file is left");
        }

        final boolean areClientsLost = counts.firstSequence > 1 && 0 < counts.summaries && files.isJournal() &&
            ClientsCheck.isLost(files);

        return areClientsLost ? Finding.corruption(first, 0, counts.firstSequence, "the deduplication state of clients that " +
            "appended before this sequence is lost: retention deleted their entries and no intact .clients file is left. The " +
            "node can still start, but rejects clients that it does not know as forgotten") : null;
    }

    private Finding onHole(final Finding problem) throws IOException
    {
        final boolean isNew = null != walk.file() && !walk.isBetweenFiles();
        counts.bytes += isNew ? walk.cursor().nextOffset() : 0;

        return recordEnd(JournalEnd.classify(files, problem));
    }

    private Finding recordEnd(final JournalEnd journalEnd)
    {
        counts.tailBytes = journalEnd.tailBytes();

        return journalEnd.finding();
    }

    public JournalCheckCounts counts()
    {
        return counts;
    }

    /**
     * Returns the ids of the requested markets that have no entry in this journal.
     */
    public LongHashSet absentMarkets()
    {
        final LongHashSet absent = new LongHashSet();
        for (final long marketId : marketIds)
        {
            if (!foundMarketIds.contains(marketId) && (null == firstSummary || null == firstSummary.market(marketId)))
            {
                absent.add(marketId);
            }
        }

        return absent;
    }

    public int marketCount()
    {
        return foundMarketIds.size();
    }
}
