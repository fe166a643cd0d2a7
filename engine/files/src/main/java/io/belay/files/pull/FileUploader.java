package io.belay.files.pull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoreUnavailableException;
import io.belay.files.store.StoredObject;
import io.belay.journal.Sha256;
import io.belay.support.internal.IoErrors;
import io.belay.support.internal.log.Loggers;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Uploads the published files that are missing from the cold tier, and never deletes objects. A file that was added on this
 * machine is uploaded immediately. Any other file is uploaded only if it is still missing one interval later, so normally a
 * single machine uploads each file. Not thread-safe.
 */
public final class FileUploader
{
    /** While no file is pending, the cold tier is listed once in this many intervals. */
    static final int IDLE_LISTING_INTERVALS = 10;
    /** This many consecutive failures suggest that the object store is rejecting all uploads. */
    private static final int FAILURES_MAX = 8;

    private final PublishedFilesBackup backup;
    private final SegmentStore store;
    private final DirectoryFileStore fileStore;
    private final Config config;
    private final System.Logger log;
    /** For each pending digest, the time of its last failed upload. */
    private final Map<Sha256, Long> failedNs = new HashMap<>();
    /** The digests that were missing from the last listing. */
    private Set<Sha256> missing = Set.of();
    /** The digests that were missing from both of the last two listings. */
    private Set<Sha256> overdue = Set.of();
    private boolean isListed;
    private long listedNs;

    /**
     * The upload settings.
     *
     * @param localName       the name of this machine.
     * @param intervalNs the value of {@code belay.files.cold.interval}.
     * @param rateLimiter       limits the upload rate.
     * @param mayWrite   checked before each upload; returns false if this cluster must not write to the cold tier.
     */
    public record Config(String localName, long intervalNs, RateLimiter rateLimiter, BooleanSupplier mayWrite)
    {
    }

    /**
     * Creates an uploader.
     *
     * @param backup supplies the files and receives the results.
     * @param store  the cold tier.
     * @param fileStore  the local file store.
     * @param config the upload settings.
     * @param log    receives messages about problems with individual files.
     */
    public FileUploader(
        final PublishedFilesBackup backup,
        final SegmentStore store,
        final DirectoryFileStore fileStore,
        final Config config,
        final System.Logger log)
    {
        this.backup = backup;
        this.store = store;
        this.fileStore = fileStore;
        this.config = config;
        this.log = log;
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public FileUploader(
        final PublishedFilesBackup backup,
        final SegmentStore store,
        final DirectoryFileStore fileStore,
        final Config config,
        final Consumer<String> log)
    {
        this(backup, store, fileStore, config, Loggers.to(log));
    }

    /**
     * Lists the cold tier if a listing is due, and uploads the files that are due.
     *
     * @param isStopping checked between files.
     * @throws IOException if the whole object store is failing. The failure of a single file is logged and retried after an
     *         interval.
     */
    public void doWork(final long nowNs, final BooleanSupplier isStopping) throws IOException
    {
        final List<Announcement> files = backup.files();
        if (null == files)
        {
            return;
        }

        if (!isListed || nowNs - listedNs >= config.intervalNs() * (backup.pending().isEmpty() ? IDLE_LISTING_INTERVALS : 1))
        {
            list(files, nowNs);
        }

        // Files that have failed come last, the oldest failure first, so they cannot block the others.
        final List<Announcement> due = backup.pending().stream().filter((file) -> isDue(file, nowNs))
            .sorted(Comparator.comparingLong((file) -> -sinceFailureNs(file, nowNs))).toList();
        int failures = 0;
        for (int i = 0; i < due.size() && !isStopping.getAsBoolean(); i++)
        {
            try
            {
                upload(due.get(i));
                failures = 0;
            }
            catch (final IOException ex)
            {
                onFailure(due.get(i), ex, ++failures, nowNs);
            }
        }
    }

    private void list(final List<Announcement> files, final long nowNs) throws IOException
    {
        final Map<Sha256, Announcement> wanted = new HashMap<>();
        files.forEach((file) -> wanted.put(file.sha256(), file));
        final Set<Sha256> stored = new HashSet<>();
        try
        {
            for (final StoredObject object : store.list(PublishedFileObjects.PREFIX, ""))
            {
                final Announcement file = wanted.get(PublishedFileObjects.digestOf(object.name()));
                if (null != file && file.length() == object.length())
                {
                    stored.add(file.sha256());
                    wanted.remove(file.sha256());
                }
            }
        }
        catch (final IOException ex)
        {
            isListed = false;
            backup.onError("the published files in " + store + " cannot be listed: " + IoErrors.describe(ex));
            backup.onListing(null);
            throw ex;
        }

        final long lost = !isListed ? 0 : wanted.keySet().stream().filter(backup::isStored).count();
        if (lost > 0)
        {
            log.log(WARNING, store + " has lost " + lost + " published files; uploading them again");
        }

        overdue = new HashSet<>(missing);
        missing = new HashSet<>(wanted.keySet());
        overdue.retainAll(missing);
        failedNs.keySet().retainAll(missing);
        if (failedNs.isEmpty())
        {
            backup.onError("");
        }

        backup.onListing(stored);
        isListed = true;
        listedNs = nowNs;
    }

    private boolean isDue(final Announcement file, final long nowNs)
    {
        return (config.localName().equals(file.origin()) || overdue.contains(file.sha256())) &&
            sinceFailureNs(file, nowNs) >= config.intervalNs();
    }

    private long sinceFailureNs(final Announcement file, final long nowNs)
    {
        final Long failed = failedNs.get(file.sha256());

        return null == failed ? Long.MAX_VALUE : nowNs - failed;
    }

    private void upload(final Announcement file) throws IOException
    {
        if (!config.mayWrite().getAsBoolean())
        {
            backup.onError("published files are not uploaded while this cluster may not write to " + store);
        }
        else if (backup.isStored(file.sha256()))
        {
            failedNs.remove(file.sha256()); // A file with another name has the same content.
        }
        else if (fileStore.has(file))
        {
            if (failedNs.isEmpty())
            {
                backup.onError("");
            }

            write(file);
            failedNs.remove(file.sha256());
            backup.onStored(file.sha256());
        }
        else if (overdue.contains(file.sha256()))
        {
            backup.onError("'" + file.name() + "' is not in the cold tier, and not yet on this machine. A large file takes " +
                "time at a low belay.files.rate. If no machine has the file any more, add it again or remove it");
        }
    }

    /** Verifies a file and uploads it. Objects are permanent, so nothing is sent until the whole file has been verified. */
    private void write(final Announcement file) throws IOException
    {
        if (!Boolean.TRUE.equals(fileStore.verify(file)))
        {
            throw new IOException("the local copy is corrupt, and will be downloaded again");
        }

        final List<String> names = PublishedFileObjects.namesOf(file.sha256());
        try (FileChannel channel = FileChannel.open(fileStore.pathOf(file.name()), LinkOption.NOFOLLOW_LINKS))
        {
            for (final String name : names)
            {
                if (store.write(name, config.rateLimiter().throttle(new PublishedFileContent(fileStore, file, channel))) ||
                    hasLength(name, file.length()))
                {
                    return;
                }

                log.log(WARNING,
                    "object " + name + " in " + store + ", the content of '" + file.name() + "', has a wrong length");
            }
        }

        throw new IOException("move the corrupt objects " + names.get(0) + "* out of " + store);
    }

    private boolean hasLength(final String name, final long length) throws IOException
    {
        try (InputStream tail = store.open(name, length - 1, 2))
        {
            return 1 == tail.readAllBytes().length;
        }
    }

    private void onFailure(final Announcement file, final IOException failure, final int failures, final long nowNs)
        throws IOException
    {
        final String text = "'" + file.name() + "' was not uploaded: " + IoErrors.describe(failure);
        backup.onError(text);
        if (failure instanceof StoreUnavailableException)
        {
            throw failure;
        }

        final boolean isFirst = null == failedNs.put(file.sha256(), nowNs);
        if (FAILURES_MAX == failures)
        {
            throw failure;
        }

        if (isFirst)
        {
            log.log(WARNING, text);
        }
    }
}
