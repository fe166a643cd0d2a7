package io.belay.bench.trade;

import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.History;

/**
 * Tracks the appends in a history whose outcome is undecided: those in flight, and those that must be retried to resolve an
 * UNKNOWN outcome. All of them are recent enough for the history to retain their payloads. Not thread-safe.
 */
final class UnresolvedAppends
{
    private final History history;
    private int first;
    private int unknownCount;

    /** Marks as UNKNOWN the appends that an earlier connection or process left undecided. */
    UnresolvedAppends(final History history)
    {
        this.history = history;
        first = Math.max(0, history.count() - history.kept());
        for (int index = first; index < history.count(); index++)
        {
            if (history.fate(index).isPending())
            {
                history.recordOutcome(index, AppendState.UNKNOWN, System.nanoTime());
                unknownCount++;
            }
        }

        skipResolved();
    }

    boolean isEmpty()
    {
        return history.count() == first;
    }

    /** Returns whether an append needs a retry, or a retry is in flight. No new append may be sent in that case. */
    boolean isAnyUnknown()
    {
        return unknownCount > 0;
    }

    /** Returns whether another append would overwrite the retained payload of one that may still need a retry. */
    boolean isFull()
    {
        return history.count() - first >= history.kept();
    }

    /** Returns the index of the first append that needs a retry, or -1 if there is none. */
    int nextUnknown()
    {
        for (int index = first; index < history.count(); index++)
        {
            if (AppendState.UNKNOWN == history.fate(index))
            {
                return index;
            }
        }

        return -1;
    }

    /** Returns the index of an undecided append. The search is linear, because outcomes usually arrive in order. */
    int index(final long clientSequence)
    {
        int index = first;
        while (history.clientSequence(index) != clientSequence || !history.fate(index).isPending())
        {
            index++;
        }

        return index;
    }

    /** Updates the tracking after the outcome of an append has been recorded in the history. */
    void onOutcome(final int index)
    {
        final boolean isFirstTry = 1 == history.tries(index);
        if (history.fate(index).isPending() == isFirstTry)
        {
            unknownCount += isFirstTry ? 1 : -1;
        }

        skipResolved();
    }

    private void skipResolved()
    {
        while (first < history.count() && !history.fate(first).isPending())
        {
            first++;
        }
    }
}
