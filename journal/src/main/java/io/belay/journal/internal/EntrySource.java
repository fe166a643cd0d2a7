package io.belay.journal.internal;

import java.io.IOException;

/** Another replica or a backup, from which a repair can take entries. Its {@code toString} names it in messages. */
@FunctionalInterface
public interface EntrySource
{
    /** Offers those of the missing entries that this source has, and blocks until it has no more. */
    void supply(PendingRepair repair) throws IOException;
}
