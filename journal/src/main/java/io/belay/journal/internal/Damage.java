package io.belay.journal.internal;

import java.nio.file.Path;
import java.util.Set;

/**
 * A file that is corrupt, unreadable or missing.
 *
 * @param marketIds the markets that are known to have lost entries or a snapshot.
 * @param isRefused whether no other replica can have what was lost, so that an operator must act.
 * @param message   names the file, the problem and what the repair waits for.
 */
public record Damage(Kind kind, Path file, Set<Long> marketIds, boolean isRefused, String message)
{
    /** The kinds of file. */
    public enum Kind
    {
        CYCLE,
        /** A summary, deduplication tables or a marker file. */
        SIDE_FILE,
        SNAPSHOT
    }

    static Damage of(final Kind kind, final Path file, final String problem)
    {
        return new Damage(kind, file, Set.of(), false, file + " " + problem);
    }

    Damage withMessage(final String text)
    {
        return new Damage(kind, file, marketIds, isRefused, text);
    }
}
