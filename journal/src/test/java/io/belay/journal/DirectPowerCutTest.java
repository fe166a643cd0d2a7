package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectPowerCutTest extends PowerCutTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
