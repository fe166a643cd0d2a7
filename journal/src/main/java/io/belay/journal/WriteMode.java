package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * How a {@link ChronicleJournal} writes entries to its cycle files. Both modes produce files in Chronicle Queue's format, and
 * each can read, recover and continue a journal that the other has written.
 */
@PublicApi
public enum WriteMode
{
    /** Chronicle Queue's appender writes into memory-mapped files, and Belay fsyncs the written range itself. */
    QUEUE,
    /**
     * Belay writes the files itself, without Chronicle Queue's appender. This is the default. Each batch of entries takes one
     * synchronous, block-aligned write with direct I/O, which bypasses the page cache. If the file system does not support direct
     * I/O with blocks of at most 64 KiB, the synchronous writes go through the page cache instead.
     */
    DIRECT
}
