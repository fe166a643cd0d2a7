package io.belay.cli.status;

import java.util.HashMap;
import java.util.Map;

import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;

/**
 * Computes per-second rates from two samples of a node's status. A rate is NaN if it is unknown: after the first sample, and if
 * the node was restarted or not running between the samples.
 */
final class StatusRates
{
    /** The instance for which every rate is unknown. */
    static final StatusRates UNKNOWN = new StatusRates(null, null, 0);

    private static final double NS_PER_SECOND = 1e9;

    private final NodeStatus before;
    private final NodeStatus now;
    private final double seconds;
    private final Map<String, NodeStatus.Market> marketsBefore = new HashMap<>();

    private StatusRates(final NodeStatus before, final NodeStatus now, final double seconds)
    {
        this.before = before;
        this.now = now;
        this.seconds = seconds;
        if (null != before)
        {
            before.markets().forEach((market) -> marketsBefore.put(market.name(), market));
        }
    }

    /**
     * Returns the rates between two samples.
     *
     * @param before    the earlier sample, or null if there is none.
     * @param now       the later sample.
     * @param elapsedNs the time between the samples, in nanoseconds.
     */
    static StatusRates between(final NodeStatus before, final NodeStatus now, final long elapsedNs)
    {
        return null == before || before.instance() != now.instance() || !before.alive() || !now.alive() ||
            elapsedNs <= 0 ? UNKNOWN : new StatusRates(before, now, elapsedNs / NS_PER_SECOND);
    }

    boolean isKnown()
    {
        return null != before;
    }

    /** Returns the time between the two samples in seconds, or 0 if the rates are unknown. */
    double seconds()
    {
        return seconds;
    }

    double perSecond(final NodeField field)
    {
        return isKnown() ? rate(before.value(field), now.value(field)) : Double.NaN;
    }

    /** Returns the rate at which the owner assigns txids or, on a standby, at which frames are fsynced. */
    double framesPerSecond(final NodeStatus.Market market)
    {
        final NodeStatus.Market earlier = marketsBefore.get(market.name());

        return null == earlier ? Double.NaN : rate(earlier.txid(), market.txid());
    }

    /** Returns the rate at which the node learns that frames are committed. */
    double commitsPerSecond(final NodeStatus.Market market)
    {
        final NodeStatus.Market earlier = marketsBefore.get(market.name());

        return null == earlier ? Double.NaN : rate(earlier.committedTxid(), market.committedTxid());
    }

    /**
     * Returns the increase per second, or 0 if the value has decreased, as when an owner discards entries that its local journal
     * has lost.
     */
    private double rate(final long from, final long to)
    {
        return Math.max(0, to - from) / seconds;
    }
}
