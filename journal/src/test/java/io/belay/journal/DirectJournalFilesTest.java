package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectJournalFilesTest extends JournalFilesTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
