package io.belay.wire;

/** Values with which two processes agree on messages that released versions do not know. */
public final class Features
{
    /** In the {@code txid} of a Heartbeat's element for market 0: the owner asks for a FeatureHeartbeat. */
    public static final long QUERY = 1;
    /** In a FeatureHeartbeat: the replica accepts WalBatch. */
    public static final long WAL_BATCH = 1;
    /** The name in an OpenMarket for market 0: the client asks to use AppendBatch and OutcomeRange. */
    public static final String CLIENT_BATCHES = "batches";

    private Features()
    {
    }
}
