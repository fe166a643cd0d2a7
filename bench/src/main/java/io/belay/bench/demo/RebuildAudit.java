package io.belay.bench.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Predicate;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.JournalAudit;
import io.belay.bench.audit.JournalFrames;
import io.belay.bench.audit.Violations;

/**
 * The audit of a journal that was rebuilt from a cold tier.
 *
 * @param frames     the number of frames in the journal.
 * @param held       the event numbers of the acknowledged events that the journal contains.
 * @param lost       the number of acknowledged events that are missing.
 * @param oldestNs   how long before the kill the oldest missing event was acknowledged; 0 if none is missing.
 * @param violations the violations found. A missing event is a violation only if it was required to survive.
 */
record RebuildAudit(long frames, BitSet held, long lost, long oldestNs, Violations violations)
{
    /**
     * Audits a journal.
     *
     * @param journal    the journal's directory. No node may be writing to it.
     * @param name       the journal's name, for messages.
     * @param appends    the appends, sorted by event number.
     * @param killNs     the time at which the site was lost.
     * @param isRequired tests whether an acknowledged append is required to be in the journal.
     */
    static RebuildAudit read(
        final Path journal, final String name, final List<Append> appends, final long killNs, final Predicate<Append> isRequired)
        throws IOException
    {
        final JournalAudit audit = new JournalAudit(name, appends, Map.of());
        final BitSet held = new BitSet();
        final long[] frames = {0};
        JournalFrames.read(journal, (frame, buffer, bytesOffset) ->
        {
            frames[0]++;
            audit.checkFrame(frame);
            if (null != audit.acknowledged(frame))
            {
                held.set((int)frame.number());
            }
        });
        audit.checkNoneLost(isRequired);
        final LongSummaryStatistics ages = appends.stream()
            .filter((each) -> each.isDurable() && !held.get((int)each.number()))
            .mapToLong((each) -> killNs - each.endedNs()).summaryStatistics();

        return new RebuildAudit(frames[0], held, ages.getCount(), Math.max(0, ages.getMax()), audit.violations());
    }

    boolean contains(final Append append)
    {
        return held.get((int)append.number());
    }

    /** Returns whether a required event is missing. */
    boolean isMissingRequired()
    {
        return violations.count(Violations.Kind.LOST) > 0;
    }

    /** Returns whether the frames that are present occur exactly once, in order, without gaps, and as they were sent. */
    boolean isConsistent()
    {
        return violations.count() == violations.count(Violations.Kind.LOST);
    }
}
