package io.belay.transfer;

/**
 * Asks for a file, or for more of one.
 */
public interface FileRequest
{
    /** Whether another request is of the same asker, and may be for the same file. */
    boolean isLike(FileRequest other);

    /** Of the asker: a new one begins anew at the offset, the same one moves the window. */
    long session();

    /** All before it is there. */
    long offset();

    long chunkLengthMax();

    /** How many bytes may be sent from the offset on. */
    long windowLength();

    /** Whether any answer but a refusal could follow. */
    boolean makesSense();
}
