package io.belay.files.pull;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.belay.journal.Sha256;

/**
 * Tracks which published files are in the cold tier. The downloader supplies the list of files, and the {@link FileUploader}
 * reports which are stored. Thread-safe.
 */
public final class PublishedFilesBackup
{
    private List<Announcement> files;
    private boolean isComplete;
    private Set<Sha256> stored;
    private String error = "";
    /** Caches the files that have not been uploaded; null after a change. */
    private List<Announcement> pending;

    /**
     * The backup status of the published files.
     *
     * @param isKnown        false until the announcements have been read and the cold tier has been listed, and while either is
     *                       failing.
     * @param pendingCount   the number of published files missing from the cold tier. Valid only if the status is known.
     * @param pendingSinceMs Unix time in milliseconds at which the oldest of them was published; 0 if there is none.
     * @param error          why the status is unknown, or why a pending file has not been uploaded; otherwise empty.
     */
    public record Status(boolean isKnown, long pendingCount, long pendingSinceMs, String error)
    {
    }

    /** Returns the current state. Takes time linear in the number of files, and does no I/O. */
    public synchronized Status status()
    {
        if (!isComplete || null == stored)
        {
            return new Status(false, 0, 0, !isComplete ? "the file announcements have not been read completely" :
                error.isEmpty() ? "the published files in the cold tier have not been listed yet" : error);
        }

        final List<Announcement> missing = pending();

        return new Status(true, missing.size(), missing.stream().mapToLong(Announcement::timeMs).min().orElse(0),
            missing.isEmpty() ? "" : error);
    }

    /**
     * Replaces the list of published files.
     *
     * @param published           an immutable list, or null while the announcements are being read.
     * @param hasAllAnnouncements false if retention has deleted announcements that this machine lacks. The known files are still
     *                            uploaded.
     */
    public synchronized void onFiles(final List<Announcement> published, final boolean hasAllAnnouncements)
    {
        isComplete = null != published && hasAllAnnouncements;
        files = published;
        pending = null;
    }

    /** Returns the published files, or null while they are unknown. */
    synchronized List<Announcement> files()
    {
        return files;
    }

    /** Replaces the set of stored digests. Null means that the listing failed. */
    synchronized void onListing(final Set<Sha256> digests)
    {
        stored = null == digests ? null : new HashSet<>(digests);
        pending = null;
    }

    synchronized void onStored(final Sha256 sha256)
    {
        stored.add(sha256);
        pending = null;
    }

    synchronized boolean isStored(final Sha256 sha256)
    {
        return stored.contains(sha256);
    }

    synchronized void onError(final String text)
    {
        error = text;
    }

    /** Returns the files that have not been uploaded. The list is empty while the files or the stored digests are unknown. */
    synchronized List<Announcement> pending()
    {
        if (null == pending)
        {
            pending = null == files || null == stored ? List.of() :
                files.stream().filter((file) -> file.length() > 0 && !stored.contains(file.sha256())).toList();
        }

        return pending;
    }
}
