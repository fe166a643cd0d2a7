package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectRecoveryFuzzTest extends RecoveryFuzzTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
