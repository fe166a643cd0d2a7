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

    FileCheck open(DeviceReader reader) throws IOException;

    /** Reports the damage, and repairs it or starts its repair. The problem is the predicate of a sentence about the file. */
    void onDamaged(String problem, long nowMs) throws IOException;
}
