package io.belay.node;

import java.util.function.Function;

import io.belay.node.Figure.Unit;

/**
 * The status fields of a market, in the order in which they appear in JSON output. {@link NodeStatus.Market} has an accessor for
 * most of them.
 * <p>
 * A field's code is its index in a row of the {@link MarketTable}; released codes never change. Fields with the code
 * {@link MarketTable#NO_PLACE} are derived from other fields. The text output automatically has a column for each field that is
 * declared after {@link #CONFIGURED_OWNER_NODE}.
 */
public enum MarketField
{
    /** The node's role in the market: 1 for owner, 2 for standby, 3 for neither. */
    ROLE(0, "role", Unit.TEXT, "owner, standby, or - for neither", NodeStatus.Market::role),
    STATE(1, "state", Unit.TEXT, "state of the owner's term, or of the standby's session", NodeStatus.Market::state),
    EPOCH(2, "epoch", Unit.COUNT, "epoch of the owner's term, or of the standby's session"),
    W(8, "w", Unit.COUNT, "disks that must hold an append before it is acknowledged"),
    TXID(6, "txid", Unit.COUNT, "last txid numbered, or durable at the standby"),
    COMMITTED_TXID(7, "committedTxid", Unit.COUNT, "highest txid known to be committed"),
    POSITION(3, "position", Unit.COUNT, "position of the last entry written by the owner, or durable at the standby"),
    DURABLE_POSITION(
        4, "durablePosition", Unit.COUNT, "position that the own journal has made durable", NodeStatus.Market::durablePosition),
    STANDBY_POSITION(5, "standbyPosition", Unit.COUNT, "position that the standby has made durable, as the owner knows"),
    OWN_LAG(MarketTable.NO_PLACE, "ownLag", Unit.COUNT, "entries that the own journal has not acknowledged to the owner",
        NodeStatus.Market::ownLag),
    OWN_LAG_BYTES(10, "ownLagBytes", Unit.COUNT, "bytes of the frames that the own journal has not acknowledged to the owner"),
    OWN_LAG_NS(11, "ownLagNs", Unit.NS, "age of the oldest entry that the own journal has not acknowledged to the owner"),
    SNAPSHOT_TXID(16, "snapshotTxid", Unit.COUNT, "txid of the newest snapshot that is stored at the node, 0 for none"),
    SNAPSHOT_BYTES(17, "snapshotBytes", Unit.COUNT, "length of the newest snapshot that is stored at the node"),
    STANDBY_LAG(MarketTable.NO_PLACE, "standbyLag", Unit.COUNT, "entries that the standby has not acknowledged",
        (market) -> market.isLagKnown() ? market.standbyLag() : null),
    STANDBY_LAG_BYTES(12, "standbyLagBytes", Unit.COUNT, "bytes of the frames that the standby has not acknowledged",
        (market) -> market.isLagKnown() ? market.standbyLagBytes() : null),
    STANDBY_LAG_NS(13, "standbyLagNs", Unit.NS, "age of the oldest entry that the standby has not acknowledged"),
    ACK_P50_NS(14, "ackP50Ns", Unit.NS, "median time of the last second's acks at the owner, 0 when there was none"),
    ACK_P99_NS(15, "ackP99Ns", Unit.NS, "99th percentile of the last second's acks at the owner"),
    FAILOVER_AFTER_NS(19, "failoverAfterNs", Unit.NS,
        "silence of the owner after which the node takes over, as its configuration says; 0 for never"),
    HEIR(MarketTable.NO_PLACE, "heir", Unit.TEXT, "node that takes over by itself when the owner is silent",
        NodeStatus.Market::heir),
    /** Which node may run the market degraded; see {@link MayGoAlone}. */
    ALONE(22, "mayGoAlone", Unit.TEXT, "who may run the market at W=1", (market) -> market.mayGoAlone().toString()),
    CONFIG_DIFFERS(9, "configDiffers", Unit.FLAG, "the configuration names other nodes than the journal, which wins"),
    SPARE(24, "spare", Unit.FLAG, "the market's owner has confirmed that the node is neither its standby nor about to be",
        NodeStatus.Market::isConfirmedSpare),
    /** The configured value of W. */
    CONFIGURED_W(18),
    /** The id of the market's owner as known to this node; 0 if there is none. */
    OWNER_NODE(20),
    /** The id of the market's standby, even if the standby is currently unavailable; 0 if there is none. */
    STANDBY_NODE(21),
    /** The id of the market's configured owner. */
    CONFIGURED_OWNER_NODE(23);

    public final int code;
    @SuppressWarnings("ImmutableEnumChecker") // The function is stateless.
    final Figure<NodeStatus.Market> figure;

    /** Creates a field that is only an input to other values, and has no metric of its own. */
    MarketField(final int code)
    {
        this.code = code;
        figure = null;
    }

    MarketField(final int code, final String name, final Unit unit, final String help)
    {
        this.code = code;
        figure = new Figure<>(name, unit, help, (market) -> unit.of(market.values().getOrDefault(this, 0L)));
    }

    MarketField(
        final int code, final String name, final Unit unit, final String help, final Function<NodeStatus.Market, Object> value)
    {
        this.code = code;
        figure = new Figure<>(name, unit, help, value);
    }
}
