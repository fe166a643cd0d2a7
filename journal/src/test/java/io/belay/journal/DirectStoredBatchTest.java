package io.belay.journal;

/**
 * The same with journals that are written past the page cache.
 */
class DirectStoredBatchTest extends StoredBatchTest
{
    @Override
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }
}
