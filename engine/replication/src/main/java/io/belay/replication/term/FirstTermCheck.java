package io.belay.replication.term;

import java.util.stream.IntStream;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.ReplicaErrorMessages;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;
import org.agrona.collections.IntHashSet;

/**
 * Checks with the other nodes before a term starts on possibly outdated knowledge.
 * <p>
 * An owner that starts with an empty journal either has a new market or has lost its disk. In the latter case it does not know
 * the last replica set, because its configured standby may have been replaced. The same applies to an owner whose standby has
 * lost its disk. The owner therefore asks all other nodes for their newest established epoch. It normally waits only briefly,
 * because a node may be configured before it exists. If the local disk is known to be lost, it waits until every node has
 * responded.
 */
final class FirstTermCheck
{
    /** The id of all requests of this check. They need no correlation, because any response is equally valid. */
    static final long REQUEST_ID = 0;
    /** The id of the response from a node whose copy no epoch names. Earlier releases ignore it. */
    static final long FOLLOWER_RESPONSE_ID = 5;

    private static final long RESPONSE_TIMEOUT_NS = 500_000_000L;
    private static final long RETRY_NS = 50_000_000L;

    private final MarketOwnership market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final MissingOwnerDetector missingOwnerDetector;
    /** The newest established epoch that another node has reported. */
    private long newestReportedEpoch = Epoch.NONE;
    private final IntHashSet respondedNodeIds = new IntHashSet();
    private final IntHashSet followerNodeIds = new IntHashSet();
    /** The followers whose entries have been logged as missing here. */
    private final IntHashSet reportedNodeIds = new IntHashSet();
    /** The newest of this node's epochs that a follower has reported. */
    private long newestFollowerEpoch = Epoch.NONE;
    private boolean isComplete;
    private boolean isOwnershipUnknown;
    /** A market that is added to a running node waits only until all nodes have responded. */
    private final boolean endsEarly;
    private long lastPollNs;
    private long nextRequestNs;
    private long deadlineNs;

    FirstTermCheck(
        final MarketOwnership market, final OwnerNode node, final PeerNodes nodes,
        final MissingOwnerDetector missingOwnerDetector)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        this.missingOwnerDetector = missingOwnerDetector;
        lastPollNs = node.nanoTime() - RESPONSE_TIMEOUT_NS;
        endsEarly = node.isRunning;
        isComplete = !market.log().chain().isEmpty();
    }

    /** Ends the check, because this process has established a term. */
    void complete()
    {
        isComplete = true;
        isOwnershipUnknown = false;
        market.sharedStateWriter().blockRestore(false);
        followerNodeIds.clear();
        reportedNodeIds.clear();
        newestFollowerEpoch = Epoch.NONE;
    }

    /** Restarts the check, because the intended standby has lost its disk and may have owned the market with another standby. */
    void restart()
    {
        isComplete = false;
    }

    /** Returns whether the check is unnecessary. That includes a promoted node, which has replicated from the previous owner. */
    private boolean isCheckUnnecessary()
    {
        return !market.log().chain().isEmpty() && (isComplete || Claim.OWNS != market.term.claim());
    }

    /**
     * Returns whether an empty journal may be restored from a standby that reports this chain. A standby that has since been
     * released may have entries that were never committed, and restoring them would diverge from the other nodes' logs. The same
     * goes for its snapshot, after which the journal would no longer look empty.
     */
    boolean mayRestoreFrom(final EpochChain reportedChain, final long nowNs)
    {
        final int newest = reportedChain.newestEstablished();
        newestReportedEpoch = newest < 0 ? newestReportedEpoch : Math.max(newestReportedEpoch, reportedChain.epoch(newest));

        return isWaitForAllNodesOver(nowNs);
    }

    /** Makes an empty journal wait until every other node has responded, and blocks its restore meanwhile. */
    private boolean isWaitForAllNodesOver(final long nowNs)
    {
        final boolean mayRestore = !market.log().chain().isEmpty() || hasWaited(nowNs);
        final String unresponsiveNode = mayRestore && market.log().chain().isEmpty() ? unresponsiveNode() : null;
        if (null != unresponsiveNode)
        {
            // Set at each call, because a restart of the standby replaces the problem.
            market.problem(ReplicaErrorMessages.mayHaveNewerEntries(
                market.name(), unresponsiveNode, nodes.name(market.term.linkNodeId())));
            if (!isOwnershipUnknown)
            {
                market.report(market.problem(), null);
            }
        }

        isOwnershipUnknown = null != unresponsiveNode;
        final boolean isAllowed = mayRestore && !isOwnershipUnknown;
        market.sharedStateWriter().blockRestore(!isAllowed);

        return isAllowed;
    }

    /** Returns whether ownership is undetermined because a node that may know a newer epoch is unresponsive. */
    boolean isOwnershipUnknown()
    {
        return isOwnershipUnknown || (market.isBetweenTerms() && awaitsReplica());
    }

    /**
     * Returns the name of a node that has not responded, or null. That node may be the only one with the market's newest entries,
     * and appending without them would make the logs diverge.
     */
    private String unresponsiveNode()
    {
        final int standbyNodeId = market.term.linkNodeId();

        return IntStream.of(nodes.otherNodeIds())
            .filter((nodeId) -> nodeId != standbyNodeId && !respondedNodeIds.contains(nodeId))
            .mapToObj(nodes::name).findFirst().orElse(null);
    }

    /**
     * Returns whether a term may start. The caller polls this method. An empty journal is known to have lost the market once any
     * node has reported an epoch, so it then waits for all nodes even if the standby is empty too.
     */
    boolean mayBegin(final long nowNs)
    {
        final boolean isMarketLost = market.log().chain().isEmpty() && Epoch.NONE != newestReportedEpoch;

        return isMarketLost ? isWaitForAllNodesOver(nowNs) : hasWaited(nowNs);
    }

    /** Returns whether no node has reported a newer epoch within the waiting time. Sends and repeats the requests. */
    private boolean hasWaited(final long nowNs)
    {
        final int standbyNodeId = market.term.linkNodeId();
        if (isCheckUnnecessary() || !nodes.hasPeerOtherThan(standbyNodeId))
        {
            return true;
        }

        if (nowNs - lastPollNs >= RESPONSE_TIMEOUT_NS)
        {
            respondedNodeIds.clear();
            nextRequestNs = nowNs;
            deadlineNs = nowNs + 2 * node.config().replicaTimeoutNs();
        }

        lastPollNs = nowNs;
        if (nowNs - nextRequestNs >= 0)
        {
            nextRequestNs = nowNs + RETRY_NS;
            final int skippedNodeId = market.definition.hasFollowers() ? MarketDefinition.NOBODY : standbyNodeId;
            if (nodes.requestStatusFromPeers(REQUEST_ID, market.log().marketId(), skippedNodeId) &&
                deadlineNs - nowNs > RESPONSE_TIMEOUT_NS)
            {
                deadlineNs = nowNs + RESPONSE_TIMEOUT_NS; // All requests were sent, so a shorter wait is enough.
            }
        }

        deadlineNs = endsEarly && haveAllResponded() ? nowNs : deadlineNs;

        return nowNs - deadlineNs >= 0 && !awaitsReplica();
    }

    private boolean haveAllResponded()
    {
        for (final int nodeId : nodes.otherNodeIds())
        {
            if (!respondedNodeIds.contains(nodeId) && (market.definition.hasFollowers() || nodeId != market.term.linkNodeId()))
            {
                return false;
            }
        }

        return true;
    }

    /**
     * A follower proves that the market exists, and how far it has come, but may lack acknowledged entries. The log is therefore
     * neither started again nor restored from the follower, or from a replica that is behind it.
     */
    private boolean awaitsReplica()
    {
        final long lastEpoch = market.log().history().lastEpoch();

        return newestFollowerEpoch > lastEpoch &&
            (newestFollowerEpoch > newestReportedEpoch || followerNodeIds.contains(market.term.linkNodeId()));
    }

    /** Asks while the standby is down, so that the operator learns what the followers have. The check itself starts later. */
    void askWithoutStandby()
    {
        if (market.definition.hasFollowers())
        {
            askIfEmpty();
        }
    }

    /** Asks the nodes other than the standby for their newest epoch, if the local journal is empty. */
    void askIfEmpty()
    {
        if (market.log().chain().isEmpty())
        {
            nodes.requestStatusFromPeers(REQUEST_ID, market.log().marketId(), market.term.linkNodeId());
        }
    }

    /** Handles the status of a node whose copy no epoch names. */
    OwnershipDecision onFollowerStatus(final PeerReplicaStatus status, final long nowNs)
    {
        if (Epoch.nodeId(status.epoch()) != node.id())
        {
            return onPeerStatus(status, nowNs);
        }

        respondedNodeIds.add(status.nodeId());
        if (market.isOwner() && market.isBetweenTerms() && !isCheckUnnecessary())
        {
            followerNodeIds.add(status.nodeId());
            newestFollowerEpoch = Math.max(newestFollowerEpoch, status.epoch());
            if (awaitsReplica())
            {
                market.problem("follower " + nodes.name(status.nodeId()) + " has " + status + ", which this node has lost. " +
                    "Start the market's last standby or, if its disk is lost too, promote the follower with --accept-loss");
                if (reportedNodeIds.add(status.nodeId()))
                {
                    market.report(market.problem(), null);
                }
            }
        }

        return null;
    }

    /** Handles another node's replica status. If it names a newer established epoch, the market continues from that epoch. */
    OwnershipDecision onPeerStatus(final PeerReplicaStatus peerReplicaStatus, final long nowNs)
    {
        respondedNodeIds.add(peerReplicaStatus.nodeId());
        final long epoch = peerReplicaStatus.epoch();
        followerNodeIds.remove(peerReplicaStatus.nodeId());
        if (!market.isOwner() || !market.isBetweenTerms() || isCheckUnnecessary() ||
            (epoch <= Math.max(newestReportedEpoch, market.log().history().lastEpoch()) &&
            !(awaitsReplica() && epoch >= Math.max(newestFollowerEpoch, newestReportedEpoch))))
        {
            return null;
        }

        newestReportedEpoch = epoch;
        missingOwnerDetector.onEpochReported(epoch);
        lastPollNs = nowNs - RESPONSE_TIMEOUT_NS; // Restart the check, this time including the previously intended standby.

        return Epoch.nodeId(epoch) == node.id() ?
            OwnershipDecision.begin(market.replicatedTerm(Claim.OWNS, peerReplicaStatus.nodeId()),
            ReplicaErrorMessages.unknownEpoch(epoch)) :
            OwnershipDecision.follow(Epoch.nodeId(epoch), ReplicaErrorMessages.unknownEpoch(epoch));
    }
}
