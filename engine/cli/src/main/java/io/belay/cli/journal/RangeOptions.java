package io.belay.cli.journal;

import io.belay.journal.JournalFiles;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.RangeBound;
import io.belay.node.cli.ExitCodes;
import org.agrona.collections.LongHashSet;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.time.ZoneId;

/**
 * The options that select a range of entries.
 */
final class RangeOptions
{
    @Option(
        names = "--from",
        paramLabel = "BOUND",
        converter = OutputOptions.BoundOption.class,
        description = "First entry: " + RangeBound.FORMATS +
        ".%nA sequence numbers all entries of one journal, and differs between " +
            "nodes. A position numbers the entries of one market, and a txid its frames; both are the same on all nodes, and " +
            "require exactly one --market. A time is compared with the owner's timestamp.")
    private RangeBound from;

    @Option(
        names = "--to",
        paramLabel = "BOUND",
        converter = OutputOptions.BoundOption.class,
        description = "Last entry, inclusive, in the same forms as --from. A time includes its whole millisecond, and a date " +
            "its whole day.")
    private RangeBound to;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    boolean hasFrom()
    {
        return null != from;
    }

    /**
     * Builds the filter for these bounds.
     *
     * @param marketIds the ids of the selected markets; empty if all markets are selected.
     * @return the filter.
     * @throws CommandException if a bound is a position or a txid, and not exactly one market is selected.
     */
    EntryFilter filter(final LongHashSet marketIds) throws CommandException
    {
        if (1 != marketIds.size() && (isPerMarket(from) || isPerMarket(to)))
        {
            throw new CommandException(
                ExitCodes.USAGE, "positions and txids are per market, so this bound needs exactly one --market");
        }

        printInterpretation("--from", from, false);
        printInterpretation("--to", to, true);

        return new EntryFilter(marketIds, from, to);
    }

    /** Like {@link #filter}, for output that must be complete: fails if the frame at a txid in {@code --from} is deleted. */
    EntryFilter completeFilter(final LongHashSet marketIds, final JournalFiles files) throws CommandException
    {
        final EntryFilter filter = filter(marketIds);
        if (null != from && RangeBound.Unit.TXID == from.unit() && from.low() > 0 && files.isJournal())
        {
            final long firstTxid = files.firstTxid(marketIds.iterator().next());
            if (from.low() < firstTxid)
            {
                throw new CommandException(ExitCodes.PRECONDITION, "txids " + from.low() + " to " + (firstTxid - 1) +
                    " are no longer in the journal. Start from a newer snapshot, or omit --from to get the frames that remain");
            }
        }

        return filter;
    }

    /**
     * Prints how a time without a zone was interpreted. Otherwise a user who meant local time would get an empty result with no
     * explanation.
     */
    private void printInterpretation(final String option, final RangeBound rangeBound, final boolean isLast)
    {
        final String interpretation = null == rangeBound ? null :
            rangeBound.explainTime(command.findOption(option).originalStringValues().get(0), isLast, ZoneId.systemDefault());
        if (null != interpretation)
        {
            command.commandLine().getErr().println(command.qualifiedName() + ": " + interpretation);
        }
    }

    private static boolean isPerMarket(final RangeBound rangeBound)
    {
        return null != rangeBound && rangeBound.unit().isPerMarket();
    }
}
