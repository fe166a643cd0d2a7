package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.journal.EpochNumbers;
import io.belay.replication.MarketDefinition;
import io.belay.replication.client.ServedMarket;
import io.belay.replication.feed.ReplicaWords;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Alone;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/**
 * Who keeps a market, as far as this node knows, and how far it is with its own term. While another node owns the market, that is
 * what the own journal holds, which may not know the newest term yet.
 */
public abstract class PlacedMarket implements ServedMarket
{
    final MarketDefinition definition;
    final EpochNumbers epochs;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final MarketLog log;
    private final MarketShelf.Place place;
    private final MarketShelf.Place.OwnerNotes notes;
    private OwnerState state = OwnerState.FOLLOWING;
    /** What the newest term of this node asks for; null before the first one. */
    Term term;
    /** This node when it owns the market; else who is said to. */
    private int toldNodeId;
    boolean isOwnRefusing;
    private String trouble = "";

    PlacedMarket(
        final MarketDefinition definition,
        final MarketLog log,
        final MarketShelf.Place place,
        final OwnerNode node,
        final PeerNodes nodes)
    {
        this.definition = definition;
        this.log = log;
        this.place = place;
        this.node = node;
        this.nodes = nodes;
        notes = place.new OwnerNotes();
        epochs = new EpochNumbers(node.id(), log.history().highestEpoch(), node.instance());
        toldNodeId = definition.ownerNodeId();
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

    /** What the own journal's agent lets this market know. */
    public MarketShelf.Place place()
    {
        return place;
    }

    /** What that agent and others are let know. */
    public MarketShelf.Place.OwnerNotes notes()
    {
        return notes;
    }

    @Override
    public OwnerState state()
    {
        return state;
    }

    /** The one way from state to state. */
    void become(final OwnerState next)
    {
        if (!state.canBecome(next))
        {
            throw new IllegalStateException("market " + name() + ": " + state + " cannot become " + next);
        }

        state = next;
    }

    /** Whether no entry of the present epoch was written yet. */
    public boolean isBetweenTerms()
    {
        return OwnerState.OPENING_STANDBY == state;
    }

    void tellOwner(final int ownerNodeId)
    {
        toldNodeId = ownerNodeId;
    }

    @Override
    public int ownerNodeId()
    {
        final int followed = place.followedNodeId();

        return isOwner() || node.id() == followed || MarketDefinition.NOBODY == followed ? toldNodeId : followed;
    }

    @Override
    public String ownerName()
    {
        return nodes.name(ownerNodeId());
    }

    String inWords(final int nodeId)
    {
        return nodes.inWords(nodeId);
    }

    /** The node that owns the market when this one does not, as far as is known. */
    int ownerBesides()
    {
        final int followed = place.followedNodeId();
        if (followed != node.id())
        {
            return followed;
        }

        final int told = ownerNodeId(); // A node that has stepped down may know of an owner that feeds others.
        final EpochChain chain = log.chain();
        final int newest = chain.newestEstablished();

        return (!isOwner() && told != followed) || newest < 0 ? told : Epoch.nodeId(chain.epoch(newest));
    }

    /** Whether this node owns the market by an epoch of its own, and does not merely try to. */
    boolean isOwnerByEpoch()
    {
        return isOwner() && node.id() == ownerBesides();
    }

    /** Whether the own journal takes the market from another node, or from none yet. */
    boolean isFollowingAnother()
    {
        return node.id() != place.followedNodeId();
    }

    @Override
    public long epoch()
    {
        return isOwner() ? log.epoch() : log.history().lastEpoch();
    }

    @Override
    public int w()
    {
        final EpochChain known = place.chain();
        final int newest = known.newestEstablished();

        return isOwner() ? term.w() : newest < 0 ? definition.w() : known.w(newest);
    }

    /** The node whose disk counts beside the owner's. */
    public int standbyNodeId()
    {
        if (isOwner())
        {
            return term.standbyNodeId();
        }

        final EpochChain known = place.chain();
        final int newest = known.newestEstablished();
        final int standby = newest < 0 ? definition.standbyNodeId() : known.standbyNodeId(newest);

        return 2 == w() && ownerNodeId() != standby ? standby : MarketDefinition.NOBODY;
    }

    /** Two disks, by the policy of this market. */
    Term pair(final Claim claim, final int standbyNodeId)
    {
        return Term.pair(claim, standbyNodeId, definition.alone());
    }

    /** The owner goes on. When it was alone it asks its partner first, too: that may have been promoted meanwhile. */
    Term again(final int w, final int partnerNodeId)
    {
        return 1 == w && MarketDefinition.NOBODY == partnerNodeId ? Term.solo(Claim.OWNS, partnerNodeId) :
            pair(Claim.OWNS, partnerNodeId);
    }

    /** How an owned market comes to have two disks, when it has not and shall have. */
    String secondDiskInWords()
    {
        return ReplicaWords.secondDisk(name(), w(), OwnerState.LIVE == state, nodes.name(term.partnerNodeId()),
            Alone.ARBITER == definition.alone());
    }

    @Override
    public boolean isOwnRefusing()
    {
        return isOwnRefusing;
    }

    /** Why the market is not live, empty when nothing is known to be wrong. */
    public String trouble()
    {
        return trouble;
    }

    public void trouble(final String text)
    {
        trouble = text;
    }

    void report(final String text, final RuntimeException cause)
    {
        node.report("market " + name() + ": " + text, cause);
    }

    void reportCondition(final String text, final boolean isExpected)
    {
        node.reportCondition("market " + name() + ": " + text, isExpected);
    }
}
