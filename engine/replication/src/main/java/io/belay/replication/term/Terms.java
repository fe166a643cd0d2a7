package io.belay.replication.term;

import io.belay.journal.MarketHistory;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.feed.ReplicaWords;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/**
 * The state machine that takes one market at this node from term to term.
 * <p>
 * {@link #proceed} makes a term live: it obtains the status of the local journal and then of the standby, writes the EpochStart,
 * and admits appends once that entry is durable on W replicas. A live market can be handed over ({@link #pass}) or can wait for
 * its standby ({@link #repair}). From any state, {@link #begin} starts a new term of this node, and {@link #stepDown} yields to
 * another owner.
 */
final class Terms
{
    private static final long GRANT_NS = 1_000_000_000L;

    private final OwnerMarket market;
    private final OwnerNode node;
    private final MarketShelf.Place place;
    private final MarketLog log;
    private final MarketReplicas replicas;
    private final Quorum quorum;
    private long grantDeadlineNs;
    private long liveNs;

    Terms(final OwnerMarket market, final OwnerNode node)
    {
        this.market = market;
        this.node = node;
        place = market.place();
        log = market.log();
        replicas = market.replicas;
        quorum = market.quorum;
    }

    /** Returns the time at which this node's newest epoch was established. */
    long liveNs()
    {
        return liveNs;
    }

    /** Advances the state machine, and returns the work count. {@link OwnerState} defines the valid transitions. */
    int step(final long nowNs)
    {
        if (market.isOwner() && quorum.own().isMatched() && market.isFollowingAnother())
        {
            stepDown(place.followedNodeId(), ReplicaWords.FOLLOWS_ANOTHER);
        }
        else if (isSucceeded())
        {
            final long successor = place.successor();
            final String who = market.inWords(Epoch.nodeId(successor));
            stepDown(Epoch.nodeId(successor), ReplicaWords.succeeded(who, who, successor, market.log().chain().isEmpty()));
        }

        return market.changes.step(nowNs) + keepDisks(nowNs) + proceed(nowNs);
    }

    /** Starts a new term if the standby has been lost and the market degrades, or if the standby has caught up. */
    private int keepDisks(final long nowNs)
    {
        return switch (market.state())
        {
            case FOLLOWING, OPENING_OWN, PASSING -> 0;
            case LIVE -> 1 == market.term.w() ? change(market.join.step(nowNs), nowNs) : 0;
            case OPENING_STANDBY, ESTABLISHING, REPAIRING ->
                replicas.isPair() ? obey(market.rules.onStandbyAway(nowNs), nowNs) : 0;
        };
    }

    /** Advances a term towards the live state, initially or after a repair. */
    private int proceed(final long nowNs)
    {
        return switch (market.state())
        {
            case FOLLOWING, LIVE, PASSING -> 0;
            case OPENING_OWN -> openOwn(nowNs);
            case OPENING_STANDBY -> replicas.driveStandby(nowNs) +
                (replicas.isStandbyReady() && market.rules.mayBegin(nowNs) ? startEpoch() : 0);
            case ESTABLISHING -> replicas.driveStandby(nowNs) + establish();
            case REPAIRING -> replicas.driveStandby(nowNs) + (replicas.areLevel() ? liveAgain() : 0);
        };
    }

    private int liveAgain()
    {
        become(OwnerState.LIVE);
        market.rules.onLive();

        return 1;
    }

    private int openOwn(final long nowNs)
    {
        if (ReplicaSlot.State.STATED != quorum.own().state())
        {
            return replicas.openOwn(nowNs);
        }

        if (!market.changes.isAsExpected() || !replicas.matchOwn())
        {
            return 0;
        }

        if (Claim.GRANTED == market.term.claim() && !market.rules.mayBeginAlone())
        {
            return awaitGrant(nowNs);
        }

        return replicas.isPair() ? become(OwnerState.OPENING_STANDBY) : 1 + startEpoch();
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

        stepDown(market.ownerBesides(), ReplicaWords.NOT_GRANTED);

        return 1;
    }

    private int startEpoch()
    {
        return log.startEpoch(market.term, quorum.own().journalId, replicas.standbyJournalId()) ?
            become(OwnerState.ESTABLISHING) : 0;
    }

    private int establish()
    {
        if (quorum.committedPosition() < log.epochStartPosition() || !replicas.isStandbyReady() ||
            !log.establish(quorum.own().journalId, replicas.standbyJournalId()))
        {
            return 0;
        }

        final Term present = market.term.again(); // If the term restarts, this node claims it as the established owner.
        market.term = present;
        market.clients.admission.release();
        become(OwnerState.LIVE);
        final long nowNs = node.nanoTime();
        liveNs = nowNs;
        quorum.establish(present, nowNs);
        market.rules.onLive();
        if (1 == present.w() && MarketDefinition.NOBODY == present.releasedNodeId())
        {
            replicas.feed(present.partnerNodeId());
        }

        market.changes.onLive(nowNs);

        return 1;
    }

    /** Stops assigning txids until the hand-over has completed or has been cancelled. */
    void pass()
    {
        become(OwnerState.PASSING);
    }

    /** Stops assigning txids until the unreachable or lagging standby has caught up. */
    void repair()
    {
        if (replicas.isPair() && (OwnerState.LIVE == market.state() || OwnerState.PASSING == market.state()))
        {
            become(OwnerState.REPAIRING);
        }
    }

    /** Starts the first term after startup, if the configuration or the journal makes this node the owner. */
    void start()
    {
        final Term first = market.rules.onStart();
        if (null != first)
        {
            quorum.own().retryTimeNs = node.nanoTime();
            if (leap(first))
            {
                market.epochs.next();
            }

            enter(first);
        }
    }

    /** Applies a change of standby to a live market. Appends are paused during the change rather than rejected. */
    private int change(final Decision decision, final long nowNs)
    {
        if (null != decision)
        {
            market.clients.admission.hold(nowNs + Changes.HOLD_NS);
        }

        return obey(decision, nowNs);
    }

    /** Applies a decision, which may be null. Returns the work count. */
    int obey(final Decision decision, final long nowNs)
    {
        if (null == decision)
        {
            return 0;
        }

        final Term next = decision.term();
        if (null == next)
        {
            stepDown(decision.ownerNodeId(), decision.why());

            return 1;
        }

        if (!market.isOwner() && place.chain().isEmpty())
        {
            log.replace(new MarketHistory(log.marketId())); // Entries that were fetched for an earlier term were never stored.
        }

        log.chain().establish(decision.basis());
        if (1 == next.w())
        {
            market.join.reset(nowNs);
        }

        begin(next, nowNs, decision.why());

        return 1;
    }

    /** Starts a new term of this node, with an epoch above all that it has seen. */
    void begin(final Term next, final long openTimeNs, final String why)
    {
        market.trouble(why);
        if (!market.isOwner())
        {
            market.clients.answers.restart();
        }

        market.epochs.note(place.fenceEpoch());
        leap(next);
        market.epochs.next();
        quorum.own().close(openTimeNs);
        enter(next);
    }

    /** Restarts the current term, with the same parameters and a new epoch. */
    void beginAgain(final long openTimeNs, final String why)
    {
        begin(market.term, openTimeNs, why);
    }

    /**
     * Skips epoch numbers that other nodes may have seen, if the term contacts no replica that could report them. A forced
     * promotion skips far ahead, so that its history wins when the nodes reconnect.
     *
     * @return whether numbers were skipped because this node starts a term on an existing market without a second replica.
     */
    private boolean leap(final Term next)
    {
        if (Claim.FORCED == next.claim())
        {
            market.epochs.note(place.successor());
            market.epochs.leapFar();
        }

        return MarketDefinition.NOBODY == next.linkNodeId() && !log.chain().isEmpty() && market.epochs.leap();
    }

    private void enter(final Term next)
    {
        market.term = next;
        grantDeadlineNs = node.nanoTime() + GRANT_NS;
        market.tellOwner(node.id());
        market.notes().own(true);
        replicas.begin(next.linkNodeId());
        quorum.begin(next);
        become(OwnerState.OPENING_OWN);
    }

    /** Gives up ownership and stops accepting appends, because another node owns the market or this node may not. */
    void stepDown(final int newOwnerNodeId, final String why)
    {
        market.trouble(why);
        if (OwnerState.PASSING != market.state())
        {
            // A restarted owner is expected to find that its standby has taken over. In PASSING, the step down was requested.
            market.reportCondition(why, !market.rules.hasBeenLive());
        }

        final long nowNs = node.nanoTime();
        market.tellOwner(newOwnerNodeId);
        replicas.end();
        market.clients.admission.release();
        market.clients.answers.giveUpAll(nowNs);
        market.notes().own(false);
        become(OwnerState.FOLLOWING);
        log.end();
        market.rules.onSteppedDown();
        market.join.reset(nowNs);
        market.changes.onSteppedDown(why);
    }

    private int become(final OwnerState next)
    {
        market.become(next);
        node.events.onState(log.marketId(), next, market.trouble());
        if (OwnerState.LIVE == next)
        {
            market.trouble("");
            market.clients.incarnations.onLive();
        }

        market.unsettle();

        return 1;
    }

    /** Runs the failover check. Called several times per heartbeat interval. */
    void look(final long nowNs)
    {
        if (!market.isOwner() && !market.changes.isBusy())
        {
            obey(market.rules.onLook(), nowNs);
        }
    }

    /** Does the periodic checks that no message triggers. */
    void beat(final long nowNs)
    {
        if (!market.isOwner() && !market.changes.isBusy())
        {
            obey(market.rules.onBeat(nowNs), nowNs);
        }
        else if (isSucceeded() || (market.isOwner() && market.isFollowingAnother()))
        {
            market.unsettle();
        }
        else if (OwnerState.LIVE == market.state() && 1 == market.term.w() && !market.changes.isBusy())
        {
            change(market.rules.onAlone(nowNs), nowNs);
        }
    }

    /** Returns whether a diverged history with a higher established epoch has superseded this node's term. */
    private boolean isSucceeded()
    {
        return market.isOwner() && place.successor() > market.epochs.present();
    }
}
