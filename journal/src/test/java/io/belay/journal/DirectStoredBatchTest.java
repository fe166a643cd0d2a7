package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectStoredBatchTest extends StoredBatchTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
