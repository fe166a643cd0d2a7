package io.belay.files.pull;

import java.util.Locale;

/**
 * The counters of the {@link Puller}, which start at zero when it is created. Each is a key in the output of {@code files list},
 * and a metric.
 */
public enum PullCount
{
    ENQUEUED("files that were put into the queue"),
    SKIPPED_SELF("files that were found on the machine where they were added"),
    SKIPPED_LOCAL("files that were found locally with the right length and digest"),
    SKIPPED_DUP("files that were already queued or being pulled"),
    PULLED("files that were pulled from a peer or from the cold tier"),
    FROM_COLD_TIER("files that were pulled from the cold tier"),
    FAILED("files that were not pulled in any attempt; the next walk tries again"),
    DROPPED("files that found the queue full; a later walk finds them"),
    CHECKSUM_MISMATCH("transfers from a peer that ended with a wrong digest"),
    PEER_LOOKUP_FAILURE("attempts that found no peer listening"),
    BAD_OFFSET_SERVER("transfers that a peer restarted from the first byte"),
    REFUSED("frames of the market that are not a valid announcement"),
    CATCHUP_ENTRIES_WALKED("files that walks have checked"),
    CATCHUP_ENQUEUED("files that walks have put into the queue"),
    CATCHUP_SKIPPED_LOCAL("files that walks have skipped");

    private final String help;

    PullCount(final String help)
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
