package io.belay.files.cold;

/**
 * How far a writer has uploaded one market. It has seen the store hold every entry after {@code start} up to {@code position}.
 *
 * @param start          position after which the writer began. Earlier entries may be missing.
 * @param position       of the last entry that needs no upload any more.
 * @param epoch          of that entry; 0 if unknown.
 * @param txid           of the last frame up to there.
 * @param timeMs         Unix time of that entry.
 * @param pendingSinceMs Unix time of the oldest entry that the writer has read and not stored; 0 for none.
 * @param nodeEpoch      the latest epoch that the writer knows its node to have; 0 for none.
 */
public record UploadProgress(long start, long position, long epoch, long txid, long timeMs, long pendingSinceMs, long nodeEpoch)
{
    /** Of a market whose objects have not been listed yet. */
    public static final UploadProgress NONE = new UploadProgress(0, 0, 0, 0, 0, 0, 0);

    /** Returns the last position that the writer has seen in the store; 0 for none. */
    public long storedPosition()
    {
        return 0 == epoch ? 0 : position;
    }
}
