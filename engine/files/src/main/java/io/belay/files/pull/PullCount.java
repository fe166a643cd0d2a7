package io.belay.files.pull;

/** What a puller counts since its start. In JSON each has its name in small letters. */
public enum PullCount
{
    /** Files that were put into the queue. */
    ENQUEUED,
    /** Found here, where they were added. */
    SKIPPED_SELF,
    /** Found here, with their length and digest. */
    SKIPPED_LOCAL,
    /** In the queue already, or under way. */
    SKIPPED_DUP,
    PULLED,
    /** Not pulled in three attempts; the next walk tries again. */
    FAILED,
    /** Found the queue full; a walk finds them. */
    DROPPED,
    CHECKSUM_MISMATCH,
    /** Attempts that found no peer that listens. */
    PEER_LOOKUP_FAILURE,
    /** Times that a peer had a file begin from zero. */
    BAD_OFFSET_SERVER,
    /** Frames of the market that are no announcement, or of a name that cannot be. */
    REFUSED,
    CATCHUP_ENTRIES_WALKED,
    CATCHUP_ENQUEUED,
    CATCHUP_SKIPPED_LOCAL
}
