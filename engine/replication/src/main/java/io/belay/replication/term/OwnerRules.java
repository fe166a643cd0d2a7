package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaWords;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/**
 * Decides who shall own one market, and on how many disks: whoever the configuration names at first, then whoever made the newest
 * established epoch. An owner goes on alone when the right to do so is its own.
 * <p>
 * Told what happens, it answers with what this node does next, or null, and leaves the market as it is. Nothing else decides; but
 * a term begins only where the replicas let it, so a wrong answer never makes two owners that both acknowledge.
 */
final class OwnerRules
{
    private static final long JOIN_TIMEOUT_NS = 500_000_000L;
    private static final int JOIN_PATIENCE_MAX = 4;

    private final PlacedMarket market;
    private final Quorum quorum;
    private final OwnerNode node;
    private final OwnerLinks links;
    private final PeerNodes nodes;
    private final FirstTerm firstTerm;
    private final MissingOwner missingOwner;
    private final Heir heir;
    private final SoloRight right;
    private final StandbyReplacement replacement;
    private boolean hasBeenLive;
    private boolean isStandbyAway;
    private long awaySinceNs;
    private int joinPatience = 1;

    OwnerRules(
        final PlacedMarket market, final Quorum quorum, final OwnerNode node, final PeerNodes nodes, final OwnerLinks links)
    {
        this.market = market;
        this.quorum = quorum;
        this.node = node;
        this.links = links;
        this.nodes = nodes;
        missingOwner = new MissingOwner(market, node, nodes);
        firstTerm = new FirstTerm(market, node, nodes, missingOwner);
        right = new SoloRight(market, quorum.own(), node.arbiter);
        heir = new Heir(market, node, nodes, right);
        replacement = new StandbyReplacement(market, links, nodes);
    }

    /** The node starts: its first term, or null when another node owns the market. */
    Term onStart()
    {
        final MarketDefinition definition = market.definition;

        return node.id() == definition.ownerNodeId() ? market.again(definition.w(), definition.standbyNodeId()) : null;
    }

    /** Whether this node has taken appends for the market since it started. */
    boolean hasBeenLive()
    {
        return hasBeenLive;
    }

    /** Often, while another node owns the market and nobody changes that. */
    Decision onLook()
    {
        if (!heir.isDue())
        {
            return null;
        }

        final Term next = onPromoted(false, market.ownerBesides(), false);
        final String why = "the owner is silent, and this node goes on in its place, alone (W=1) until node " +
            nodes.name(next.partnerNodeId()) + " holds all of it";
        market.report(why, null);
        node.events.onFailover(market.log().marketId());

        return Decision.begin(next, why);
    }

    /** Now and then, while another node owns the market and nobody changes that. */
    Decision onBeat(final long nowNs)
    {
        return missingOwner.beat(nowNs);
    }

    /**
     * The second disk of this node's term is away or behind. The market goes on alone when that was agreed upon, or when it was
     * alone before and the other disk has not come to be counted. Of two clusters' nodes either may be the wrong one, and both
     * would go on.
     */
    Decision onStandbyAway(final long nowNs)
    {
        if (market.isBetweenTerms() && quorum.standby().slot().isForeign)
        {
            isStandbyAway = false;

            return null;
        }

        if (!isStandbyAway)
        {
            isStandbyAway = true;
            awaySinceNs = nowNs;
        }

        final EpochChain chain = market.log().chain();
        final int newest = chain.newestEstablished();
        final boolean wasAlone = newest >= 0 && 1 == chain.w(newest);
        final long afterNs = wasAlone ? joinPatience * JOIN_TIMEOUT_NS : market.definition.degradeAfterNs();
        final boolean isWanted = wasAlone || market.definition.degrades();
        if (!isWanted || nowNs - awaySinceNs < afterNs || quorum.own().ackedPosition < market.log().lastPosition() ||
            !right.isHeld())
        {
            return null;
        }

        market.reportCondition("the standby is away, and this node goes on alone: W=1",
            !hasBeenLive || links.hasAnnouncedStop(market.term.partnerNodeId()));
        joinPatience = wasAlone ? Math.min(2 * joinPatience, JOIN_PATIENCE_MAX) : 1;
        isStandbyAway = false;

        return Decision.begin(Term.solo(Claim.OWNS, market.term.partnerNodeId()), "going on alone");
    }

    /** Now and then, while this node is alone with a market and nobody changes that. */
    Decision onAlone(final long nowNs)
    {
        return replacement.look(nowNs);
    }

    /** The one that is to be the standby has lost its disk: it may have owned the market since, with another one. */
    void onEmptyStandby()
    {
        firstTerm.doubt();
    }

    /** Another node holds an established epoch; the own journal may never come to know it, when others keep the market. */
    void onHeard(final long epoch)
    {
        missingOwner.hear(epoch);
    }

    /** Another node's journal says that this one owns the market, and nobody changes that. */
    Decision onHello(final int fromNodeId, final long epoch, final long originJournalId)
    {
        return missingOwner.onHello(fromNodeId, epoch, originJournalId);
    }

    /** Another node says what it holds, since it was asked before a term began. */
    Decision onHolding(final Holding holding, final long nowNs)
    {
        return isSucceededBy(holding) ?
            Decision.follow(holding.nodeId(), ReplicaWords.succeeded(
                market.inWords(holding.nodeId()), market.inWords(holding.nodeId()), holding.epoch(),
                market.log().chain().isEmpty())) :
            firstTerm.onHolding(holding, nowNs);
    }

    /** While the own disk stands still the own journal hears of no other owner. Alone, this node holds what others lack. */
    private boolean isSucceededBy(final Holding holding)
    {
        return node.disk().isStalled() && market.isOwner() && 2 == market.term.w() &&
            holding.nodeId() == Epoch.nodeId(holding.epoch()) && holding.epoch() > market.epochs.present();
    }

    /** A term of this node is established, or has all its disks again. */
    void onLive()
    {
        hasBeenLive = true;
        firstTerm.end();
        isStandbyAway = false;
        joinPatience = 1 == market.w() ? joinPatience : 1;
        if (2 == market.w())
        {
            right.rest(quorum.own().journalId, market.log().chain());
        }
    }

    /** Whether a term without a standby may begin, which another node might begin as well; asked again and again. */
    boolean mayBeginAlone()
    {
        return right.isHeld();
    }

    /** Another node owns the market now. */
    void onSteppedDown()
    {
        isStandbyAway = false;
    }

    /** Whether a term may begin as far as other nodes are concerned; asked again and again until it is so. */
    boolean mayBegin(final long nowNs)
    {
        return firstTerm.mayBegin(nowNs);
    }

    /** Whether an empty journal may be filled from a replica that states these epochs. */
    boolean mayTakeFrom(final EpochChain stated, final long nowNs)
    {
        return firstTerm.mayTakeFrom(stated, nowNs);
    }

    /** Whether this node does not know whether it owns the market, and who could tell is silent. */
    boolean isStranded()
    {
        return firstTerm.isStranded();
    }

    /**
     * An operator promotes this node, and the owner does not hand the market over.
     *
     * @param isLossAccepted  whether the operator accepts that what only the owner holds is lost.
     * @param formerNodeId    who was taken for the owner.
     * @param isFormerAlive   whether that one answers.
     */
    Term onPromoted(final boolean isLossAccepted, final int formerNodeId, final boolean isFormerAlive)
    {
        return Term.solo(
            isLossAccepted ? Claim.FORCED : right.claim(), isFormerAlive ? formerNodeId : partnerBeside(formerNodeId));
    }

    /**
     * Who shall hold the second copy when this node goes on without one that has fallen silent: a node that lives, or
     * that one again. Nobody for a market that has none.
     */
    private int partnerBeside(final int silentNodeId)
    {
        final MarketDefinition definition = market.definition;
        if (1 == definition.w() && MarketDefinition.NOBODY == definition.standbyNodeId())
        {
            return MarketDefinition.NOBODY;
        }

        final int former = node.id() != silentNodeId ? silentNodeId :
            node.id() == definition.ownerNodeId() ? definition.standbyNodeId() : definition.ownerNodeId();

        return links.reachableBeside(silentNodeId, nodes::isLeaving, former);
    }
}
