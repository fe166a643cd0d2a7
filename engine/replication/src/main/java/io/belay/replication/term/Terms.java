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
 * The life of one market at this node, from term to term.
 * <p>
 * {@link #proceed} leads a term from its opening to the live market: it asks the own journal, then the standby, what they hold,
 * writes the start of its epoch, and lets frames be numbered once that is durable on W disks. A live market may be passed on
 * ({@link #pass}), or wait for its standby ({@link #repair}). From any state {@link #begin} leads into another term of this
 * node, and {@link #stepDown} to another owner.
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

    /** When the newest epoch was established. */
    long liveNs()
    {
        return liveNs;
    }

    /** Leads the market from state to state; {@link OwnerState} says which ones may follow upon each other. */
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

    /** The second disk may be lost, or come back: then another term begins. */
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

    /** How a term comes to be live, and to be so again. */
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

    /** The own journal refuses other owners meanwhile, so it must not be for long. */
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

        final Term present = market.term.again(); // A later attempt begins by the right of the owner that this one made.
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

    /** All is numbered that this owner will number, until it has passed the market on or taken it back. */
    void pass()
    {
        become(OwnerState.PASSING);
    }

    /** The standby is away or behind: nothing is numbered until it holds all again. */
    void repair()
    {
        if (replicas.isPair() && (OwnerState.LIVE == market.state() || OwnerState.PASSING == market.state()))
        {
            become(OwnerState.REPAIRING);
        }
    }

    /** The node starts: the configuration, or the journal, makes it the owner. */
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

    /** A live market gets another disk: appends wait for that, and are not refused. */
    private int change(final Decision decision, final long nowNs)
    {
        if (null != decision)
        {
            market.clients.admission.hold(nowNs + Changes.HOLD_NS);
        }

        return obey(decision, nowNs);
    }

    /** Does what was decided. */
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
            log.replace(new MarketHistory(log.marketId())); // What was taken back for an earlier term was not stored.
        }

        log.chain().establish(decision.basis());
        if (1 == next.w())
        {
            market.join.reset(nowNs);
        }

        begin(next, nowNs, decision.why());

        return 1;
    }

    /** Begins another term of this node, with an epoch of its own. */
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

    /** Begins the present term anew. */
    void beginAgain(final long openTimeNs, final String why)
    {
        begin(market.term, openTimeNs, why);
    }

    /**
     * Numbers leap over those that others may have seen, when nobody is asked who could tell.
     *
     * @return whether they did, because this node is alone with a market that has a history.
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

    /** Another node owns the market, or nobody does: this one takes no appends. */
    void stepDown(final int newOwnerNodeId, final String why)
    {
        market.trouble(why);
        if (OwnerState.PASSING != market.state())
        {
            // A restarted owner normally learns that its standby has taken over. One that is PASSING was asked to step down.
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

    /** Several times between heartbeats. */
    void look(final long nowNs)
    {
        if (!market.isOwner() && !market.changes.isBusy())
        {
            obey(market.rules.onLook(), nowNs);
        }
    }

    /** Every now and then: what no message tells. */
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

    /** Whether another history outdoes the one that this node goes on with. */
    private boolean isSucceeded()
    {
        return market.isOwner() && place.successor() > market.epochs.present();
    }
}
