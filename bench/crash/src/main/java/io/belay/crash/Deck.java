package io.belay.crash;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;

/**
 * The kinds of faults that a run may inject, dealt in a seeded order, so that each has its turn before any has its next.
 */
final class Deck
{
    private final List<FaultKind> kinds = new ArrayList<>();
    private final Map<String, String> skipped = new LinkedHashMap<>();
    private final List<FaultKind> waiting = new ArrayList<>();
    private boolean isDealt;

    /**
     * @param allowed by the settings.
     * @param whyNot  why this system cannot do a kind, or null.
     */
    Deck(final List<FaultKind> allowed, final Function<FaultKind, String> whyNot)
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

    /** The kinds that this system cannot do, each with the reason. */
    Map<String, String> skipped()
    {
        return skipped;
    }

    /** Whether each kind has had its turn, and none its next. */
    boolean isDealtOut()
    {
        return isDealt && waiting.isEmpty();
    }

    /** Whether any that is due can be done to a pair that is set up so. */
    boolean fits(final Layout layout)
    {
        return due().stream().anyMatch((kind) -> kind.fits(layout));
    }

    /** The same for the pair after another one: it must fit all that is due and did not fit that one. */
    boolean fits(final Layout layout, final Layout before)
    {
        return fits(layout) && due().stream().allMatch((kind) -> kind.fits(before) || kind.fits(layout));
    }

    private List<FaultKind> due()
    {
        return waiting.isEmpty() ? kinds : waiting;
    }

    /** One that found nothing to do has its turn again. */
    void putBack(final FaultKind kind)
    {
        waiting.add(kind);
    }

    /** The next that is due and can be done to this pair as it is, or null; those passed over come first later. */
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
