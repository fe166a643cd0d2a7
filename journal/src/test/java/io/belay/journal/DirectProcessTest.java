package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectProcessTest extends ProcessTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
