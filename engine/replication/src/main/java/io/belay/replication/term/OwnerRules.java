package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaErrorMessages;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.Term;
import io.belay.sbe.repair.FollowerState;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/**
 * Decides which node should own a market, and at which W. The configuration names the owner of an empty market; after that the
 * owner is the node that created the newest established epoch. An owner degrades to W=1 only if it holds the degraded-mode
 * permit.
 * <p>
 * The event methods return the node's next step, or null for no change, and do not change the market's state themselves. Safety
 * does not depend on the choice of owner: a term starts only if its replicas accept it, so a wrong choice cannot produce two
 * owners that both acknowledge.
 */
final class OwnerRules
{
    private static final long JOIN_TIMEOUT_NS = 500_000_000L;
    private static final int JOIN_TIMEOUT_FACTOR_MAX = 4;
    private static final long FOREIGN_OWNER_WAIT_NS = 2_000_000_000L;

    private final MarketOwnership market;
    private final Quorum quorum;
    private final OwnerNode node;
    private final OwnerLinks links;
    private final PeerNodes nodes;
    private final FirstTermCheck firstTermCheck;
    private final MissingOwnerDetector missingOwnerDetector;
    private final FailoverCandidate failoverCandidate;
    private final DegradedPermitCheck permit;
    private final StandbyReplacement replacement;
    private final StandbySelector selector;
    private boolean hasBeenLive;
    private boolean isStandbyUnavailable;
    private boolean isPermitRequestedEarly;
    private boolean hasReportedForeignOwner;
    private long unavailableSinceNs;
    private long resumeNs;
    private int joinTimeoutFactor = 1;

    OwnerRules(
        final MarketOwnership market,
        final Quorum quorum,
        final OwnerNode node,
        final PeerNodes nodes,
        final OwnerLinks links,
        final StandbySelector selector)
    {
        this.selector = selector;
        this.market = market;
        this.quorum = quorum;
        this.node = node;
        this.links = links;
        this.nodes = nodes;
        missingOwnerDetector = new MissingOwnerDetector(market, node, nodes);
        firstTermCheck = new FirstTermCheck(market, node, nodes, missingOwnerDetector);
        permit = new DegradedPermitCheck(market, quorum.local(), node.arbiter);
        failoverCandidate = new FailoverCandidate(market, node, nodes, permit);
        replacement = new StandbyReplacement(market, quorum, node, nodes, selector);
    }

    /** Returns the node's first term after startup, or null if another node owns the market. */
    Term onStart()
    {
        final MarketDefinition definition = market.definition;

        return node.id() == definition.ownerNodeId() && !market.isFenced() ?
            market.resumedTerm(definition.w(), definition.standbyNodeId()) : null;
    }

    /** Returns whether the market has been live on this node since the node started. */
    boolean hasBeenLive()
    {
        return hasBeenLive;
    }

    /** Checks for failover. Called at every liveness check while another node owns the market and no change prevents it. */
    OwnershipDecision onLivenessCheck()
    {
        if (market.isFenced() || isForeignFollower() || !failoverCandidate.isDue())
        {
            return null;
        }

        final Term next = onPromoted(false, market.lastKnownOwnerNodeId(), false);
        final String reason = "the owner is unresponsive; this node takes over and " + market.describeDegraded() +
            " until node " + nodes.name(next.partnerNodeId()) + " has caught up";
        market.report(reason, null);
        node.events.onFailover(market.log().marketId());

        return OwnershipDecision.begin(next, reason);
    }

    /** Such a node must neither take over, nor report the replicas of its other cluster to the coordinators. */
    private boolean isForeignFollower()
    {
        return FollowerState.FOREIGN == market.sharedState().followerProgress().state();
    }

    /**
     * Requests the permit once the standby has been silent for half its timeout, so that a swap does not wait for the
     * coordinators, and releases it if the standby responds. Called at every liveness check while the market is live at W=2.
     * With many markets, the requests that every late heartbeat would cause cost more than they gain.
     */
    void prepareSwap(final long nowNs)
    {
        if (!isPermitRequestedEarly && (node.hasManyMarkets() || !market.definition.hasFollowers()))
        {
            return;
        }

        final int standbyNodeId = market.term.partnerNodeId();
        final boolean isSilent = links.to(standbyNodeId).silenceNs(nowNs) >
            Math.max(node.config().replicaTimeoutNs() / 2, 2 * node.config().heartbeatIntervalNs());
        final boolean isWanted = isSilent && market.definition.degrades() && !node.disk().isStalled() &&
            null != selector.bestFollower(standbyNodeId);
        if (isWanted)
        {
            permit.isHeld();
        }
        else if (isPermitRequestedEarly)
        {
            permit.release(quorum.local().journalId, market.log().chain());
        }

        isPermitRequestedEarly = isWanted;
    }

    /** Checks for a missing owner. Called periodically while another node owns the market and no change is running. */
    OwnershipDecision onPeriodicCheck(final long nowNs)
    {
        return missingOwnerDetector.check(nowNs);
    }

    /**
     * Decides whether to degrade to W=1 while the standby is unreachable or lagging. The market degrades if it is configured to,
     * or if it was already at W=1 and the standby's join has not completed. It does not degrade at the start of a term if the
     * standby or a running owner belongs to another cluster: either node may be the wrong one, and both would continue.
     */
    OwnershipDecision onStandbyUnavailable(final long nowNs)
    {
        if (market.isBetweenTerms() && quorum.standby().slot().isForeign)
        {
            isStandbyUnavailable = false;

            return null;
        }

        if (!hasBeenLive && market.sharedState().followerProgress().hasSeenForeignOwner())
        {
            reportForeignOwner();
            isStandbyUnavailable = false;
            return null;
        }

        if (!isStandbyUnavailable)
        {
            isStandbyUnavailable = true;
            unavailableSinceNs = nowNs;
        }

        final EpochChain chain = market.log().chain();
        final int newest = chain.newestEstablished();
        final boolean wasDegraded = newest >= 0 && 1 == chain.w(newest);
        final int standbyNodeId = market.term.partnerNodeId();
        final int nextNodeId = selector.followerInPlaceOf(standbyNodeId);
        // There is no reason to wait for a standby that has timed out, if a follower can restore W=2 at once.
        final long afterNs = nextNodeId != standbyNodeId && hasBeenLive && !links.to(standbyNodeId).isAlive() ? 0 :
            wasDegraded ? joinTimeoutNs() : market.definition.degradeAfterNs();
        final boolean isWanted = wasDegraded || market.definition.degrades();
        if (!isWanted || nowNs - unavailableSinceNs < afterNs || quorum.local().ackedPosition < market.log().lastPosition() ||
            !permit.isHeld())
        {
            return null;
        }

        market.reportCondition("the standby is unavailable; this node " + market.describeDegraded() +
            (nextNodeId == standbyNodeId ? "" : " until follower " + nodes.name(nextNodeId) + " has replaced it"),
            !hasBeenLive || links.hasAnnouncedStop(standbyNodeId));
        joinTimeoutFactor = wasDegraded ? Math.min(2 * joinTimeoutFactor, JOIN_TIMEOUT_FACTOR_MAX) : 1;
        isStandbyUnavailable = false;

        return OwnershipDecision.begin(Term.degraded(Claim.OWNS, nextNodeId), market.degradingReason());
    }

    private void reportForeignOwner()
    {
        if (!hasReportedForeignOwner)
        {
            hasReportedForeignOwner = true;
            market.reportCondition("the local journal belongs to another cluster than the running owner's, so this node does " +
                "not continue on its own; stop the node with the wrong directory, and restart this one if it is right", false);
        }
    }

    /** A market that accepts no appends at W=1 gains nothing by abandoning a join that is merely queued behind others. */
    private long joinTimeoutNs()
    {
        return joinTimeoutFactor * JOIN_TIMEOUT_NS + (market.definition.wMin() > 1 ? node.massChangeNs() : 0);
    }

    /**
     * Checks whether to replace the standby. Called periodically while this node runs the market at W=1 and no change is running.
     */
    OwnershipDecision onDegraded(final long nowNs)
    {
        return replacement.check(nowNs);
    }

    /**
     * Called when the intended standby has lost its disk. That node may have owned the market with another standby in the
     * meantime.
     */
    void onEmptyStandby()
    {
        firstTermCheck.restart();
    }

    /**
     * Records an established epoch that another node has reported. The local journal never sees it if this node is not a replica.
     */
    void onEpochReported(final long epoch)
    {
        missingOwnerDetector.onEpochReported(epoch);
    }

    /**
     * Handles another node's notice that this node is the owner according to its journal. Called only while no change is running.
     */
    OwnershipDecision onHello(final int fromNodeId, final long epoch, final long originJournalId)
    {
        return missingOwnerDetector.onHello(fromNodeId, epoch, originJournalId);
    }

    /** Handles a replica status that was requested before a term, or while the local disk is stalled. */
    OwnershipDecision onPeerStatus(final PeerReplicaStatus peerReplicaStatus, final long nowNs)
    {
        return isSucceededBy(peerReplicaStatus) ?
            OwnershipDecision.follow(peerReplicaStatus.nodeId(), ReplicaErrorMessages.newerOwner(
                market.describeNode(peerReplicaStatus.nodeId()), market.describeNode(peerReplicaStatus.nodeId()),
                peerReplicaStatus.epoch(),
                market.log().chain().isEmpty())) :
            firstTermCheck.onPeerStatus(peerReplicaStatus, nowNs);
    }

    /** Like {@link #onPeerStatus}, from a node whose copy no epoch names. */
    OwnershipDecision onFollowerStatus(final PeerReplicaStatus status, final long nowNs)
    {
        return firstTermCheck.onFollowerStatus(status, nowNs);
    }

    /**
     * Returns whether the sender has taken over while the local disk is stalled, which the local journal cannot observe. This
     * does not apply at W=1, where this node has entries that the others lack.
     */
    private boolean isSucceededBy(final PeerReplicaStatus peerReplicaStatus)
    {
        return node.disk().isStalled() && market.isOwner() && 2 == market.term.w() &&
            peerReplicaStatus.nodeId() == Epoch.nodeId(peerReplicaStatus.epoch()) &&
            peerReplicaStatus.epoch() > market.epochs.current();
    }

    /** Called when a term of this node has been established, or when its standby has caught up again. */
    void onLive()
    {
        hasBeenLive = true;
        firstTermCheck.complete();
        replacement.onLive();
        isStandbyUnavailable = false;
        joinTimeoutFactor = 1 == market.w() ? joinTimeoutFactor : 1;
        if (2 == market.w())
        {
            permit.release(quorum.local().journalId, market.log().chain());
        }
    }

    /**
     * Returns whether this node holds the permit to start a term at W=1, and requests it if necessary. The caller polls this
     * method.
     */
    boolean mayBeginDegraded()
    {
        return permit.isHeld();
    }

    /** Called when this node has stepped down. */
    void onSteppedDown()
    {
        selector.reset();
        isStandbyUnavailable = false;
    }

    /** Returns whether a restarted node must still wait to hear of forced promotions before it resumes or takes over. */
    boolean awaitsOtherNodes()
    {
        return nodes.restartInquiry.isPending() && Claim.FORCED != market.term.claim() && Claim.HANDED != market.term.claim() &&
            !market.log().chain().isEmpty();
    }

    /**
     * Returns whether a restarted owner that has followers, but no standby, must not resume. Its directory may be that of an
     * earlier cluster of one node. No standby would reject its journal, so it gives a running owner time to do that.
     */
    boolean mayBeForeign(final long nowNs)
    {
        if (hasBeenLive || !market.definition.hasFollowers() || MarketDefinition.NOBODY != market.term.partnerNodeId() ||
            Claim.OWNS != market.term.claim() || market.log().chain().isEmpty())
        {
            return false;
        }

        if (market.sharedState().followerProgress().hasSeenForeignOwner())
        {
            reportForeignOwner();
            return true;
        }

        resumeNs = 0 == resumeNs ? nowNs + FOREIGN_OWNER_WAIT_NS : resumeNs;

        return nowNs - resumeNs < 0;
    }

    /** Called periodically while a term waits for its standby. */
    void onAwaitingStandby()
    {
        if (!selector.isAvailable(market.term.linkNodeId()))
        {
            firstTermCheck.askWithoutStandby();
        }
    }

    /**
     * Handles a standby that knows of another history, but cannot name its owner. An emptied node has only heard of a forced
     * promotion, so the log is on a third node.
     */
    void onStandbyOwnedElsewhere()
    {
        firstTermCheck.askIfEmpty();
    }

    /** Returns whether the check with the other nodes allows a term to start. The caller polls this method. */
    boolean mayBegin(final long nowNs)
    {
        return firstTermCheck.mayBegin(nowNs);
    }

    /** Returns whether an empty journal may be restored from a replica that reports this epoch chain. */
    boolean mayRestoreFrom(final EpochChain reportedChain, final long nowNs)
    {
        return firstTermCheck.mayRestoreFrom(reportedChain, nowNs);
    }

    /** Returns whether ownership is undetermined because a node that may know a newer epoch is unresponsive. */
    boolean isOwnershipUnknown()
    {
        return firstTermCheck.isOwnershipUnknown();
    }

    /**
     * Returns the W=1 term for a failover, or for a promotion in which the owner does not hand the market over.
     *
     * @param isLossAccepted whether the operator accepts the loss of entries that only the previous owner has.
     * @param formerNodeId   the node that was believed to be the owner.
     * @param isFormerAlive  whether that node responds.
     */
    Term onPromoted(final boolean isLossAccepted, final int formerNodeId, final boolean isFormerAlive)
    {
        return Term.degraded(
            isLossAccepted ? Claim.FORCED : permit.claim(), isFormerAlive ? formerNodeId : chooseNextStandby(formerNodeId));
    }

    /**
     * Chooses the future standby after a takeover from an unresponsive node: a follower or another reachable node if there is
     * one, otherwise the previous replica. Returns {@link MarketDefinition#NOBODY} for a market that has no standby by design.
     */
    private int chooseNextStandby(final int unresponsiveNodeId)
    {
        final MarketDefinition definition = market.definition;
        if (1 == definition.w() && MarketDefinition.NOBODY == definition.standbyNodeId())
        {
            return MarketDefinition.NOBODY;
        }

        final int former = node.id() != unresponsiveNodeId ? unresponsiveNodeId :
            node.id() == definition.ownerNodeId() ? definition.standbyNodeId() : definition.ownerNodeId();

        return selector.anyOtherThan(unresponsiveNodeId, former);
    }
}
