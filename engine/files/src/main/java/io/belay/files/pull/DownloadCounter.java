package io.belay.files.pull;

import java.util.Locale;

/**
 * The counters of the {@link FileDownloader}, which start at zero when it is created. Each is a key in the output of
 * {@code files list}, and a metric.
 */
public enum DownloadCounter
{
    ENQUEUED("files that were queued for download"),
    SKIPPED_SELF("files that were found on the machine where they were added"),
    SKIPPED_LOCAL("files that were found locally with the expected length and digest"),
    SKIPPED_DUP("files that were already queued or being downloaded"),
    PULLED("files that were downloaded from a peer or from the cold tier"),
    FROM_COLD_TIER("files that were downloaded from the cold tier"),
    FAILED("files for which every download attempt failed; the next scan retries them"),
    DROPPED("files that were not queued because the queue was full; a later scan queues them"),
    CHECKSUM_MISMATCH("transfers from a peer that failed the digest check"),
    PEER_LOOKUP_FAILURE("download attempts that found no reachable peer"),
    BAD_OFFSET_SERVER("transfers that a peer restarted from the first byte"),
    REFUSED("frames in the files market that are not valid file announcements"),
    CATCHUP_ENTRIES_WALKED("files checked by scans of all published files"),
    CATCHUP_ENQUEUED("files that scans have queued for download"),
    CATCHUP_SKIPPED_LOCAL("files that scans have skipped");

    private final String help;

    DownloadCounter(final String help)
    {
        this.help = help;
    }

    /** Returns the counter's name in JSON output and in the downloader's state file. */
    public String key()
    {
        return name().toLowerCase(Locale.ROOT);
    }

    public String help()
    {
        return help;
    }
}
