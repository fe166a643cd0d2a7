package io.belay.crash;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.bench.audit.Frame;
import io.belay.bench.audit.JournalFrames;

/**
 * The point up to which a pair has been checked while trading was paused. Later checks start here, except for the last check of a
 * pair, which reads everything again.
 *
 * @param appends    number of checked appends of each trading process.
 * @param sequences  next sequence of each journal.
 * @param heads      last frame of each market.
 * @param degradedEpochs epochs with W=1, from both journals.
 */
record CheckedPrefix(List<Integer> appends, List<Long> sequences, Map<Long, Frame> heads, Set<Long> degradedEpochs)
{
    /** Returns the initial state, in which nothing has been checked. */
    static CheckedPrefix nothing(final int traders)
    {
        return new CheckedPrefix(
            Collections.nCopies(traders, 0), List.of(0L, 0L), Map.of(), Set.of());
    }

    /** Returns this state extended by the frames read since. The two journals must be equal. */
    CheckedPrefix and(final List<Integer> counts, final JournalFrames one, final JournalFrames other)
    {
        final Map<Long, Frame> newest = new HashMap<>(heads);
        one.markets().forEach((marketId, frames) ->
        {
            if (!frames.isEmpty())
            {
                newest.put(marketId, frames.get(frames.size() - 1));
            }
        });

        final Set<Long> epochs = new HashSet<>(degradedEpochs);
        epochs.addAll(one.degradedEpochs());
        epochs.addAll(other.degradedEpochs());

        return new CheckedPrefix(counts, List.of(one.nextSequence(), other.nextSequence()), newest, epochs);
    }
}
