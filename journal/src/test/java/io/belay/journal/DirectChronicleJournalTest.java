package io.belay.journal;

/** Runs the inherited tests in the write mode DIRECT. */
class DirectChronicleJournalTest extends ChronicleJournalTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
