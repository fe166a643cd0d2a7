package io.belay.replication.log;

import io.belay.wire.FrameBatchBuilder;

/** Payloads of one client with consecutive sequences, which can be written as one batch. */
public interface FrameRun
{
    long clientId();

    long firstSequence();

    /** Returns whether journals may store the batch as one record. */
    boolean isCompact();

    /** Adds the first payloads to a batch. */
    void addTo(FrameBatchBuilder builder, int count);
}
