package io.belay.journal;

import org.junit.jupiter.api.Tag;

/** Runs the same tests in the write mode QUEUE. */
@Tag("slow")
class QueueSealingTest extends SealingTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.QUEUE;
    }
}
