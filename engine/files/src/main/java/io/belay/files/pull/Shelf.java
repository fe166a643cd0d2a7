package io.belay.files.pull;

import java.io.UncheckedIOException;

import io.belay.files.peer.Fetch;

/** Where announced files are kept: the storage seam of a puller. What a disk refuses is an {@link UncheckedIOException}. */
public interface Shelf
{
    /** Whether a file is here, was compared with its digest, and has not changed since. Reads none of its bytes. */
    boolean has(Announcement file);

    /**
     * Bytes on this machine that may be the file, all of them, to be compared: as it was added here, or as somebody has put it
     * in its place. Null when there are none.
     */
    Fetch.Copy candidate(Announcement file);

    /** For a fetch. */
    Fetch.Target target(Announcement file);

    /** Deletes a file, unless it is newer than its removal. */
    void remove(Announcement removal);
}
