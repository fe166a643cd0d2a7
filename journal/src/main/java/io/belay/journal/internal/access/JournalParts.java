package io.belay.journal.internal.access;

import java.util.List;
import java.util.function.Function;

/**
 * Gives scrubbing and repair the collaborators of an open journal, which its public API must not expose. This class names none of
 * their types, so that both sides can depend on it without a cycle between packages.
 */
public final class JournalParts
{
    private static volatile Function<Object, List<Object>> accessor;

    private JournalParts()
    {
    }

    /** Called once, when the class of the journal is initialized. */
    public static void register(final Function<Object, List<Object>> function)
    {
        accessor = function;
    }

    public static <T> T get(final Object journal, final Class<T> type)
    {
        return accessor.apply(journal).stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
    }
}
