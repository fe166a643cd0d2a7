package io.belay.client;

import io.belay.support.api.PublicApi;

/** The result code of a snapshot upload; see {@link SnapshotOutcome}. */
@PublicApi
public enum SnapshotResult
{
    /** The snapshot is fsynced on the market's owner and recorded in the market. The standby fetches it asynchronously. */
    STORED(1),
    /** The snapshot may or may not be stored: the node was lost, the call timed out, or it was cancelled. Retrying is safe. */
    UNKNOWN(-1),
    /** The txid is not committed yet. Wait for its DURABLE outcome, then try again. */
    NOT_COMMITTED(3),
    /** A snapshot for a later txid is already stored. */
    OLDER(4),
    /** Retention has deleted the frame with that txid. Take a newer snapshot. */
    RETIRED(5),
    /** The node does not own the market. Open the market with {@link BelayClient#market}, so that the client finds its owner. */
    NOT_OWNER(6),
    /** The node has no market with that name. */
    UNKNOWN_MARKET(7),
    /** The node's disk does not have enough free space. */
    DISK_FULL(8),
    /** The received content does not match the client's digest, typically because the file changed during the upload. */
    WRONG_SHA256(9),
    /** The request was malformed. */
    BAD_REQUEST(10),
    /** The node has reached its limit of concurrent uploads. Try again later. */
    BUSY(11),
    /** The node could not store the snapshot; {@link SnapshotOutcome#text()} gives the reason. */
    FAILED(12),
    /** The node is shutting down. */
    CLOSING(13),
    /** A newer node sent a code that this version of the client does not know. */
    UNRECOGNIZED(-1);

    private static final int RECEIVED = 0;
    private static final int AGAIN = 2;

    private final int wireValue;

    SnapshotResult(final int wireValue)
    {
        this.wireValue = wireValue;
    }

    /** Decodes a wire value. Returns null for the codes that mean that the upload continues. */
    static SnapshotResult of(final int wireValue)
    {
        if (RECEIVED == wireValue || AGAIN == wireValue)
        {
            return null;
        }

        for (final SnapshotResult result : values())
        {
            if (result.wireValue == wireValue)
            {
                return result;
            }
        }

        return UNRECOGNIZED;
    }
}
