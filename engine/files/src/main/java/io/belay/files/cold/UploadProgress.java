package io.belay.files.cold;

/**
 * How far a writer has uploaded one market. The writer has observed that the object store contains every entry after
 * {@code start} up to {@code position}.
 *
 * @param start          the position after which the writer started. Earlier entries may be missing.
 * @param position       the position of the last entry that needs no further upload.
 * @param epoch          the epoch of that entry; 0 if unknown.
 * @param txid           the txid of the last frame at or before that entry.
 * @param timeMs         Unix time in milliseconds of that entry.
 * @param pendingSinceMs Unix time in milliseconds of the oldest entry that the writer has read but not uploaded; 0 if there is
 *                       none.
 * @param nodeEpoch      the latest epoch of the node that the writer knows of; 0 if there is none.
 */
public record UploadProgress(long start, long position, long epoch, long txid, long timeMs, long pendingSinceMs, long nodeEpoch)
{
    /** The progress of a market whose objects have not been listed yet. */
    public static final UploadProgress NONE = new UploadProgress(0, 0, 0, 0, 0, 0, 0);

    /** Returns the last position that the writer has observed in the object store, or 0 if there is none. */
    public long storedPosition()
    {
        return 0 == epoch ? 0 : position;
    }
}
