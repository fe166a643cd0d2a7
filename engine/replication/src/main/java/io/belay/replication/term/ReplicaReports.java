package io.belay.replication.term;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.replication.client.AppendAnswers;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.feed.ReplicaWords;
import io.belay.replication.feed.Statement;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Epoch;

/**
 * Handles the status messages that a market's replicas send to the owner when a session opens, fails or is rejected.
 */
public final class ReplicaReports
{
    private final OwnerMarket market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final MarketReplicas replicas;
    private final Quorum quorum;
    private String onlyThere = "";

    ReplicaReports(final OwnerMarket market, final OwnerNode node, final PeerNodes nodes)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        replicas = market.replicas;
        quorum = market.quorum;
    }

    /** Describes the standby's entries that have diverged from the local log, or returns an empty string if there are none. */
    String onlyThere()
    {
        return onlyThere;
    }

    /** Handles a replica's status, which describes its log or gives the reason why it does not follow this owner. */
    public void onStatement(final Statement said, final long nowNs)
    {
        final ReplicaSlot slot = market.isOwner() ? quorum.ofNode(said.replicaNodeId) : null;
        if (null == slot || said.session != slot.session)
        {
            return; // The session has ended, and its successor requests a new status.
        }

        if (slot != quorum.own())
        {
            quorum.standby().link().heardInSession(nowNs);
        }

        if (StateReason.GAP == said.reason || StateReason.NO_SESSION == said.reason)
        {
            // During a hand-over this is expected: the next owner's journal follows its own node.
            if (OwnerState.PASSING != market.state() && (ReplicaSlot.State.STATED == slot.state() || slot.isMatched()))
            {
                market.trouble(nodes.inWords(said.replicaNodeId) + " reports " + said.reason + " at position " + said.position);
                lose(slot, nowNs);
            }
        }
        else if (StateReason.FOREIGN == said.reason)
        {
            slot.isForeign = true;
            reject(slot, ReplicaWords.FOREIGN, null);
        }
        else if (ResponseCode.OK != said.code)
        {
            market.epochs.note(said.fenceEpoch);
            compare(slot, said);
            refused(slot, said, nowNs);
        }
        else if (ReplicaSlot.State.OPENING == slot.state())
        {
            market.epochs.note(said.fenceEpoch);
            answered(slot, said, nowNs);
        }
    }

    private void compare(final ReplicaSlot slot, final Statement said)
    {
        if (slot != quorum.own() && StateReason.DIVERGED == said.reason)
        {
            final long firstTxid =
                CommonPoint.txidBehind(market.log().chain(), market.log().lastTxid(), said.chain, said.txid);
            onlyThere = said.txid < firstTxid ? "entries up to position " + said.position :
                "txids " + firstTxid + " to " + said.txid + ", up to position " + said.position;
        }
    }

    private void answered(final ReplicaSlot slot, final Statement said, final long nowNs)
    {
        node.clock().observe(said.lastHlc);
        if (slot == quorum.own())
        {
            final MarketHistory stated = market.notes().take(slot.session);
            if (null != stated)
            {
                replaceHistory(stated, nowNs);
                slot.stated(said.journalId, market.log().lastPosition());
                market.isOwnRefusing = false;
            }
        }
        else if (said.journalId == quorum.own().journalId)
        {
            reject(slot, ReplicaWords.IS_COPY, null);
        }
        else if (!askOthers(said.position, nowNs))
        {
            onlyThere = "";
            quorum.standby().stated(said);
            if (replicas.isPair() && !market.isBetweenTerms() && said.journalId != newestStandbyJournalId())
            {
                market.terms.beginAgain(nowNs, "the standby returned with a different journal");
            }
        }
    }

    /**
     * Replaces the owner's history with the one that the local journal reports. If that is a prefix, the missing tail was never
     * committed. Otherwise another owner has written to the market unnoticed, and the outcome of every pending append is unknown.
     */
    void replaceHistory(final MarketHistory stated, final long nowNs)
    {
        final MarketLog log = market.log();
        final AppendAnswers answers = market.clients.answers;
        final long last = stated.lastPosition();
        final boolean isPrefix = CommonPoint.position(stated.chain(), last, log.chain(), log.lastPosition()) == last;
        if (isPrefix)
        {
            answers.cutTo(last, nowNs);
        }
        else
        {
            answers.giveUpAll(nowNs);
        }

        log.replace(stated);
        if (!isPrefix)
        {
            answers.restart();
        }
    }

    /**
     * Handles a standby that reports an empty log although the market has a history. The standby has lost its disk, so the other
     * nodes are asked for newer epochs before the term starts.
     *
     * @return whether the term was restarted, with an epoch above any that the lost disk may have seen.
     */
    private boolean askOthers(final long position, final long nowNs)
    {
        if (position > 0 || !market.isBetweenTerms() || market.log().chain().isEmpty())
        {
            return false;
        }

        market.rules.onEmptyStandby();
        final boolean isFirst = market.epochs.leap();
        if (isFirst)
        {
            market.terms.beginAgain(nowNs, "the standby's journal is empty, and has no record of earlier epochs");
        }

        return isFirst;
    }

    private void refused(final ReplicaSlot slot, final Statement said, final long nowNs)
    {
        final StateReason reason = said.reason;
        if (slot == quorum.own() && (StateReason.OWNED == reason || StateReason.NOT_ELIGIBLE == reason))
        {
            market.terms.stepDown(market.ownerBesides(), ReplicaWords.notOwner(reason));

            return;
        }

        final long successor = slot == quorum.own() || StateReason.DIVERGED == reason ? Epoch.NONE :
            CommonPoint.successor(market.log().chain(), said.chain);
        if (Epoch.NONE != successor && Epoch.nodeId(successor) != quorum.own().nodeId)
        {
            market.rules.onHeard(successor);
            market.terms.stepDown(Epoch.nodeId(successor), ReplicaWords.succeeded(
                nodes.inWords(slot.nodeId), nodes.inWords(Epoch.nodeId(successor)), successor, market.log().chain().isEmpty()));
        }
        else if (StateReason.FENCED == reason && said.fenceEpoch >= slot.epoch &&
            (slot == quorum.own() || replicas.isPair()))
        {
            fenced(slot, said.fenceEpoch, nowNs);
        }
        else
        {
            reject(
                slot,
                StateReason.DIVERGED == reason ?
                    ReplicaWords.diverged(onlyThere, market.name(), nodes.name(node.id()), nodes.name(slot.nodeId)) :
                    ReplicaWords.notFollowing(said, replicas.entryLengthMax()),
                null);
        }
    }

    /**
     * Handles a fence that an unsuccessful attempt has left, by another node or by this one. Restarts the term with a higher
     * epoch.
     */
    private void fenced(final ReplicaSlot slot, final long fenceEpoch, final long nowNs)
    {
        final boolean isOwn = slot == quorum.own() || market.epochs.isOwn(fenceEpoch);
        if (!isOwn)
        {
            reject(slot, ReplicaWords.FENCED, null);
        }

        market.terms.beginAgain(nowNs + (isOwn ? 0 : node.config().retryIntervalNs()),
            nodes.inWords(slot.nodeId) + " has already accepted epoch " + Epoch.toString(fenceEpoch));
    }

    /** Ends the session with a replica that cannot follow this owner, reports the reason once, and schedules a retry. */
    void reject(final ReplicaSlot slot, final String why, final RuntimeException cause)
    {
        final String who = slot == quorum.own() ? "local journal" : "standby " + quorum.standby().link().standbyName;
        final String text = who + ": " + why;
        if (!text.equals(market.trouble()))
        {
            market.trouble(text);
            market.report(text, cause);
        }

        market.isOwnRefusing |= slot == quorum.own();
        lose(slot, slot.retryTimeNs(node.nanoTime(), node.config().retryIntervalNs()));
    }

    private void lose(final ReplicaSlot slot, final long retryTimeNs)
    {
        if (slot == quorum.own())
        {
            market.terms.beginAgain(retryTimeNs, market.trouble());

            return;
        }

        quorum.standby().lose(retryTimeNs);
        market.terms.repair();
    }

    /** Handles a standby whose node is unresponsive or has restarted. */
    void onStandbyLost(final long nowNs, final String why)
    {
        quorum.standby().slot().isForeign = false;
        if (replicas.isPair())
        {
            market.trouble(why);
        }

        lose(quorum.standby().slot(), nowNs);
    }

    private long newestStandbyJournalId()
    {
        final EpochChain chain = market.log().chain();

        return chain.isEmpty() ? 0 : chain.standbyJournalId(chain.size() - 1);
    }
}
