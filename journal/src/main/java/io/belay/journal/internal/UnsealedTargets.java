package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import io.belay.journal.Cycle;
import io.belay.journal.cycle.CorruptionAdvice;

/**
 * The cycle files that have no summary yet, which in a quiet journal can last for years. Their damage is reported at once, and
 * repaired when they are sealed.
 */
final class UnsealedTargets
{
    private final OpenJournal journal;
    private final LongSupplier durableSequence;
    private final DamageList damage;
    private final List<Cycle> damaged = new ArrayList<>();

    UnsealedTargets(final OpenJournal journal, final LongSupplier durableSequence, final DamageList damage)
    {
        this.journal = journal;
        this.durableSequence = durableSequence;
        this.damage = damage;
    }

    ScrubTarget of(final Cycle cycle)
    {
        return new Target(cycle);
    }

    /** Returns the damaged cycles that have been sealed since the last call, as they were before. */
    List<Cycle> takeSealed()
    {
        final List<Cycle> sealed = damaged.stream().filter((cycle) -> !isUnsealed(cycle)).toList();
        damaged.removeAll(sealed);

        return sealed;
    }

    private boolean isUnsealed(final Cycle cycle)
    {
        return cycle.equals(journal.catalog().containing(cycle.firstSequence()));
    }

    private final class Target implements ScrubTarget
    {
        private final Cycle cycle;

        Target(final Cycle cycle)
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
            return isUnsealed(cycle) && !damaged.contains(cycle);
        }

        @Override
        public Check open(final DeviceReader reader) throws IOException
        {
            final long durable = durableSequence.getAsLong(); // Read first, so that it is not of a file that starts meanwhile.
            final Cycle next = journal.catalog().after(cycle.cycle());

            return new RecordCheck(reader, cycle, null == next ? durable : Math.min(durable, next.firstSequence() - 1));
        }

        @Override
        public void onDamaged(final String problem, final long nowMs)
        {
            damaged.add(cycle);
            final boolean isSealable =
                path().toFile().length() >= journal.config().cycleBytes() && journal.sealer().requestRoll(cycle);
            damage.report(Damage.of(Damage.Kind.CYCLE, path(), problem + ", and is not sealed yet. " + (isSealable ?
                "The node repairs it after the next append; keep the node running. " :
                "Hand over the node's markets, stop it, and run `belay verify --repair`. ") + CorruptionAdvice.KEEP));
        }
    }
}
