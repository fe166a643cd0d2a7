package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectCorruptionTest extends CorruptionTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
