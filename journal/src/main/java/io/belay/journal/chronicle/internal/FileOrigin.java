package io.belay.journal.chronicle.internal;

/** Where the blocks of a new cycle file come from. */
public enum FileOrigin
{
    /** A file that retention has retired. */
    REUSED,
    /** A file that was filled with zeros while the disk was idle. */
    POOL,
    /** A file that was filled with zeros just before it was needed. */
    ZERO_FILLED,
    /** A file whose blocks, or some of them, are only allocated. Writes into those blocks are slower. */
    ALLOCATED
}
