package io.belay.transfer;

/**
 * A receiver's request for a file, or for the next part of one.
 */
public interface FileRequest
{
    /** Returns whether another request belongs to the same transfer: it has the same receiver, and may be for the same file. */
    boolean isSameTransfer(FileRequest other);

    /** Returns the receiver's session. A new session restarts sending at the offset; the same session advances the window. */
    long session();

    /** Returns the offset before which the receiver has all bytes. */
    long offset();

    long chunkLengthMax();

    /** Returns the number of bytes that may be sent from the offset onward. */
    long windowLength();

    /** Returns whether the request is well-formed. An invalid request is rejected. */
    boolean isValid();
}
