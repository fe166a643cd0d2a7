package io.belay.journal;

/**
 * How entries get into the cycle files. The files are the same: each mode reads, recovers and goes on with what another
 * has written.
 */
public enum WriteMode
{
    /** By the queue's own appender, into mapped files that are then forced. */
    QUEUE,
    /**
     * By one direct, synchronous write a batch, past the page cache, in the blocks of the file system. Where it has none of 64
     * KiB or less, or refuses that, by synchronous writes through the page cache. This is the default.
     */
    DIRECT
}
