package io.belay.files.pull;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.belay.journal.Sha256;

/**
 * Tracks which announced files the cold tier holds. The puller supplies the files, and the {@link Uploader} what is stored.
 * Thread-safe.
 */
public final class AnnouncedBackup
{
    private List<Announcement> files;
    private boolean isComplete;
    private Set<Sha256> stored;
    private String error = "";
    /** Caches the files that are not stored; null after a change. */
    private List<Announcement> pending;

    /**
     * The state of the backup.
     *
     * @param isKnown        false until the announcements are read and the cold tier is listed, and while either fails.
     * @param pendingCount   how many announced files the cold tier lacks. Valid only if known.
     * @param pendingSinceMs Unix time at which the oldest of them was announced; 0 if there is none.
     * @param error          why the state is unknown, or why a pending file is not stored; otherwise empty.
     */
    public record Status(boolean isKnown, long pendingCount, long pendingSinceMs, String error)
    {
    }

    /** Returns the current state. Takes time linear in the number of files, and does no I/O. */
    public synchronized Status status()
    {
        if (!isComplete || null == stored)
        {
            return new Status(false, 0, 0, !isComplete ? "the announcements of files have not been read completely" :
                error.isEmpty() ? "the announced files in the cold tier have not been listed yet" : error);
        }

        final List<Announcement> missing = pending();

        return new Status(true, missing.size(), missing.stream().mapToLong(Announcement::timeMs).min().orElse(0),
            missing.isEmpty() ? "" : error);
    }

    /**
     * @param announced an immutable list; null while the announcements are being read.
     * @param isAll     false if retention has deleted announcements that this machine lacks. The known files are still uploaded.
     */
    public synchronized void onFiles(final List<Announcement> announced, final boolean isAll)
    {
        isComplete = null != announced && isAll;
        files = announced;
        pending = null;
    }

    /** Null while they are unknown. */
    synchronized List<Announcement> files()
    {
        return files;
    }

    /** Replaces what is known to be stored; null if the listing has failed. */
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

    /** Empty while the state is unknown. */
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
