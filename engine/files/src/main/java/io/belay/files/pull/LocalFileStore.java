package io.belay.files.pull;

import java.io.UncheckedIOException;

import io.belay.files.peer.PeerDownload;

/**
 * The local storage for published files, as the {@link FileDownloader} uses it. Disk errors are thrown as
 * {@link UncheckedIOException}.
 */
public interface LocalFileStore
{
    /**
     * Returns whether a file is present, has been verified against its digest, and has not changed since. Does not read the
     * file's content.
     */
    boolean has(Announcement file);

    /**
     * Returns local data of the full length that may be the file and still has to be verified, or null if there is none. The data
     * was either staged on this machine or put at the file's final path by a user.
     */
    PeerDownload.ReceivedFile candidate(Announcement file);

    /** Returns the destination for downloading a file from a peer. */
    PeerDownload.Target target(Announcement file);

    /** Deletes a file, unless it was modified after the removal was announced. */
    void remove(Announcement removal);
}
