package io.belay.replication.term;

import io.belay.journal.EpochAllocator;
import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.client.ServedMarket;
import io.belay.replication.feed.ReplicaErrorMessages;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.SharedMarketStates;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Alone;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/**
 * This node's view of a market's placement, and the state of its own term. While another node owns the market, the view comes
 * from the local journal, which may not contain the newest epoch yet.
 */
public abstract class MarketOwnership implements ServedMarket
{
    MarketDefinition definition;
    final EpochAllocator epochs;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final MarketLog log;
    private final SharedMarketStates.SharedState sharedState;
    private final SharedMarketStates.SharedState.OwnerAgentWriter sharedStateWriter;
    private OwnerState state = OwnerState.FOLLOWING;
    /** The parameters of this node's newest term, or null before the first one. */
    Term term;
    /** This node while it owns the market, otherwise the owner that was configured or reported when this node stepped down. */
    private int presumedOwnerNodeId;
    boolean isLocalJournalRejecting;
    private String problem = "";

    MarketOwnership(
        final MarketDefinition definition,
        final MarketLog log,
        final SharedMarketStates.SharedState sharedState,
        final OwnerNode node,
        final PeerNodes nodes)
    {
        this.definition = definition;
        this.log = log;
        this.sharedState = sharedState;
        this.node = node;
        this.nodes = nodes;
        sharedStateWriter = sharedState.new OwnerAgentWriter();
        epochs = new EpochAllocator(node.id(), log.history().highestEpoch(), node.instance());
        presumedOwnerNodeId = definition.ownerNodeId();
    }

    @Override
    public String name()
    {
        return definition.name();
    }

    public MarketLog log()
    {
        return log;
    }

    /** Returns the per-market shared state, in which the journal agent publishes its progress. */
    public SharedMarketStates.SharedState sharedState()
    {
        return sharedState;
    }

    /** Returns the writer through which the owner agent publishes to the per-market shared state. */
    public SharedMarketStates.SharedState.OwnerAgentWriter sharedStateWriter()
    {
        return sharedStateWriter;
    }

    @Override
    public OwnerState state()
    {
        return state;
    }

    /** Returns whether this node's term has too few replicas to commit anything. It only serves to catch up a new standby. */
    boolean isBelowMinimumW()
    {
        return isOwner() && term.w() < definition.wMin();
    }

    /** Returns the state as clients and operators see it, for whom a term below the minimum W is not live. */
    public OwnerState reportedState()
    {
        return OwnerState.LIVE == state && isBelowMinimumW() ? OwnerState.REPAIRING : state;
    }

    /** Describes what happens at W=1, for messages. */
    String describeDegraded()
    {
        return definition.wMin() > 1 ? "accepts no appends" : "runs degraded (W=1)";
    }

    /** Returns the reason of a term without a standby. */
    String degradingReason()
    {
        return definition.wMin() > 1 ? "releasing the standby" : "degrading to W=1";
    }

    /** Returns whether the market has continued without this node after a forced promotion. */
    boolean isFenced()
    {
        return sharedState.isFenced(node.id());
    }

    /** Returns whether the local journal has a copy of the market that no epoch names, and that may lack acknowledged entries. */
    boolean hasFollowerCopy()
    {
        final EpochChain known = sharedState.chain();
        final int newest = known.newestEstablished();

        return definition.hasFollowers() && newest >= 0 && node.id() != known.ownerNodeId(newest) &&
            node.id() != known.standbyNodeId(newest);
    }

    /** Changes the state, after validating the transition. No other code assigns the state. */
    void transitionTo(final OwnerState next)
    {
        if (!state.canTransitionTo(next))
        {
            throw new IllegalStateException("market " + name() + ": " + state + " cannot become " + next);
        }

        state = next;
    }

    /** Returns whether the term is opening its standby, and so has not written an entry in its epoch yet. */
    public boolean isBetweenTerms()
    {
        return OwnerState.OPENING_STANDBY == state;
    }

    void presumeOwner(final int ownerNodeId)
    {
        presumedOwnerNodeId = ownerNodeId;
    }

    @Override
    public int ownerNodeId()
    {
        final int followed = sharedState.followedNodeId();

        return isOwner() || node.id() == followed || MarketDefinition.NOBODY == followed ? presumedOwnerNodeId : followed;
    }

    @Override
    public String ownerName()
    {
        return nodes.name(reportedOwnerNodeId());
    }

    String describeNode(final int nodeId)
    {
        return nodes.describe(nodeId);
    }

    /** Returns the node that is believed to own the market, disregarding an attempt by this node that is not yet established. */
    int lastKnownOwnerNodeId()
    {
        final int followed = sharedState.followedNodeId();
        if (followed != node.id())
        {
            return followed;
        }

        // After stepping down, this node may know an owner that does not replicate to it.
        final int presumedOwner = ownerNodeId();
        final EpochChain chain = log.chain();
        final int newest = chain.newestEstablished();

        return (!isOwner() && presumedOwner != followed) || newest < 0 ? presumedOwner : Epoch.nodeId(chain.epoch(newest));
    }

    /** Returns whether this node owns the market by an established epoch, rather than only attempting to. */
    boolean isOwnerByEpoch()
    {
        return isOwner() && node.id() == lastKnownOwnerNodeId();
    }

    /** Returns whether the local journal follows another node, or none yet. */
    boolean isFollowingAnother()
    {
        return node.id() != sharedState.followedNodeId();
    }

    @Override
    public long epoch()
    {
        return isOwner() ? log.epoch() : log.history().lastEpoch();
    }

    @Override
    public int w()
    {
        final EpochChain known = sharedState.chain();
        final int newest = known.newestEstablished();

        return isOwner() ? term.w() : newest < 0 ? definition.w() : known.w(newest);
    }

    /** Returns the standby that counts towards the quorum, or {@link MarketDefinition#NOBODY} if there is none. */
    public int standbyNodeId()
    {
        if (isOwner())
        {
            return term.standbyNodeId();
        }

        final EpochChain known = sharedState.chain();
        final int newest = known.newestEstablished();
        final int standby = newest < 0 ? definition.standbyNodeId() : known.standbyNodeId(newest);

        return 2 == w() && ownerNodeId() != standby ? standby : MarketDefinition.NOBODY;
    }

    /** Returns a term at W=2 that assigns the degraded-mode permit as the market's configuration specifies. */
    Term replicatedTerm(final Claim claim, final int standbyNodeId)
    {
        return Term.replicated(claim, standbyNodeId, definition.alone());
    }

    /**
     * Returns the term with which an owner resumes. An owner that ran degraded first contacts its intended standby too, because
     * that node may have been promoted in the meantime.
     */
    Term resumedTerm(final int w, final int partnerNodeId)
    {
        return 1 == w && MarketDefinition.NOBODY == partnerNodeId ? Term.degraded(Claim.OWNS, partnerNodeId) :
            replicatedTerm(Claim.OWNS, partnerNodeId);
    }

    /** Describes the state of a term at W=1, for the response to an operator. */
    String describeOneReplica()
    {
        return isBelowMinimumW() ? "accepting no appends, because w.min=2 requires a standby" : "running on one replica";
    }

    /** Returns advice for the operator on how the owned market gets a second replica, or an empty string if it needs none. */
    String describeSecondReplica()
    {
        return ReplicaErrorMessages.secondReplicaAdvice(name(), w(), OwnerState.LIVE == state, nodes.name(term.partnerNodeId()),
            Alone.ARBITER == definition.alone());
    }

    @Override
    public boolean isLocalJournalRejecting()
    {
        return isLocalJournalRejecting;
    }

    /** Returns the reason why the market is not live, or an empty string if no problem is known. */
    public String problem()
    {
        return problem;
    }

    public void problem(final String text)
    {
        problem = text;
    }

    void report(final String text, final RuntimeException cause)
    {
        if (null == cause)
        {
            reportCondition(text, false);
        }
        else
        {
            node.report("market " + name() + ": " + text, cause);
        }
    }

    void reportCondition(final String text, final boolean isExpected)
    {
        node.reportMarket(name(), text, isExpected);
    }
}
