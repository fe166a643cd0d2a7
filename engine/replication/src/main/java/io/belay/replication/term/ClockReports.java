package io.belay.replication.term;

import io.belay.clock.Hlc;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.internal.clock.ClockGuard;
import io.belay.replication.internal.clock.NodeClocks;
import io.belay.replication.internal.clock.StoreClock;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.lease.ClockReportDecoder;
import io.belay.sbe.lease.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Exchanges the {@link NodeClocks} with the other nodes, and reports a wall clock that is wrong. */
final class ClockReports implements ClockGuard.Listener
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** In a ClockReport, stands for the sender's wall clock. */
    private static final long WALL_CLOCK = 0;
    /** The highest time that the frames of a store may have. */
    private static final long TIME_MS_MAX = Hlc.MILLIS_MAX / 4;
    private static final String WRONG = "the wall clock of this machine is far ahead, and no other node confirms it. The node " +
        "ignores it for its timestamps: compare 'date -u' on all machines, and correct the clock that is wrong";

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final List<OwnerMarket> markets;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ClockReportDecoder report = new ClockReportDecoder();
    /** Null until the agent runs. */
    private boolean isListening;
    private long reportedNs;
    private boolean isWrongReported;

    ClockReports(final OwnerNode node, final PeerNodes nodes, final OwnerLinks links, final List<OwnerMarket> markets)
    {
        this.node = node;
        this.nodes = nodes;
        this.links = links;
        this.markets = markets;
        reportedNs = node.nanoTime();
    }

    void doPeriodicWork(final long nowNs)
    {
        if (null == node.clocks)
        {
            return;
        }

        if (!isListening)
        {
            isListening = true;
            node.clocks.guard.listener(this);
        }

        checkWallClock();
        for (int i = node.clocks.stores.isEmpty() ? -1 : markets.size() - 1; i >= 0; i--)
        {
            markets.get(i).log().updateClock(markets.get(i).isOwner());
        }

        final boolean areAllDue = nowNs - reportedNs >= INTERVAL_NS;
        reportedNs = areAllDue ? nowNs : reportedNs;
        for (final int peerId : nodes.otherNodeIds())
        {
            final OwnerLink link = links.to(peerId);
            if (null != link && link.exchangesClocks())
            {
                link.isClockReportDue = (areAllDue || link.isClockReportDue) && !send(nodes.publisher(peerId));
            }
            else if (null != link && link.isAlive())
            {
                node.clocks.guard.onPeerWithoutReports();
            }
        }
    }

    private void checkWallClock()
    {
        node.clocks.guard.check();
        final boolean wasWrong = isWrongReported;
        isWrongReported = node.clocks.guard.isWallClockWrong();
        if (isWrongReported && !wasWrong)
        {
            node.report(WRONG, null);
        }
        else if (wasWrong && !isWrongReported)
        {
            node.reportCleared(WRONG, "timestamps follow the wall clock again");
        }
    }

    private boolean send(final PeerPublisher peer)
    {
        boolean isSent = peer.clockReport(WALL_CLOCK, node.clocks.guard.wallMs());
        for (int i = node.clocks.stores.size() - 1; i >= 0 && isSent; i--)
        {
            final StoreClock store = node.clocks.stores.get(i);
            isSent = 0 == store.localMs() || peer.clockReport(store.marketId, store.localMs());
        }

        return isSent;
    }

    /** Handles a ClockReport whose encoding has been checked. */
    void onReport(final DirectBuffer buffer, final int offset)
    {
        final long timeMs = report.wrapAndApplyHeader(buffer, offset, header).timeMs();
        if (null == node.clocks || report.toNodeId() != node.id() || null == nodes.publisher(report.fromNodeId()) ||
            timeMs <= 0 || timeMs > TIME_MS_MAX)
        {
            return;
        }

        final StoreClock store = node.clocks.storeOf(report.marketId());
        if (WALL_CLOCK == report.marketId())
        {
            node.clocks.guard.onReport(report.fromNodeId(), timeMs, node.clock().last());
        }
        else if (null != store && store.marketId == report.marketId())
        {
            store.onReport(timeMs);
        }
    }

    @Override
    public void onIgnored(final long jumpMs)
    {
        node.events.onClock("timestamps do not follow the wall clock", "it is " + jumpMs / 1000 + " s ahead", 0);
    }

    @Override
    public void onFollowed(final String cause, final long ignoredNs)
    {
        node.events.onClock("timestamps follow the wall clock again", cause, ignoredNs);
    }
}
