package io.belay.coordination.server;

import io.belay.coordination.RaftPosition;
import io.belay.sbe.group.MemberAppliedEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.transport.RetryTimer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Reports the local coordinator's applied position to the cluster while a change or a read barrier awaits that report. The report
 * is proposed through an ordinary client session, because messages that a clustered service appends itself can be lost.
 */
final class AppliedPositionReporter implements Agent
{
    /** Each report is a log entry itself, so one for every change would multiply a burst of changes. */
    private static final long INTERVAL_NS_MIN = 10_000_000;

    private final int memberId;
    private final CoordinatorService service;
    private final CoordinatorLog log;
    private final NanoClock clock;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MemberAppliedEncoder applied = new MemberAppliedEncoder();
    private final RetryTimer retry = new RetryTimer();
    private final RetryTimer pace = new RetryTimer(INTERVAL_NS_MIN);
    private RaftPosition lastReported;
    private long lastReportPosition;

    AppliedPositionReporter(final int memberId, final CoordinatorService service, final CoordinatorLog log, final NanoClock clock)
    {
        this.memberId = memberId;
        this.service = service;
        this.log = log;
        this.clock = clock;
    }

    @Override
    public int doWork()
    {
        log.keepConnected();
        final long reportPosition = service.lastReportPosition();
        if (reportPosition != lastReportPosition)
        {
            lastReportPosition = reportPosition;
            log.onCommandApplied();
        }

        final int work = log.poll((response, offset, length) -> {});
        final RaftPosition raftPosition = service.positionToReport();
        final long nowNs = clock.nanoTime();
        if (null != raftPosition && (raftPosition.equals(lastReported) ? retry : pace).isDue(nowNs) && report(raftPosition))
        {
            lastReported = raftPosition;
            retry.onSent(nowNs);
            pace.onSent(nowNs);

            return work + 1;
        }

        return work;
    }

    private boolean report(final RaftPosition raftPosition)
    {
        applied.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .term(raftPosition.term())
            .position(raftPosition.position())
            .memberId(memberId);

        return log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + MemberAppliedEncoder.BLOCK_LENGTH);
    }

    @Override
    public String roleName()
    {
        return "belay-group-report";
    }
}
