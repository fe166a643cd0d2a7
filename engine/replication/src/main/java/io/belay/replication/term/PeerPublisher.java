package io.belay.replication.term;

import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.sbe.lease.ClockReportEncoder;
import io.belay.sbe.lease.ForcedEpochNoticeEncoder;
import io.belay.sbe.runner.RunnerReadinessEncoder;
import io.belay.sbe.wal.HandoverAnswerEncoder;
import io.belay.sbe.wal.HandoverCode;
import io.belay.sbe.wal.HandoverRequestEncoder;
import io.belay.sbe.wal.HoldingEncoder;
import io.belay.sbe.wal.HoldingRequestEncoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.OwnerHelloEncoder;
import io.belay.sbe.wal.PassEncoder;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.util.List;

/**
 * Encodes the messages from this node's owner agent to that of one other node. Each method returns false under back pressure.
 */
public final class PeerPublisher
{
    private final int selfNodeId;
    private final int nodeId;
    private final OutboundStream stream;
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(128);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final HandoverRequestEncoder request = new HandoverRequestEncoder();
    private final PassEncoder pass = new PassEncoder();
    private final OwnerHelloEncoder hello = new OwnerHelloEncoder();
    private final HandoverAnswerEncoder response = new HandoverAnswerEncoder();
    private final HoldingRequestEncoder statusRequest = new HoldingRequestEncoder();
    private final HoldingEncoder status = new HoldingEncoder();
    private final io.belay.sbe.lease.MessageHeaderEncoder leaseHeader = new io.belay.sbe.lease.MessageHeaderEncoder();
    private final ClockReportEncoder clockReport = new ClockReportEncoder();
    private final ForcedEpochNoticeEncoder forcedEpochNotice = new ForcedEpochNoticeEncoder();
    private final io.belay.sbe.runner.MessageHeaderEncoder runnerHeader = new io.belay.sbe.runner.MessageHeaderEncoder();
    private final RunnerReadinessEncoder readiness = new RunnerReadinessEncoder();

    PeerPublisher(final int selfNodeId, final int nodeId, final OutboundStream stream)
    {
        this.selfNodeId = selfNodeId;
        this.nodeId = nodeId;
        this.stream = stream;
    }

    int nodeId()
    {
        return nodeId;
    }

    boolean send(final DirectBuffer message, final int length)
    {
        return stream.offer(message, 0, length);
    }

    boolean handoverRequest(final long handoverId, final long marketId)
    {
        request.wrapAndApplyHeader(staging, 0, header)
            .handover(handoverId)
            .marketId(marketId)
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId);

        return stream.offer(staging, 0, request.limit());
    }

    boolean pass(
        final long handoverId,
        final long marketId,
        final long epoch,
        final long lastPosition,
        final long lastTxid,
        final long ceilingMs)
    {
        pass.wrapAndApplyHeader(staging, 0, header)
            .handover(handoverId)
            .marketId(marketId)
            .epoch(epoch)
            .lastPosition(lastPosition)
            .lastTxid(lastTxid)
            .ceiling(ceilingMs)
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId);

        return stream.offer(staging, 0, pass.limit());
    }

    boolean hello(final long marketId, final long epoch, final long originJournalId)
    {
        hello.wrapAndApplyHeader(staging, 0, header)
            .marketId(marketId)
            .epoch(epoch)
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId)
            .originJournalId(originJournalId);

        return stream.offer(staging, 0, hello.limit());
    }

    boolean statusRequest(final long requestId, final long marketId)
    {
        statusRequest.wrapAndApplyHeader(staging, 0, header)
            .inquiry(requestId)
            .marketId(marketId)
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId);

        return stream.offer(staging, 0, statusRequest.limit());
    }

    boolean status(
        final long requestId, final long marketId, final long epoch, final long lastPosition, final long lastTxid)
    {
        status.wrapAndApplyHeader(staging, 0, header)
            .inquiry(requestId)
            .marketId(marketId)
            .epoch(epoch)
            .lastPosition(lastPosition)
            .lastTxid(lastTxid)
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId);

        return stream.offer(staging, 0, status.limit());
    }

    boolean clockReport(final long marketId, final long timeMs)
    {
        clockReport.wrapAndApplyHeader(staging, 0, leaseHeader)
            .marketId(marketId)
            .timeMs(timeMs)
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId);

        return stream.offer(staging, 0, clockReport.limit());
    }

    /** Announces one history. The fences differ only in their forced epochs, and there must be at least one. */
    boolean forcedEpochNotice(final long marketId, final List<HistoryFence> fences)
    {
        final ForcedEpochNoticeEncoder.ForcedEpochsEncoder forced = forcedEpochNotice.wrapAndApplyHeader(staging, 0, leaseHeader)
            .marketId(marketId)
            .epoch(fences.get(0).epoch())
            .originJournalId(fences.get(0).originJournalId())
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId)
            .forcedEpochsCount(fences.size());
        for (final HistoryFence fence : fences)
        {
            forced.next().epoch(fence.forcedEpoch()).previousEpoch(fence.previousEpoch()).firstTxid(fence.firstTxid());
        }

        return stream.offer(staging, 0, forcedEpochNotice.limit());
    }

    boolean readiness(final long marketId, final long outputMarketId, final int code)
    {
        readiness.wrapAndApplyHeader(staging, 0, runnerHeader)
            .marketId(marketId)
            .outputMarketId(outputMarketId)
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId)
            .readiness(code);

        return stream.offer(staging, 0, readiness.limit());
    }

    boolean handoverResponse(final long handoverId, final long marketId, final long epoch, final HandoverCode code)
    {
        response.wrapAndApplyHeader(staging, 0, header)
            .code(code)
            .handover(handoverId)
            .marketId(marketId)
            .epoch(epoch)
            .fromNodeId(selfNodeId)
            .toNodeId(nodeId);

        return stream.offer(staging, 0, response.limit());
    }
}
