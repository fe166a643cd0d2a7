package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Path;

/** A file that the scrubber verifies. */
interface ScrubTarget
{
    Path path();

    /** Returns false once the node has deleted or replaced the file, so that a failed check means nothing. */
    boolean isCurrent();

    /** Returns a length below which the file is certainly damaged. */
    default long lengthMin()
    {
        return 1;
    }

    Check open(DeviceReader reader) throws IOException;

    /** Reports the damage, and repairs it or starts its repair. The problem is the predicate of a sentence about the file. */
    void onDamaged(String problem, long nowMs) throws IOException;

    /** A verification in progress. */
    interface Check
    {
        /** Verifies the next chunk, and returns its length. */
        long step() throws IOException;

        boolean isDone();

        boolean isDamaged();

        /** Verifies whatever remains of the file without pausing, and returns the result. */
        default boolean isIntact() throws IOException
        {
            while (!isDone())
            {
                step();
            }

            return !isDamaged();
        }
    }
}
