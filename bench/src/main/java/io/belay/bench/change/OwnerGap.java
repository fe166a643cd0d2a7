package io.belay.bench.change;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

import io.belay.bench.audit.Append;

/**
 * The gap in acknowledgements during an owner change, as observed by a trading process.
 *
 * @param lastNs  the {@link System#nanoTime()} of the old owner's last acknowledgement.
 * @param firstNs the time of the new owner's first acknowledgement.
 */
record OwnerGap(long lastNs, long firstNs)
{
    /**
     * Finds the gap around a kill.
     *
     * @param appends the appends of the process, starting shortly before the kill.
     * @param killNs  the time at which the old owner was killed.
     * @return the gap, or null if the new owner has not acknowledged anything yet.
     */
    static OwnerGap of(final List<Append> appends, final long killNs)
    {
        final List<Append> acked = appends.stream().filter(Append::isDurable).toList();
        final long oldEpoch = acked.stream().filter((each) -> each.endedNs() <= killNs).mapToLong(Append::epoch).max().orElse(0);

        // The new owner also acknowledges retries of appends that the old owner had sequenced. Those outcomes carry the old
        // epoch.
        final Predicate<Append> isFromNewOwner =
            (each) -> each.endedNs() > killNs && (each.epoch() > oldEpoch || each.isRepeated());
        final OptionalLong firstNs = acked.stream().filter(isFromNewOwner).mapToLong(Append::endedNs).min();
        final long lastNs = acked.stream().filter(isFromNewOwner.negate()).mapToLong(Append::endedNs).max().orElse(killNs);

        return firstNs.isEmpty() ? null : new OwnerGap(lastNs, firstNs.getAsLong());
    }

    long ns()
    {
        return firstNs - lastNs;
    }
}
