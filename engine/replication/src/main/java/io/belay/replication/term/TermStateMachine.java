package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaErrorMessages;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.SharedMarketStates;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/**
 * The state machine that takes one market at this node from term to term.
 * <p>
 * {@link #proceed} makes a term live: it obtains the status of the local journal and then of the standby, writes the EpochStart,
 * and admits appends once that entry is durable on W replicas. A live market can be handed over ({@link #beginPassing}) or can
 * wait for its standby ({@link #repair}). From any state, {@link #begin} starts a new term of this node, and {@link #stepDown}
 * yields to another owner.
 */
final class TermStateMachine
{
    private static final long GRANT_TIMEOUT_NS = 1_000_000_000L;

    private final OwnerMarket market;
    private final OwnerNode node;
    private final SharedMarketStates.SharedState sharedState;
    private final MarketLog log;
    private final MarketReplicas replicas;
    private final Quorum quorum;
    private long grantDeadlineNs;
    private long establishedNs;

    TermStateMachine(final OwnerMarket market, final OwnerNode node)
    {
        this.market = market;
        this.node = node;
        sharedState = market.sharedState();
        log = market.log();
        replicas = market.replicas;
        quorum = market.quorum;
    }

    /** Returns the time at which this node's newest epoch was established. */
    long establishedNs()
    {
        return establishedNs;
    }

    /** Advances the state machine, and returns the work count. {@link OwnerState} defines the valid transitions. */
    int step(final long nowNs)
    {
        if (market.isOwner() && quorum.local().isMatched() && market.isFollowingAnother())
        {
            stepDown(sharedState.followedNodeId(), ReplicaErrorMessages.FOLLOWS_ANOTHER);
        }
        else if (isSucceeded())
        {
            final long successor = sharedState.successor();
            final String newOwnerName = market.describeNode(Epoch.nodeId(successor));
            stepDown(Epoch.nodeId(successor),
                ReplicaErrorMessages.newerOwner(newOwnerName, newOwnerName, successor, market.log().chain().isEmpty()));
        }

        return market.ownerChangeRunner.step(nowNs) + adjustReplicas(nowNs) + proceed(nowNs);
    }

    /** Starts a new term if the standby has been lost and the market degrades, or if the standby has caught up. */
    private int adjustReplicas(final long nowNs)
    {
        return switch (market.state())
        {
            case FOLLOWING, OPENING_OWN, PASSING -> 0;
            case LIVE -> 1 == market.term.w() ? applyWithPause(market.join.step(nowNs), nowNs) : 0;
            case OPENING_STANDBY, ESTABLISHING, REPAIRING ->
                replicas.hasRemoteReplica() ? apply(market.rules.onStandbyUnavailable(nowNs), nowNs) : 0;
        };
    }

    /** Advances a term towards the live state, initially or after a repair. */
    private int proceed(final long nowNs)
    {
        return switch (market.state())
        {
            case FOLLOWING, LIVE, PASSING -> 0;
            case OPENING_OWN -> openLocal(nowNs);
            case OPENING_STANDBY -> replicas.driveStandby(nowNs) +
                (replicas.isStandbyReady() && market.rules.mayBegin(nowNs) ? startEpoch() : 0);
            case ESTABLISHING -> replicas.driveStandby(nowNs) + establish();
            case REPAIRING -> replicas.driveStandby(nowNs) + (replicas.isStandbyCaughtUp() ? resumeAfterRepair() : 0);
        };
    }

    private int resumeAfterRepair()
    {
        transitionTo(OwnerState.LIVE);
        market.rules.onLive();

        return 1;
    }

    private int openLocal(final long nowNs)
    {
        if (ReplicaSlot.State.STATED != quorum.local().state())
        {
            return replicas.openLocal(nowNs);
        }

        if (market.rules.awaitsOtherNodes() || market.rules.mayBeForeign(nowNs))
        {
            return 0;
        }

        if (!market.ownerChangeRunner.isAsExpected() || !replicas.matchLocal())
        {
            return 0;
        }

        if (Claim.GRANTED == market.term.claim() && !market.rules.mayBeginDegraded())
        {
            return awaitGrant(nowNs);
        }

        return replicas.hasRemoteReplica() ? transitionTo(OwnerState.OPENING_STANDBY) : 1 + startEpoch();
    }

    /**
     * Waits for the arbiter's grant, and steps down on timeout. The wait is short because the local journal fences other owners
     * meanwhile.
     */
    private int awaitGrant(final long nowNs)
    {
        if (nowNs - grantDeadlineNs < 0)
        {
            return 0;
        }

        stepDown(market.lastKnownOwnerNodeId(), ReplicaErrorMessages.NOT_GRANTED);

        return 1;
    }

    private int startEpoch()
    {
        if (!market.listing.isMergedWithStandby())
        {
            market.problem("the standby has not merged the market list; a closed market needs version 0.4.0 there");
            return 0;
        }

        return log.startEpoch(market.term, quorum.local().journalId, replicas.standbyJournalId()) ?
            transitionTo(OwnerState.ESTABLISHING) : 0;
    }

    private int establish()
    {
        if (quorum.committedPosition() < log.epochStartPosition() || !replicas.isStandbyReady() || !writeEstablished())
        {
            return 0;
        }

        final Term current = market.term.renewed(); // If the term restarts, this node claims it as the established owner.
        market.term = current;
        admitAppends();
        transitionTo(OwnerState.LIVE);
        final long nowNs = node.nanoTime();
        establishedNs = nowNs;
        quorum.establish(current, nowNs);
        market.rules.onLive();
        if (1 == current.w() && MarketDefinition.NOBODY == current.releasedNodeId())
        {
            replicas.replicateTo(current.partnerNodeId());
        }

        market.ownerChangeRunner.onLive(nowNs);

        return 1;
    }

    private boolean writeEstablished()
    {
        return market.isBelowMinimumW() ? log.establishWithoutCommit(quorum.local().journalId, replicas.standbyJournalId()) :
            log.establish(quorum.local().journalId, replicas.standbyJournalId());
    }

    /** Below the minimum W, appends wait for a moment before they are refused, because a follower normally joins at once. */
    private void admitAppends()
    {
        final EpochChain chain = log.chain();
        market.clients.admission.setBelowMinimumW(market.isBelowMinimumW());
        if (!market.isBelowMinimumW())
        {
            market.clients.admission.resume();
        }
        else if (chain.size() > 1 && 2 == chain.w(chain.size() - 2))
        {
            market.clients.admission.pause(node.nanoTime() + OwnerChangeRunner.PAUSE_TIMEOUT_NS);
        }
    }

    /** Stops assigning txids until the hand-over has completed or has been cancelled. */
    void beginPassing()
    {
        transitionTo(OwnerState.PASSING);
    }

    /** Stops assigning txids until the unreachable or lagging standby has caught up. */
    void repair()
    {
        if (replicas.hasRemoteReplica() && (OwnerState.LIVE == market.state() || OwnerState.PASSING == market.state()))
        {
            transitionTo(OwnerState.REPAIRING);
        }
    }

    /** Starts the first term after startup, if the configuration or the journal makes this node the owner. */
    void start()
    {
        final Term first = market.rules.onStart();
        if (null != first)
        {
            quorum.local().retryTimeNs = node.nanoTime();
            if (skipEpochs(first))
            {
                market.epochs.next();
            }

            enter(first);
        }
    }

    /** Applies a change of standby to a live market. Appends are paused during the change rather than rejected. */
    private int applyWithPause(final OwnershipDecision ownershipDecision, final long nowNs)
    {
        if (null != ownershipDecision)
        {
            market.clients.admission.pause(nowNs + OwnerChangeRunner.PAUSE_TIMEOUT_NS);
        }

        return apply(ownershipDecision, nowNs);
    }

    /** Applies a decision, which may be null. Returns the work count. */
    int apply(final OwnershipDecision ownershipDecision, final long nowNs)
    {
        if (null == ownershipDecision)
        {
            return 0;
        }

        final Term next = ownershipDecision.term();
        if (null == next)
        {
            stepDown(ownershipDecision.ownerNodeId(), ownershipDecision.reason());

            return 1;
        }

        if (!market.isOwner() && sharedState.chain().isEmpty())
        {
            log.replace(new MarketHistory(log.marketId())); // Entries that were fetched for an earlier term were never stored.
        }

        log.chain().establish(ownershipDecision.establishedEpoch());
        if (1 == next.w())
        {
            market.join.reset(nowNs);
        }

        begin(next, nowNs, ownershipDecision.reason());

        return 1;
    }

    /** Starts a new term of this node, with an epoch above all that it has seen. */
    void begin(final Term next, final long openTimeNs, final String reason)
    {
        market.problem(reason);
        if (!market.isOwner())
        {
            market.clients.outcomes.restart();
        }

        market.epochs.observe(sharedState.fenceEpoch());
        skipEpochs(next);
        market.epochs.next();
        quorum.local().close(openTimeNs);
        enter(next);
    }

    /** Restarts the current term, with the same parameters and a new epoch. */
    void restartTerm(final long openTimeNs, final String reason)
    {
        begin(market.term, openTimeNs, reason);
    }

    /**
     * Skips epoch numbers that other nodes may have seen, if the term contacts no replica that could report them. A forced
     * promotion skips far ahead, so that its history wins when the nodes reconnect.
     *
     * @return whether numbers were skipped because this node starts a term on an existing market without a second replica.
     */
    private boolean skipEpochs(final Term next)
    {
        if (Claim.FORCED == next.claim())
        {
            market.epochs.observe(sharedState.successor());
            final HistoryFence fence = sharedState.activeFence();
            if (null != fence)
            {
                market.epochs.observe(fence.epoch());
            }

            market.epochs.skipFarAhead();
        }

        return MarketDefinition.NOBODY == next.linkNodeId() && !log.chain().isEmpty() && market.epochs.skipAhead();
    }

    private void enter(final Term next)
    {
        market.term = next;
        grantDeadlineNs = node.nanoTime() + GRANT_TIMEOUT_NS;
        market.presumeOwner(node.id());
        market.sharedStateWriter().setOwned(true);
        market.sharedStateWriter().blockRestore(log.chain().isEmpty()); // Until FirstTermCheck has accepted the standby.
        replicas.begin(next.linkNodeId());
        quorum.begin(next);
        transitionTo(OwnerState.OPENING_OWN);
    }

    /** Gives up ownership and stops accepting appends, because another node owns the market or this node may not. */
    void stepDown(final int newOwnerNodeId, final String reason)
    {
        market.problem(reason);
        if (OwnerState.PASSING != market.state())
        {
            // A restarted owner is expected to find that its standby has taken over. In PASSING, the step down was requested.
            market.reportCondition(reason, !market.rules.hasBeenLive() && !sharedState.hasFencedEntries());
        }

        final long nowNs = node.nanoTime();
        market.presumeOwner(newOwnerNodeId);
        replicas.end();
        market.clients.admission.resume();
        market.clients.outcomes.abandonAll(nowNs);
        market.sharedStateWriter().setOwned(false);
        transitionTo(OwnerState.FOLLOWING);
        log.end();
        market.rules.onSteppedDown();
        market.join.reset(nowNs);
        market.ownerChangeRunner.onSteppedDown(reason);
    }

    private int transitionTo(final OwnerState next)
    {
        market.transitionTo(next);
        if (market.definition.hasFollowers())
        {
            node.onReplicasChanging();
        }

        node.events.onState(log.marketId(), market.reportedState(), market.problem());
        if (OwnerState.LIVE == next)
        {
            market.problem(!market.isBelowMinimumW() ? "" : "w.min=2 permits no append until " +
                market.describeNode(market.term.partnerNodeId()) + " or a follower has become the standby");
            market.clients.incarnations.onLive();
        }

        market.activate();

        return 1;
    }

    /** Runs the failover check. Called several times per heartbeat interval. */
    void checkLiveness(final long nowNs)
    {
        if (!market.isOwner() && market.ownerChangeRunner.allowsFailover())
        {
            final OwnershipDecision failover = market.rules.onLivenessCheck();
            if (null != failover)
            {
                market.ownerChangeRunner.onFailover();
                apply(failover, nowNs);
            }
        }
        else if (OwnerState.LIVE == market.state() && 2 == market.term.w())
        {
            market.rules.prepareSwap(nowNs);
        }
    }

    /** Does the periodic checks that no message triggers. */
    void doPeriodicWork(final long nowNs)
    {
        if (!market.isOwner() && !market.ownerChangeRunner.isBusy())
        {
            apply(market.rules.onPeriodicCheck(nowNs), nowNs);
        }
        else if (isSucceeded() || (market.isOwner() && market.isFollowingAnother()))
        {
            market.activate();
        }
        else if (OwnerState.LIVE == market.state() && 1 == market.term.w() && !market.ownerChangeRunner.isBusy())
        {
            applyWithPause(market.rules.onDegraded(nowNs), nowNs);
        }
        else if (market.isBetweenTerms())
        {
            market.rules.onAwaitingStandby();
        }
    }

    /** Returns whether a diverged history with a higher established epoch has superseded this node's term. */
    private boolean isSucceeded()
    {
        return market.isOwner() && sharedState.successor() > market.epochs.current();
    }
}
