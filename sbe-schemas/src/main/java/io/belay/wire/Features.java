package io.belay.wire;

import io.belay.support.api.PublicApi;

/**
 * The protocol features that peers announce as a bit set, in FeatureHeartbeat, SessionFeatures and ReadFeatures. A receiver
 * ignores bits that it does not know. See "Features" in engine/docs/reference/wire-protocol.md.
 */
@PublicApi
public final class Features
{
    /** WalBatch, between owner and replica. */
    public static final long WAL_BATCH = 1L << 0;
    /** AppendBatch and OutcomeRange, between client and node. */
    public static final long APPEND_BATCH = 1L << 1;

    /** ReadLeaseRequest and ReadLeaseGrant, between owner and replica. */
    public static final long READ_LEASE = 1L << 2;

    /** ReadLagRequest and ReadLag, between remote reader and server. */
    public static final long READ_LAG = 1L << 3;
    /** ReadSnapshotRequest, ReadSnapshotStart and ReadSnapshotChunk, between remote reader and server. */
    public static final long READ_SNAPSHOT = 1L << 4;

    /** RepairRequest and RepairResponse, between nodes. */
    public static final long REPAIR = 1L << 5;
    /** EntryBundle, between owner and replica. */
    public static final long ENTRY_BUNDLE = 1L << 6;

    /** OutcomeRange alone, between client and node. Unlike {@link #APPEND_BATCH}, it does not lead to stored batches. */
    public static final long OUTCOME_RANGE = 1L << 7;
    /** RunnerReadiness, between nodes. */
    public static final long RUNNER_READINESS = 1L << 8;
    /** ClockReport, between nodes. */
    public static final long CLOCK_REPORT = 1L << 9;

    /** FollowerStatus, FollowerResponse and FollowerEntries. A node announces it only if it has a market with followers. */
    public static final long FOLLOWERS = 1L << 10;

    /** ForcedEpochNotice, between nodes. */
    public static final long FORCED_EPOCH_NOTICE = 1L << 11;
    /** MarketListUpdate, MarketUseRequest and MarketUseResponse, between nodes. */
    public static final long MARKET_LIST = 1L << 12;
    /** The refusal code MARKET_CLOSED, between client and node. */
    public static final long MARKET_CLOSED = 1L << 13;

    /** An owner's probe: the {@code txid} of a Heartbeat's element for market 0. Released replicas ignore it. */
    public static final long PROBE_TXID = 1;
    /** A client's probe: the name in an OpenMarket for market 0. Released nodes respond that they have no such market. */
    public static final String PROBE_NAME = "features";

    private Features()
    {
    }

    /** Returns whether an announced bit set includes a feature. */
    public static boolean has(final long features, final long feature)
    {
        return 0 != (features & feature);
    }
}
