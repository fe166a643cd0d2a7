package io.belay.replication.snapshot;

/**
 * The limits for snapshot uploads from clients.
 *
 * @param uploadsMax   the maximum number of concurrent uploads.
 * @param idleTimeoutNs the time without a message from the client after which its upload is abandoned.
 */
public record SnapshotIntakeConfig(int uploadsMax, long idleTimeoutNs)
{
    /** Four concurrent uploads, with a timeout of 30 seconds. */
    public static final SnapshotIntakeConfig DEFAULT = new SnapshotIntakeConfig(4, 30_000_000_000L);

    public SnapshotIntakeConfig
    {
        if (uploadsMax < 1 || idleTimeoutNs < 1)
        {
            throw new IllegalArgumentException(
                "the number of concurrent snapshot uploads (" + uploadsMax + ") and their timeout (" + idleTimeoutNs +
                    " ns) must both be at least 1");
        }
    }
}
