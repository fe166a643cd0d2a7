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
 * A journal that stems from a cold tier, against what was acknowledged.
 *
 * @param frames     that it has.
 * @param held       the numbers of the acknowledged events among them.
 * @param lost       acknowledged events that it lacks.
 * @param oldestNs   how long before the kill the first of those was acknowledged; 0 without any.
 * @param violations of what the trading processes were told; lost is there only what had to be held.
 */
record ColdLoss(long frames, BitSet held, long lost, long oldestNs, Violations violations)
{
    /**
     * @param journal    which no node writes to.
     * @param name       of it, for people.
     * @param appends    in the order of their numbers.
     * @param killNs     when the site was lost.
     * @param isToBeHeld whether an acknowledged one must be there.
     */
    static ColdLoss read(
        final Path journal, final String name, final List<Append> appends, final long killNs, final Predicate<Append> isToBeHeld)
        throws IOException
    {
        final JournalAudit audit = new JournalAudit(name, appends, Map.of());
        final BitSet held = new BitSet();
        final long[] frames = {0};
        JournalFrames.read(journal, (frame, buffer, bytesOffset) ->
        {
            frames[0]++;
            audit.isSound(frame);
            if (null != audit.acknowledged(frame))
            {
                held.set((int)frame.number());
            }
        });
        audit.holds(isToBeHeld);
        final LongSummaryStatistics ages = appends.stream()
            .filter((each) -> each.isDurable() && !held.get((int)each.number()))
            .mapToLong((each) -> killNs - each.endedNs()).summaryStatistics();

        return new ColdLoss(frames[0], held, ages.getCount(), Math.max(0, ages.getMax()), audit.violations());
    }

    boolean holds(final Append append)
    {
        return held.get((int)append.number());
    }

    /** Whether an event that had to be held is not there. */
    boolean isShort()
    {
        return violations.count(Violations.Kind.LOST) > 0;
    }

    /** Whether what is there is there once, in order, without a gap, and as it was sent. */
    boolean isSound()
    {
        return violations.count() == violations.count(Violations.Kind.LOST);
    }
}
