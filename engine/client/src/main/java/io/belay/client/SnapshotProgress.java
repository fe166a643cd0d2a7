package io.belay.client;

import io.belay.support.api.PublicApi;

/** Receives the progress of a snapshot upload, on the thread that called {@code snapshot}. It must not start another upload. */
@FunctionalInterface
@PublicApi
public interface SnapshotProgress
{
    /** Ignores all progress. */
    SnapshotProgress NONE = (receivedLength, totalLength) -> { };

    /**
     * Called when the upload starts, and whenever the acknowledged length changes. The length decreases if the node asks for data
     * to be sent again.
     *
     * @param receivedLength the number of bytes that the node has received.
     * @param totalLength the snapshot's length in bytes.
     */
    void onProgress(long receivedLength, long totalLength);
}
