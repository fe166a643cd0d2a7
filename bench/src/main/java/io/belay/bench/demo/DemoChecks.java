package io.belay.bench.demo;

import java.util.HexFormat;
import java.util.Locale;

import io.belay.bench.audit.Violations.Kind;
import io.belay.node.cli.ExitCodes;

/**
 * The results of checking the acknowledged events against both journals.
 *
 * @param trader           the results of the trading process.
 * @param owner            the audit of the owner's journal.
 * @param standby          the audit of the standby's journal.
 * @param count            the number of events in the run.
 * @param areJournalsEqual whether the journals are equal; also true if they were not compared.
 * @param areReadersWhole  whether each reader received every event exactly once and in order, and the encryption checks passed.
 */
record DemoChecks(
    TraderResult trader,
    JournalResult owner,
    JournalResult standby,
    int count,
    boolean areJournalsEqual,
    boolean areReadersWhole)
{
    /** Returns the number of violations of a kind, summed over both journals. */
    long violationCount(final Kind kind)
    {
        return (long)owner.violations().count(kind) + standby.violations().count(kind);
    }

    long lost()
    {
        return violationCount(Kind.LOST);
    }

    long duplicated()
    {
        return violationCount(Kind.DOUBLED);
    }

    /** Returns the number of events acknowledged before the fault that are in both journals. */
    long presentBefore()
    {
        return Math.min(owner.presentBefore(), standby.presentBefore());
    }

    /** Returns whether no acknowledged event was lost. */
    boolean isNothingLost()
    {
        return 0 == lost() && presentBefore() == trader.pause().ackedBefore();
    }

    long gaps()
    {
        return violationCount(Kind.GAP);
    }

    long unacknowledged()
    {
        return owner.unacknowledged() + standby.unacknowledged();
    }

    boolean isCountEqual()
    {
        return trader.acked() == count && owner.entries() == count && standby.entries() == count;
    }

    boolean isSequenceIntact()
    {
        return 0 == lost() && 0 == duplicated() && 0 == gaps() && 0 == unacknowledged() && 0 == trader.disordered() &&
            0 == violationCount(Kind.REORDERED) && 0 == violationCount(Kind.TIME);
    }

    /** Returns whether each acknowledged event is in both journals, byte for byte. */
    boolean arePayloadsEqual()
    {
        return 0 == violationCount(Kind.ALTERED) && 0 == lost();
    }

    boolean isStateHashEqual()
    {
        return trader.stateHash() == owner.stateHash() && trader.stateHash() == standby.stateHash();
    }

    /** Returns the exit status, which distinguishes loss or duplication after a kill from all other failed checks. */
    int exitCode(final Fault fault)
    {
        return isPassed() ? ExitCodes.OK : Fault.NONE != fault && !(isNothingLost() && 0 == duplicated()) ?
            ExitCodes.NEGATIVE : ExitCodes.CORRUPTION;
    }

    boolean isPassed()
    {
        return isCountEqual() && isSequenceIntact() && arePayloadsEqual() && isStateHashEqual() && isNothingLost() &&
            areJournalsEqual && areReadersWhole;
    }

    /** Prints the results of the checks. */
    void print(final DemoConsole screen)
    {
        screen.result("check", isCountEqual(), String.format(Locale.ROOT, "event counts: acknowledged %,d, in the owner's " +
            "journal %,d, in the standby's journal %,d", trader.acked(), owner.entries(), standby.entries()));
        screen.result("check", isSequenceIntact(), String.format(Locale.ROOT,
            "lost %,d, gaps %,d, duplicates %,d, stored but not acknowledged %,d",
            lost(), gaps(), duplicated(), unacknowledged()));
        screen.result("check", arePayloadsEqual(), String.format(Locale.ROOT, "payloads compared byte for byte: %,d differ",
            violationCount(Kind.ALTERED)));
        final HexFormat hex = HexFormat.of();
        screen.result("book", isStateHashEqual(), String.format(Locale.ROOT,
            "order book hash: trader %s, owner's journal %s, standby's journal %s (%,d resting orders)",
            hex.toHexDigits(trader.stateHash()), hex.toHexDigits(owner.stateHash()),
            hex.toHexDigits(standby.stateHash()), trader.resting()));
        owner.violations().lines().forEach(screen::line);
        standby.violations().lines().forEach(screen::line);
    }
}
