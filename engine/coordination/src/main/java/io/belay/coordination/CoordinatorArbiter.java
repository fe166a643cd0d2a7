package io.belay.coordination;

import io.belay.journal.EpochChain;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.log.Arbiter;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.FileAnswerDecoder;
import io.belay.sbe.group.MarketRemovedDecoder;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.RightAnswerDecoder;
import io.belay.sbe.group.RightRequestEncoder;
import io.belay.sbe.group.Wish;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import io.belay.wire.MessageGuard;
import io.belay.wire.internal.MarketCounts;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The {@link Arbiter} that obtains degraded-mode permits from the coordinators. The owner agent's thread records whether it wants
 * a market's permit and reads the last known result, without blocking. This agent runs on its own thread, sends the requests and
 * retries them.
 */
public final class CoordinatorArbiter implements Arbiter, Agent
{
    private static final long RETRY_NS = 25_000_000;
    /** Spaces the retries of many markets, whose backlog in the coordinators' log would delay the very responses they await. */
    private static final long RETRY_NS_PER_PENDING_REQUEST = 250_000;
    /** The limit of the back-off while another node holds the permit. Every request takes space in the coordinators' log. */
    private static final long RETRY_NS_MAX = 5_000_000_000L;

    /** With many markets, a request on which no failover depends waits this long, because their appends have just resumed. */
    static final long POSTPONEMENT_NS = 1_500_000_000L;

    /** With many markets, a visit to all of them is too slow for every duty cycle. */
    private static final long VISIT_INTERVAL_NS = 10_000_000;

    private final int nodeId;
    private final ReplicatedLog log;
    private final RequestWindow permitWindow;
    /** Separate, so that a failover does not wait for the file reports of a node that has just started. */
    private final RequestWindow fileWindow;
    private final NanoClock clock;
    private final LongFunction<String> marketNames;
    private final Map<Long, PermitRequest> permitRequests = new ConcurrentHashMap<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final RightRequestEncoder request = new RightRequestEncoder();
    private final RightAnswerDecoder response = new RightAnswerDecoder();
    private final FileAnswerDecoder fileResponse = new FileAnswerDecoder();
    private final ReplicatedLog.CoordinatorResponseHandler onResponse = this::onResponse;
    private final FileReporter files;
    private final MarketRemovals removals = new MarketRemovals(this::discardRequests);
    private boolean isRequestPending;
    private int pendingCount;
    private long visitedNs;
    private boolean hasProgressed;
    private volatile boolean needsVisit;
    /** Where the round of requests continues after back pressure, so that retries cannot starve the last markets. */
    private int resumeIndex;

    /**
     * Creates the arbiter of a node.
     *
     * @param nodeId      the id of the local node.
     * @param log         the coordinators' log.
     * @param clock       a monotonic clock.
     * @param marketNames maps a market id to its name, which the coordinators store for status output, or to null if
     *                    the market is deleted.
     * @param snapshots   maps a market id to the snapshots that the node has of that market.
     */
    public CoordinatorArbiter(
        final int nodeId,
        final ReplicatedLog log,
        final NanoClock clock,
        final LongFunction<String> marketNames,
        final LongFunction<List<StoredSnapshot>> snapshots)
    {
        this.nodeId = nodeId;
        this.log = log;
        permitWindow = new RequestWindow(log, clock);
        fileWindow = new RequestWindow(log, clock);
        this.clock = clock;
        this.marketNames = marketNames;
        files = new FileReporter(nodeId, marketNames, snapshots);
    }

    /**
     * Returns the component that reports the node's files to the coordinators.
     */
    public FileReporter files()
    {
        return files;
    }

    @Override
    public boolean tryAcquirePermit(final long marketId, final long journalId, final EpochChain chain)
    {
        final boolean isHeld = permitRequest(marketId).requestPermit(journalId, chain);
        needsVisit = true;

        return isHeld;
    }

    @Override
    public void releasePermit(final long marketId, final long journalId, final EpochChain chain)
    {
        permitRequest(marketId).releasePermit(journalId, chain);
        needsVisit = true;
    }

    /**
     * Returns whether a request or report was outstanding in the last duty cycle. Call only on this agent's thread.
     */
    public boolean isRequestPending()
    {
        return isRequestPending;
    }

    /** Returns whether all permit requests, file reports and removals have completed. */
    public boolean isIdle()
    {
        return permitRequests.values().stream().allMatch(PermitRequest::isDone) && files.isIdle() && removals.isIdle();
    }

    /**
     * Makes the coordinators and this arbiter forget a deleted market. Call this once the agents have dropped the market, and
     * again at each start if it is recent, because the command may have been lost. Thread-safe, and does not block.
     *
     * @param journalId the node's journal. Only a replica's can remove a market that can fail over.
     */
    public void forgetMarket(final long marketId, final long journalId)
    {
        removals.add(marketId, journalId);
    }

    private void discardRequests(final long marketId)
    {
        permitRequests.remove(marketId);
        files.forgetMarket(marketId);
    }

    private PermitRequest permitRequest(final long marketId)
    {
        return permitRequests.computeIfAbsent(marketId, (id) -> new PermitRequest());
    }

    @Override
    public int doWork()
    {
        int work = log.poll(onResponse);
        final long nowNs = clock.nanoTime();
        if (removals.send(log, nowNs))
        {
            // A leader of 0.3.0 responds only to this read. Without any response, the log would take it for failed.
            send(MarketId.NONE, "", new PermitRequest());
            work++;
        }

        work += files.send(fileWindow, nowNs);
        if (!hasManyMarkets() || isVisitDue(nowNs))
        {
            visitedNs = nowNs;
            needsVisit = false;
            final boolean isResuming = resumeIndex > 0;
            work += sendPermitRequests(nowNs);
            hasProgressed = isResuming && 0 == resumeIndex; // The next round begins at once.
        }

        isRequestPending = !files.isIdle() || pendingCount > 0;

        return work;
    }

    private boolean hasManyMarkets()
    {
        return permitRequests.size() > MarketCounts.FEW_MAX;
    }

    private boolean isVisitDue(final long nowNs)
    {
        return hasProgressed || ((needsVisit || pendingCount > 0) && Math.abs(nowNs - visitedNs) >= VISIT_INTERVAL_NS);
    }

    private int sendPermitRequests(final long nowNs)
    {
        final long retryNsMin = pendingCount * RETRY_NS_PER_PENDING_REQUEST;
        int sentCount = 0;
        int count = 0;
        int index = 0;
        final Iterator<Map.Entry<Long, PermitRequest>> entries = permitRequests.entrySet().iterator();
        while (entries.hasNext())
        {
            final Map.Entry<Long, PermitRequest> each = entries.next();
            final PermitRequest permitRequest = each.getValue();
            index++;
            if (permitRequest.isDone())
            {
                continue;
            }

            if (hasManyMarkets() && permitRequest.postpone(nowNs))
            {
                needsVisit = true;
                continue;
            }

            count++;
            if (index > resumeIndex && permitRequest.isDue(nowNs, retryNsMin))
            {
                final String marketName = marketNames.apply(each.getKey());
                if (null == marketName)
                {
                    entries.remove();
                    continue;
                }

                if (!send(each.getKey(), marketName, permitRequest))
                {
                    pendingCount = Math.max(pendingCount, count);
                    return sentCount; // The log would not accept the remaining requests either.
                }

                permitRequest.onSent(nowNs);
                resumeIndex = index;
                sentCount++;
            }
        }

        pendingCount = count;
        resumeIndex = 0;

        return sentCount;
    }

    private boolean send(final long marketId, final String marketName, final PermitRequest permitRequest)
    {
        final byte[] name = marketName.getBytes(UTF_8);
        request.wrapAndApplyHeader(buffer, 0, headerEncoder).marketId(marketId).nodeId(nodeId);
        permitRequest.encode(request);
        request.putMarketName(name, 0, name.length);

        return permitWindow.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + request.encodedLength());
    }

    private void onResponse(final DirectBuffer message, final int offset, final int length)
    {
        if (Defect.NONE != MessageGuard.check(message, offset, length))
        {
            return;
        }

        if (FileAnswerDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
        {
            fileWindow.onResponse();
            files.onResponse(fileResponse.wrapAndApplyHeader(message, offset, headerDecoder));
        }
        else if (MarketRemovedDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
        {
            removals.onResponse(new MarketRemovedDecoder().wrapAndApplyHeader(message, offset, headerDecoder).correlationId());
        }
        else if (RightAnswerDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
        {
            permitWindow.onResponse();
            response.wrapAndApplyHeader(message, offset, headerDecoder);
            final PermitRequest permitRequest = permitRequests.get(response.marketId());
            if (null != permitRequest)
            {
                permitRequest.applyResponse(response);
                hasProgressed = true;
            }
        }
    }

    @Override
    public String roleName()
    {
        return "belay-group";
    }

    /**
     * The node's request for the permit of one market, and the last known state of that permit. The owner agent and this agent
     * both lock it briefly, which ensures that the owner never uses a permit that is being released.
     */
    private static final class PermitRequest
    {
        private Wish wish = Wish.GIVE_BACK;
        private ReportedReplicaSet replicaSet = ReportedReplicaSet.EMPTY;
        private long newestEpoch;
        private long journalId;
        private long version;
        private long holderEpoch;
        private long holderJournalId;
        private boolean isAppliedByMajority;
        /** Whether the coordinators have recorded the replica set that this journal reports, or a later one. */
        private boolean isReplicaSetRecorded;
        /**
         * Whether the coordinators have applied the current request. A matching permit state is not enough: an earlier
         * incarnation of the node may have caused it, and a different request of that incarnation may still be in flight.
         */
        private boolean isAccepted;
        /** Incremented whenever the request changes, so that late responses to earlier requests can be recognised. */
        private long correlationId;
        /** Permits up to this version have been released, or may have been, and must not be used. */
        private long releasedVersion;
        private long sentNs;
        private long retryNs = RETRY_NS;
        private boolean hasSent;
        private boolean isPostponed;
        private long postponedNs;

        synchronized boolean requestPermit(final long journal, final EpochChain chain)
        {
            updateRequest(Wish.TAKE, journal, chain);
            newestEpoch = chain.epoch(chain.size() - 1);

            return isGranted() && isAppliedByMajority;
        }

        synchronized void releasePermit(final long journal, final EpochChain chain)
        {
            updateRequest(Wish.GIVE_BACK, journal, chain);
        }

        private void updateRequest(final Wish next, final long journal, final EpochChain chain)
        {
            if (next != wish || journal != journalId || !replicaSet.isNewestOf(chain))
            {
                wish = next;
                correlationId++;
                journalId = journal;
                replicaSet = ReportedReplicaSet.reported(journal, chain);
                isReplicaSetRecorded = false;
                isAccepted = false;
                isPostponed = false;
                retryNs = RETRY_NS;
            }
        }

        private boolean isGranted()
        {
            return isAccepted && journalId == holderJournalId && version > releasedVersion &&
                Long.compareUnsigned(holderEpoch, newestEpoch) >= 0;
        }

        synchronized boolean isDone()
        {
            return isApplied() && isAppliedByMajority;
        }

        private boolean isApplied()
        {
            return Wish.TAKE == wish ? isGranted() : isAccepted && isReplicaSetRecorded && journalId != holderJournalId;
        }

        /**
         * Returns whether a release can wait. That is so if it only needs confirming, or if a newer epoch on two replicas has
         * ended this owner's permit anyway. A standby's report is never postponed, because the owner needs it.
         */
        synchronized boolean postpone(final long nowNs)
        {
            final boolean hasPermitEnded = journalId == holderJournalId && journalId == replicaSet.owner().journalId() &&
                0 != replicaSet.standby().journalId() && Long.compareUnsigned(replicaSet.epoch(), holderEpoch) > 0;
            if (Wish.TAKE == wish || !(hasPermitEnded || isApplied()))
            {
                return false;
            }

            postponedNs = isPostponed ? postponedNs : nowNs;
            isPostponed = true;

            return nowNs - postponedNs < POSTPONEMENT_NS;
        }

        synchronized boolean isDue(final long nowNs, final long retryNsMin)
        {
            return !isDone() && (!hasSent || nowNs - sentNs >= Math.max(retryNs, retryNsMin));
        }

        synchronized void onSent(final long nowNs)
        {
            hasSent = true;
            sentNs = nowNs;
        }

        /**
         * Encodes the request. Once it has been applied, it is sent with version 0, which reads the permit without changing it.
         */
        synchronized void encode(final RightRequestEncoder request)
        {
            request.version(isApplied() ? 0 : version).correlationId(correlationId)
                .establishedEpoch(replicaSet.epoch()).newestEpoch(newestEpoch).journalId(journalId)
                .ownerJournalId(replicaSet.owner().journalId()).standbyJournalId(replicaSet.standby().journalId())
                .ownerNodeId(replicaSet.owner().nodeId()).standbyNodeId(replicaSet.standby().nodeId()).wish(wish);
            if (Wish.GIVE_BACK == wish && journalId == holderJournalId)
            {
                releasedVersion = Math.max(releasedVersion, version);
            }
        }

        synchronized void applyResponse(final RightAnswerDecoder response)
        {
            final boolean isForCurrentRequest = correlationId == response.correlationId();
            final long newVersion = response.version();
            final long journal = response.journalId();
            isAccepted |= isForCurrentRequest && BooleanType.T == response.taken();
            if (newVersion >= version || !isAppliedByMajority) // A version that a majority has not applied can be lost.
            {
                hasSent &= newVersion == version; // After a change, send the next request without delay.
                final boolean isRefused = hasSent && Wish.TAKE == wish && 0 != journal && journalId != journal;
                retryNs = isRefused ? Math.min(2 * retryNs, RETRY_NS_MAX) : RETRY_NS;
                isAppliedByMajority = BooleanType.T == response.kept() || (newVersion == version && isAppliedByMajority);
                isReplicaSetRecorded = isForCurrentRequest && BooleanType.T == response.known();
                version = newVersion;
                holderEpoch = response.newestEpoch();
                holderJournalId = journal;
            }
        }
    }
}
