package io.belay.node;

import java.util.function.Function;

import io.belay.node.MetricDefinition.Unit;
import io.belay.support.api.PublicApi;

/**
 * The status fields of a market, in the order in which they appear in JSON output. {@link NodeStatus.Market} has an accessor for
 * most of them.
 * <p>
 * A field's code is its index in a row of the {@link MarketTable}; released codes never change. Fields with the code
 * {@link MarketTable#DERIVED} are derived from other fields. The text output automatically has a column for each field that is
 * declared after {@link #CONFIGURED_OWNER_NODE}.
 */
@PublicApi
public enum MarketField
{
    /** The node's role in the market: 1 for owner, 2 for standby, 3 for neither, which includes a follower. */
    ROLE(0, "role", Unit.TEXT, "owner, standby, follower, or - for none of them", NodeStatus.Market::role),
    STATE(1, "state", Unit.TEXT, "state of the owner's term, or of the standby's replication session", NodeStatus.Market::state),
    EPOCH(2, "epoch", Unit.COUNT, "epoch of the owner's term, or of the standby's replication session"),
    W(8, "w", Unit.COUNT, "number of replicas that must fsync an append before it is acknowledged"),
    TXID(6, "txid", Unit.COUNT, "last txid assigned by the owner; on a standby, the last txid fsynced"),
    COMMITTED_TXID(7, "committedTxid", Unit.COUNT, "highest txid known to be committed"),
    POSITION(3, "position", Unit.COUNT,
        "position of the last entry written by the owner; on a standby, the last position fsynced"),
    DURABLE_POSITION(
        4, "durablePosition", Unit.COUNT, "last position fsynced by the local journal", NodeStatus.Market::durablePosition),
    STANDBY_POSITION(5, "standbyPosition", Unit.COUNT, "last position that the standby has acknowledged as fsynced"),
    OWN_LAG(MarketTable.DERIVED, "ownLag", Unit.COUNT, "entries not yet acknowledged by the owner's local journal",
        NodeStatus.Market::ownLag),
    OWN_LAG_BYTES(10, "ownLagBytes", Unit.COUNT, "frame bytes not yet acknowledged by the owner's local journal"),
    OWN_LAG_NS(11, "ownLagNs", Unit.NS, "age of the oldest entry not yet acknowledged by the owner's local journal"),
    SNAPSHOT_TXID(16, "snapshotTxid", Unit.COUNT, "txid of the newest snapshot stored on the node; 0 if there is none"),
    SNAPSHOT_BYTES(17, "snapshotBytes", Unit.COUNT, "size of the newest snapshot stored on the node"),
    STANDBY_LAG(MarketTable.DERIVED, "standbyLag", Unit.COUNT, "entries not yet acknowledged by the standby",
        (market) -> market.isLagKnown() ? market.standbyLag() : null),
    STANDBY_LAG_BYTES(12, "standbyLagBytes", Unit.COUNT, "frame bytes not yet acknowledged by the standby",
        (market) -> market.isLagKnown() ? market.standbyLagBytes() : null),
    STANDBY_LAG_NS(13, "standbyLagNs", Unit.NS, "age of the oldest entry not yet acknowledged by the standby"),
    ACK_P50_NS(14, "ackP50Ns", Unit.NS,
        "median acknowledgement latency at the owner in the last second; 0 without acknowledgements"),
    ACK_P99_NS(15, "ackP99Ns", Unit.NS, "99th percentile of the acknowledgement latency at the owner in the last second"),
    FAILOVER_AFTER_NS(19, "failoverAfterNs", Unit.NS,
        "configured time after which this node takes over from an unresponsive owner; 0 if automatic failover is off"),
    HEIR(MarketTable.DERIVED, "heir", Unit.TEXT,
        "failover candidate: the node that takes over automatically from an unresponsive owner",
        NodeStatus.Market::heir),
    /** Which node may run the market degraded; see {@link MayGoAlone}. */
    ALONE(22, "mayGoAlone", Unit.TEXT, "which node may run the market degraded (at W=1)", (market) ->
        market.mayGoAlone().toString()),
    CONFIG_DIFFERS(9, "configDiffers", Unit.FLAG,
        "1 if the configured placement differs from the journal's, which takes precedence"),
    SPARE(24, "spare", Unit.FLAG,
        "1 if the market's owner has confirmed that this node is not its standby, and is not about to become it",
        NodeStatus.Market::isConfirmedSpare),
    STANDBY_SLOW(25, "standbySlow", Unit.FLAG, "1 if a slow standby delays the market's appends, or keeps it degraded"),
    /** The configured value of W. */
    CONFIGURED_W(18),
    /** The configured minimum of W. */
    MINIMUM_W(26),
    /** 0 if the market has no followers, 2 if this node is one of them, 3 if it also hears the standby, otherwise 1. */
    FOLLOWERS(27),
    /** The number of times that this node, as the owner, has made a follower the standby after a failure. */
    UNPLANNED_SWAPS(28),
    /** The sum of 1 if the market is closed, 2 if it was created twice, and 4 for a few seconds after its creation. */
    LIST_STATE(29),
    /** The id of the market's owner as known to this node; 0 if there is none. */
    OWNER_NODE(20),
    /** The id of the market's standby, even if the standby is currently unavailable; 0 if there is none. */
    STANDBY_NODE(21),
    /** The id of the market's configured owner. */
    CONFIGURED_OWNER_NODE(23);

    public final int code;
    @SuppressWarnings("ImmutableEnumChecker") // The function is stateless.
    final MetricDefinition<NodeStatus.Market> metric;

    /** Creates a field that is only an input to other values, and has no metric of its own. */
    MarketField(final int code)
    {
        this.code = code;
        metric = null;
    }

    MarketField(final int code, final String name, final Unit unit, final String help)
    {
        this.code = code;
        metric = new MetricDefinition<>(name, unit, help, (market) -> unit.of(market.values().getOrDefault(this, 0L)));
    }

    MarketField(
        final int code, final String name, final Unit unit, final String help, final Function<NodeStatus.Market, Object> value)
    {
        this.code = code;
        metric = new MetricDefinition<>(name, unit, help, value);
    }
}
