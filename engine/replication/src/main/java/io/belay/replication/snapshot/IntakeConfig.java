package io.belay.replication.snapshot;

/**
 * The limits for snapshot uploads from clients.
 *
 * @param putsMax   the maximum number of concurrent uploads.
 * @param silenceNs the time without a message from the client after which its upload is abandoned.
 */
public record IntakeConfig(int putsMax, long silenceNs)
{
    /** Four concurrent uploads, with a timeout of 30 seconds. */
    public static final IntakeConfig DEFAULT = new IntakeConfig(4, 30_000_000_000L);

    public IntakeConfig
    {
        if (putsMax < 1 || silenceNs < 1)
        {
            throw new IllegalArgumentException(
                "the number of concurrent snapshot uploads (" + putsMax + ") and their timeout (" + silenceNs +
                    " ns) must both be at least 1");
        }
    }
}
