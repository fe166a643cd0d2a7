package io.belay.journal;

/** Runs the same tests in the write mode QUEUE. */
class QueueSealingTest extends SealingTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.QUEUE;
    }
}
