package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectFullDiskTest extends FullDiskTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
