package io.belay.replication;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.sbe.wal.Alone;
import io.belay.support.api.PublicApi;

import java.util.List;

/**
 * The placement and failover policy of a market. Instances are immutable and thread-safe, and no method blocks.
 * <p>
 * To <em>run degraded</em> means to acknowledge appends at W=1, without a standby.
 *
 * @param name            the name of the market.
 * @param marketId        the id of the market, which is derived from its name.
 * @param ownerNodeId     the id of the owner, the node that assigns txids to the market's frames.
 * @param standbyNodeId   the id of the standby or, if W is 1, of the node that is to become the standby once it has caught up;
 *                        {@link #NOBODY} if there is none.
 * @param w               the number of replicas that must fsync a frame before its append is acknowledged: 1 or 2.
 * @param degradeAfterNs  how long the standby may be unavailable before the owner runs degraded, in nanoseconds; 0 if the owner
 *                        must never do so, in which case the standby holds the degraded-mode permit.
 * @param failoverAfterNs how long the owner may be unresponsive before the standby takes over automatically and runs degraded, in
 *                        nanoseconds; 0 if an operator must promote the standby.
 * @param replaceAfterNs  how long the standby may be unavailable while the market runs degraded before another node replaces it,
 *                        in nanoseconds; 0 if an operator must assign the replacement.
 * @param memberNodeIds   the configured owner, standby and followers, or an empty list if the market has no followers. Each of
 *                        these nodes is a follower whenever it is neither the owner nor the standby.
 * @param wMin            the lowest W at which anything is committed: 1, or 2 if the market must never depend on one disk.
 */
@PublicApi
public record MarketDefinition(
    String name,
    long marketId,
    int ownerNodeId,
    int standbyNodeId,
    int w,
    long degradeAfterNs,
    long failoverAfterNs,
    long replaceAfterNs,
    List<Integer> memberNodeIds,
    int wMin)
{
    /** The node id that stands for no node. */
    public static final int NOBODY = 0;

    /** Copies the list of members. */
    public MarketDefinition
    {
        memberNodeIds = List.copyOf(memberNodeIds);
    }

    /**
     * Defines a market without followers.
     *
     * @param name            the name of the market.
     * @param marketId        the id of the market, which is derived from its name.
     * @param ownerNodeId     the id of the owner.
     * @param standbyNodeId   the id of the standby, or {@link #NOBODY}.
     * @param w               the number of replicas that must fsync a frame: 1 or 2.
     * @param degradeAfterNs  how long the standby may be unavailable before the owner runs degraded; 0 for never.
     * @param failoverAfterNs how long the owner may be unresponsive before the standby takes over; 0 for never.
     * @param replaceAfterNs  how long the standby may be unavailable before a spare replaces it; 0 for never.
     */
    public MarketDefinition(
        final String name,
        final long marketId,
        final int ownerNodeId,
        final int standbyNodeId,
        final int w,
        final long degradeAfterNs,
        final long failoverAfterNs,
        final long replaceAfterNs)
    {
        this(name, marketId, ownerNodeId, standbyNodeId, w, degradeAfterNs, failoverAfterNs, replaceAfterNs, List.of(), 1);
    }

    /**
     * Defines a market that stops accepting appends when its standby is lost, and has no automatic failover or standby
     * replacement.
     *
     * @param name          the name of the market.
     * @param marketId      the id of the market, which is derived from its name.
     * @param ownerNodeId   the id of the owner.
     * @param standbyNodeId the id of the standby, or {@link #NOBODY}.
     * @param w             the number of replicas that must fsync a frame: 1 or 2.
     */
    public MarketDefinition(
        final String name, final long marketId, final int ownerNodeId, final int standbyNodeId, final int w)
    {
        this(name, marketId, ownerNodeId, standbyNodeId, w, 0);
    }

    /**
     * Defines a market without automatic failover or standby replacement.
     *
     * @param name           the name of the market.
     * @param marketId       the id of the market, which is derived from its name.
     * @param ownerNodeId    the id of the owner.
     * @param standbyNodeId  the id of the standby, or {@link #NOBODY}.
     * @param w              the number of replicas that must fsync a frame: 1 or 2.
     * @param degradeAfterNs how long the standby may be unavailable before the owner runs degraded, in nanoseconds; 0 for never.
     */
    public MarketDefinition(
        final String name,
        final long marketId,
        final int ownerNodeId,
        final int standbyNodeId,
        final int w,
        final long degradeAfterNs)
    {
        this(name, marketId, ownerNodeId, standbyNodeId, w, degradeAfterNs, 0, 0);
    }

    /**
     * Returns this definition with the placement that a journal records. The configured placement applies only to a market
     * without epochs. Otherwise the newest established epoch decides, or the newest epoch if none is established.
     *
     * @param history the market's history in the journal, or null if the journal has none.
     * @return a definition with that epoch's owner, standby and W, or this definition if there is no epoch.
     */
    public MarketDefinition keptAs(final MarketHistory history)
    {
        if (null == history || history.chain().isEmpty())
        {
            return this;
        }

        final EpochChain chain = history.chain();
        final int newest = decidingEpochIndex(chain);

        return new MarketDefinition(
            name, marketId, chain.ownerNodeId(newest), chain.standbyNodeId(newest), chain.w(newest), degradeAfterNs,
            failoverAfterNs, replaceAfterNs, memberNodeIds, wMin);
    }

    /**
     * Returns this definition with other members.
     *
     * @param nodeIds the new {@link #memberNodeIds}.
     * @return a definition that differs in nothing else.
     */
    public MarketDefinition withMembers(final List<Integer> nodeIds)
    {
        return new MarketDefinition(
            name, marketId, ownerNodeId, standbyNodeId, w, degradeAfterNs, failoverAfterNs, replaceAfterNs, nodeIds, wMin);
    }

    /**
     * Returns whether a journal records the same placement as this definition.
     *
     * @param chain the market's epoch chain in the journal.
     * @return true if the chain is empty, or if the epoch that {@link #keptAs} would use has the same owner, standby and W.
     */
    public boolean isKeptAs(final EpochChain chain)
    {
        final int newest = decidingEpochIndex(chain);

        return newest < 0 || (ownerNodeId == chain.ownerNodeId(newest) &&
            standbyNodeId == chain.standbyNodeId(newest) && w == chain.w(newest));
    }

    private static int decidingEpochIndex(final EpochChain chain)
    {
        return chain.newestEstablished() < 0 ? chain.size() - 1 : chain.newestEstablished();
    }

    /**
     * Returns whether the owner runs degraded when its standby is lost.
     *
     * @return true if {@link #degradeAfterNs} is positive.
     */
    public boolean degrades()
    {
        return degradeAfterNs > 0;
    }

    /**
     * Returns which node holds the degraded-mode permit while the market has two replicas.
     *
     * @return {@code STANDBY} if the owner never degrades, {@code OWNER} if it degrades and there is no automatic failover, or
     *         {@code ARBITER} if both are configured, in which case the arbiter grants the permit to one of the two nodes.
     */
    public Alone alone()
    {
        return !degrades() ? Alone.STANDBY : 0 == failoverAfterNs ? Alone.OWNER : Alone.ARBITER;
    }

    /**
     * Returns whether the market has followers.
     *
     * @return true if {@link #memberNodeIds} is not empty.
     */
    public boolean hasFollowers()
    {
        return !memberNodeIds.isEmpty();
    }

    /**
     * Returns whether the market's owner or standby may change without an operator.
     *
     * @return true if the market degrades or fails over automatically.
     */
    public boolean changesAutomatically()
    {
        return degrades() || 0 != failoverAfterNs;
    }
}
