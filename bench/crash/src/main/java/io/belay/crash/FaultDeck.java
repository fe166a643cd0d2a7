package io.belay.crash;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;

/**
 * Selects the fault kinds of a run in a seeded random order, like dealing from a shuffled deck: every kind is selected once
 * before any is repeated.
 */
final class FaultDeck
{
    private final List<FaultKind> kinds = new ArrayList<>();
    private final Map<String, String> skipped = new LinkedHashMap<>();
    private final List<FaultKind> waiting = new ArrayList<>();
    private boolean isDealt;

    /**
     * @param allowed kinds that the settings allow.
     * @param whyNot  returns the reason why this machine does not support a kind, or null if it does.
     */
    FaultDeck(final List<FaultKind> allowed, final Function<FaultKind, String> whyNot)
    {
        for (final FaultKind kind : allowed)
        {
            final String reason = whyNot.apply(kind);
            if (null == reason)
            {
                kinds.add(kind);
            }
            else
            {
                skipped.put(kind.name(), reason);
            }
        }
    }

    boolean isEmpty()
    {
        return kinds.isEmpty();
    }

    /** Returns the kinds that this machine does not support, each with the reason. */
    Map<String, String> skipped()
    {
        return skipped;
    }

    /** Returns whether every kind has been selected and the next cycle has not started. */
    boolean isDealtOut()
    {
        return isDealt && waiting.isEmpty();
    }

    /** Returns whether any pending kind applies to a pair with this layout. */
    boolean fits(final Layout layout)
    {
        return due().stream().anyMatch((kind) -> kind.fits(layout));
    }

    /**
     * Returns whether a layout is suitable after {@code before}: it must also fit every pending kind that {@code before} did not.
     */
    boolean fits(final Layout layout, final Layout before)
    {
        return fits(layout) && due().stream().allMatch((kind) -> kind.fits(before) || kind.fits(layout));
    }

    private List<FaultKind> due()
    {
        return waiting.isEmpty() ? kinds : waiting;
    }

    /** Returns a kind that had no effect to the pending kinds. */
    void putBack(final FaultKind kind)
    {
        waiting.add(kind);
    }

    /**
     * Returns the next pending kind that applies to the pair in its current state, or null. Skipped kinds keep their priority.
     */
    FaultKind draw(final Layout layout, final boolean isAlive, final boolean isCalm, final Random random)
    {
        if (waiting.isEmpty())
        {
            isDealt = true;
            waiting.addAll(kinds);
            Collections.shuffle(waiting, random);
        }

        final FaultKind next = waiting.stream()
            .filter((kind) -> kind.fits(layout) && (isAlive || !kind.needs().contains(FaultKind.Need.LIVING)) &&
                (isCalm || !kind.needs().contains(FaultKind.Need.CALM)))
            .findFirst().orElse(null);
        waiting.remove(next);

        return next;
    }
}
