package io.belay.journal.tools.verify;

import io.belay.journal.CycleCursor;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.Sha256;
import io.belay.journal.tools.read.EntryView;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.function.LongPredicate;

/**
 * Verifies the summary of a sealed file against the file's contents. Not thread-safe.
 * <p>
 * After retention, a market's state before the first remaining entry is unknown. The summary's highest timestamp and committed
 * txid may then be higher than those read from the entries.
 */
final class SummaryCheck
{
    /** Statistics of one market's entries in the open file. */
    private static final class InFile
    {
        private long entries;
        private long firstPosition;
        private long firstTxid;
    }

    private final Markets markets = new Markets();
    private final Long2ObjectHashMap<InFile> inFile = new Long2ObjectHashMap<>();
    private boolean isFromTheBeginning;

    /** Stops comparing the deleted markets, which a summary may or may not list. */
    void ignore(final LongPredicate isDeleted)
    {
        markets.ignoring(isDeleted).removeDeleted();
        inFile.keySet().removeIf(isDeleted::test);
    }

    /**
     * Starts the next file, given its first sequence.
     */
    void onFile(final long firstSequence)
    {
        isFromTheBeginning |= 1 == firstSequence;
        inFile.clear();
    }

    /**
     * Records the next entry, which must be valid and at least as long as the common prefix.
     */
    void onEntry(final EntryView entry)
    {
        markets.onEntry(entry.buffer(), entry.offset());
        final InFile market = inFile.computeIfAbsent(entry.marketId(), ignore -> new InFile());
        market.entries++;
        if (entry.takesPosition())
        {
            market.firstPosition = minNonZero(market.firstPosition, entry.position());
        }

        if (Entry.WAL_FRAME == entry.templateId())
        {
            market.firstTxid = minNonZero(market.firstTxid, entry.txid());
        }
    }

    private static long minNonZero(final long known, final long found)
    {
        return 0 == known || Long.compareUnsigned(found, known) < 0 ? found : known;
    }

    /**
     * Compares a summary with its file.
     *
     * @param summary the file's summary.
     * @param file    the file, which has been read to its end.
     * @param cursor  a cursor at the file's end-of-file marker.
     * @param mayBeTrimmed whether retention has deleted files by now, so that the summary may lack their epochs.
     * @return a description of the first difference, or null if there is none.
     */
    String check(final CycleSummary summary, final CycleFile file, final CycleCursor cursor, final boolean mayBeTrimmed)
    {
        if (summary.journalId() != file.journalId() || summary.cycle() != file.cycle())
        {
            return "the summary belongs to another file";
        }

        final String difference = firstDifference(
            "first sequence", summary.firstSequence(), file.firstSequence(),
            "last sequence", summary.lastSequence(), cursor.nextSequence() - 1);
        if (null != difference)
        {
            return difference;
        }

        if (summary.bytesLength() < cursor.offset() || summary.bytesLength() > file.length())
        {
            return differs("length", summary.bytesLength(), cursor.offset());
        }

        final Sha256 digest = file.sha256((int)summary.bytesLength());
        if (!digest.equals(summary.sha256()))
        {
            return "the summary says SHA-256 " + summary.sha256().hex() + ", the file has " + digest.hex();
        }

        final String marketDifference = checkMarkets(summary);

        return null == marketDifference && isFromTheBeginning && !mayBeTrimmed ? checkEpochs(summary) : marketDifference;
    }

    /**
     * Returns the state of the markets, computed from the entries read so far.
     */
    Markets markets()
    {
        return markets;
    }

    /**
     * Returns whether the entries read start at sequence 1, so that retention has deleted none.
     */
    boolean isFromTheBeginning()
    {
        return isFromTheBeginning;
    }

    private String checkMarkets(final CycleSummary summary)
    {
        for (final CycleSummary.Market market : summary.markets())
        {
            final MarketHistory history = markets.get(market.marketId());
            final String difference = null == history ? null : checkMarket(market, history);
            if (null != difference)
            {
                return "market " + MarketId.toHex(market.marketId()) + ": " + difference;
            }
        }

        for (final Long marketId : inFile.keySet())
        {
            if (null == summary.market(marketId))
            {
                return "market " + MarketId.toHex(marketId) + " is not in the summary";
            }
        }

        return null;
    }

    private String checkEpochs(final CycleSummary summary)
    {
        int chained = 0;
        for (final MarketHistory history : markets.all())
        {
            chained += history.chain().size();
        }

        if (summary.epochs().size() != chained)
        {
            return differs("live epochs", summary.epochs().size(), chained);
        }

        for (final CycleSummary.LiveEpoch epoch : summary.epochs())
        {
            final MarketHistory history = markets.get(epoch.marketId());
            final int i = null == history ? -1 : history.chain().indexOf(epoch.epoch());
            if (i < 0 || history.chain().position(i) != epoch.position() ||
                history.chain().firstTxid(i) != epoch.firstTxid() ||
                history.chain().isEstablished(i) != epoch.established())
            {
                return "the summary and the file disagree about epoch " + Epoch.toString(epoch.epoch()) + " of market " +
                    MarketId.toHex(epoch.marketId());
            }
        }

        return null;
    }

    private String checkMarket(final CycleSummary.Market market, final MarketHistory history)
    {
        final InFile stats = inFile.get(market.marketId());
        final String inFileDifference = firstDifference(
            "entries", market.entries(), null == stats ? 0 : stats.entries,
            "first position", market.firstPosition(), null == stats ? 0 : stats.firstPosition);
        if (null != inFileDifference)
        {
            return inFileDifference;
        }

        // The txid is unknown until the first remaining frame has been read.
        final boolean isTxidKnown = isFromTheBeginning || 0 != history.lastTxid();
        final String lastDifference = firstDifference(
            "last position", market.lastPosition(), history.lastPosition(),
            "last txid", market.lastTxid(), isTxidKnown ? history.lastTxid() : market.lastTxid());
        if (null != lastDifference)
        {
            return lastDifference;
        }

        final String firstDifference = firstDifference(
            "first txid", market.firstTxid(), null == stats ? 0 : stats.firstTxid,
            "last epoch", market.lastEpoch(), isFromTheBeginning ? history.lastEpoch() : market.lastEpoch());
        if (null != firstDifference)
        {
            return firstDifference;
        }

        return checkHighest(market, history);
    }

    private String checkHighest(final CycleSummary.Market market, final MarketHistory history)
    {
        final String clock = compareHighWatermarks(
            "timestamp", market.lastHlc(), history.lastHlc(),
            "committed txid", market.committedTxid(), history.committedTxid());

        return null != clock ? clock : compareHighWatermarks(
            "highest epoch", market.highestEpoch(), history.highestEpoch(),
            "ceiling", market.ceilingMs(), history.ceilingMs());
    }

    /**
     * Compares two pairs of values. After retention the summary's values may be higher, because deleted entries may have raised
     * them.
     */
    private String compareHighWatermarks(
        final String name, final long inSummary, final long found,
        final String otherName, final long otherInSummary, final long otherFound)
    {
        return firstDifference(
            name, inSummary, isFromTheBeginning || Long.compareUnsigned(inSummary, found) < 0 ? found : inSummary,
            otherName, otherInSummary,
            isFromTheBeginning || Long.compareUnsigned(otherInSummary, otherFound) < 0 ? otherFound : otherInSummary);
    }

    private static String firstDifference(
        final String name, final long inSummary, final long found,
        final String otherName, final long otherInSummary, final long otherFound)
    {
        if (inSummary != found)
        {
            return differs(name, inSummary, found);
        }

        return otherInSummary != otherFound ? differs(otherName, otherInSummary, otherFound) : null;
    }

    private static String differs(final String name, final long inSummary, final long found)
    {
        return "the summary says " + name + " " + Long.toUnsignedString(inSummary) + ", the file has " +
            Long.toUnsignedString(found);
    }
}
