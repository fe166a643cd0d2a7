package io.belay.bench.demo;

import java.util.HexFormat;
import java.util.Locale;

import io.belay.bench.audit.Violations.Kind;
import io.belay.node.cli.ExitCodes;

/**
 * What the checks found: the acknowledged events against both journals.
 *
 * @param trader  what was acknowledged.
 * @param owner   what the owner's journal holds.
 * @param standby what the standby's journal holds.
 * @param count   events of the run.
 * @param areJournalsEqual whether the journals were found equal to each other, or were not asked to be compared.
 * @param areReadersWhole  whether each reader has got each event once and in order, and none with a wrong secret any.
 */
record Verdict(
    TraderResult trader,
    JournalResult owner,
    JournalResult standby,
    int count,
    boolean areJournalsEqual,
    boolean areReadersWhole)
{
    /** In both journals together. */
    long found(final Kind kind)
    {
        return (long)owner.violations().count(kind) + standby.violations().count(kind);
    }

    long lost()
    {
        return found(Kind.LOST);
    }

    long duplicated()
    {
        return found(Kind.DOUBLED);
    }

    /** Events acknowledged before the fault that are in both journals. */
    long presentBefore()
    {
        return Math.min(owner.presentBefore(), standby.presentBefore());
    }

    /** Whether all that was acknowledged is there still. */
    boolean isKept()
    {
        return 0 == lost() && presentBefore() == trader.pause().ackedBefore();
    }

    long gaps()
    {
        return found(Kind.GAP);
    }

    long unacknowledged()
    {
        return owner.unacknowledged() + standby.unacknowledged();
    }

    boolean isCountEqual()
    {
        return trader.acked() == count && owner.entries() == count && standby.entries() == count;
    }

    boolean isSequenceWhole()
    {
        return 0 == lost() && 0 == duplicated() && 0 == gaps() && 0 == unacknowledged() && 0 == trader.disordered() &&
            0 == found(Kind.REORDERED) && 0 == found(Kind.TIME);
    }

    /** Whether each acknowledged event is in both journals, byte for byte. */
    boolean arePayloadsEqual()
    {
        return 0 == found(Kind.ALTERED) && 0 == lost();
    }

    boolean isStateHashEqual()
    {
        return trader.stateHash() == owner.stateHash() && trader.stateHash() == standby.stateHash();
    }

    /** For shells: that a kill has lost or doubled something is told apart from all else. */
    int exitCode(final Fault fault)
    {
        return isPassed() ? ExitCodes.OK : Fault.NONE != fault && !(isKept() && 0 == duplicated()) ?
            ExitCodes.NEGATIVE : ExitCodes.CORRUPTION;
    }

    boolean isPassed()
    {
        return isCountEqual() && isSequenceWhole() && arePayloadsEqual() && isStateHashEqual() && isKept() &&
            areJournalsEqual && areReadersWhole;
    }

    /** Tells it to people. */
    void show(final Screen screen)
    {
        screen.verdict("check", isCountEqual(), String.format(Locale.ROOT, "acknowledged %,d, owner's journal %,d, " +
            "standby's journal %,d", trader.acked(), owner.entries(), standby.entries()));
        screen.verdict("check", isSequenceWhole(), String.format(Locale.ROOT,
            "lost %,d, gaps %,d, duplicates %,d, never acknowledged %,d",
            lost(), gaps(), duplicated(), unacknowledged()));
        screen.verdict("check", arePayloadsEqual(), String.format(Locale.ROOT, "payloads byte for byte: %,d differ",
            found(Kind.ALTERED)));
        final HexFormat hex = HexFormat.of();
        screen.verdict("book", isStateHashEqual(), String.format(Locale.ROOT,
            "state hash: trader %s, replay of owner's journal %s, of standby's %s (%,d orders rest)",
            hex.toHexDigits(trader.stateHash()), hex.toHexDigits(owner.stateHash()),
            hex.toHexDigits(standby.stateHash()), trader.resting()));
        owner.violations().lines().forEach(screen::line);
        standby.violations().lines().forEach(screen::line);
    }
}
