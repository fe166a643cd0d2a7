package io.belay.journal.internal;

/** Receives the findings of a {@link Scrubber}, on its thread. */
public interface ScrubListener
{
    /** Called when damage is found, and again if its repair is refused later. */
    default void onDamage(final Damage damage)
    {
    }

    default void onRepaired(final Damage damage)
    {
    }

    /** Called when a damaged file is no longer needed, and has been deleted without a repair. */
    default void onDeleted(final Damage damage)
    {
    }
}
