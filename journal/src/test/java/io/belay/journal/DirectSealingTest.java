package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectSealingTest extends SealingTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
