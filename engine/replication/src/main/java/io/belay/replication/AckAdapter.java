package io.belay.replication;

import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.ReplicaStatus;
import io.belay.replication.feed.StandbyFeed;
import io.belay.replication.log.MalformedMessages;
import io.belay.replication.replica.AckPublisher;
import io.belay.replication.term.OwnerMarket;
import io.belay.replication.term.OwnerMarkets;
import io.belay.sbe.lease.ReadLeaseGrantDecoder;
import io.belay.sbe.wal.FeatureHeartbeatDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.ReplicaHeartbeatDecoder;
import io.belay.sbe.wal.ReplicaStateDecoder;
import io.belay.sbe.wal.WalFrameAckDecoder;
import io.belay.sbe.wal.WalFrameHeldDecoder;
import io.belay.transport.MessageHandler;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Decodes the messages that replicas send to an owner, and dispatches them.
 */
final class AckAdapter implements MessageHandler
{
    private final OwnerMarkets markets;
    private final OwnerLinks links;
    private final MalformedMessages malformedMessages;
    private final NanoClock clock;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WalFrameAckDecoder ack = new WalFrameAckDecoder();
    private final WalFrameHeldDecoder earlyAck = new WalFrameHeldDecoder();
    private final ReplicaStateDecoder state = new ReplicaStateDecoder();
    private final ReplicaHeartbeatDecoder heartbeat = new ReplicaHeartbeatDecoder();
    private final FeatureHeartbeatDecoder features = new FeatureHeartbeatDecoder();
    private final io.belay.sbe.lease.MessageHeaderDecoder leaseHeader = new io.belay.sbe.lease.MessageHeaderDecoder();
    private final ReadLeaseGrantDecoder leaseGrant = new ReadLeaseGrantDecoder();
    private final ReplicaStatus status = new ReplicaStatus();
    private long standbyEarlyAckCount;

    AckAdapter(final OwnerMarkets markets, final OwnerLinks links, final MalformedMessages malformedMessages,
        final NanoClock clock)
    {
        this.markets = markets;
        this.links = links;
        this.malformedMessages = malformedMessages;
        this.clock = clock;
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (length > AckPublisher.ACK_LENGTH && 0 == length % AckPublisher.ACK_LENGTH && isAck(buffer, offset))
        {
            final long nowNs = clock.nanoTime();
            for (int messageOffset = offset; messageOffset < offset + length; messageOffset += AckPublisher.ACK_LENGTH)
            {
                if (isAck(buffer, messageOffset))
                {
                    onAck(buffer, messageOffset, nowNs);
                }
                else
                {
                    onMessage(buffer, messageOffset, AckPublisher.ACK_LENGTH, sourceId);
                }
            }

            return true;
        }

        final Defect defect = MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect)
        {
            malformedMessages.add("a replica", defect.name());

            return true;
        }

        switch (Entry.templateId(buffer, offset))
        {
            case WalFrameAckDecoder.TEMPLATE_ID -> onAck(buffer, offset, clock.nanoTime());
            case WalFrameHeldDecoder.TEMPLATE_ID -> onEarlyAck(buffer, offset);
            case ReplicaStateDecoder.TEMPLATE_ID -> onState(buffer, offset);
            case ReplicaHeartbeatDecoder.TEMPLATE_ID -> onHeartbeat(buffer, offset);
            case FeatureHeartbeatDecoder.TEMPLATE_ID -> onFeatureHeartbeat(buffer, offset);
            case ReadLeaseGrantDecoder.TEMPLATE_ID -> onReadLeaseGrant(buffer, offset);
            case Entry.WAL_FRAME, Entry.EPOCH_START, Entry.EPOCH_ESTABLISHED, Entry.SNAPSHOT_MARK, Entry.CEILING_LEASE,
                Entry.CLIENT_SESSION ->
            {
                return onTailEntry(buffer, offset, length);
            }
            default -> malformedMessages.add("a replica", "unexpected message type");
        }

        return true;
    }

    private static boolean isAck(final DirectBuffer buffer, final int offset)
    {
        return WalFrameAckDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset) &&
            Defect.NONE == MessageGuard.check(buffer, offset, AckPublisher.ACK_LENGTH);
    }

    private void onAck(final DirectBuffer buffer, final int offset, final long nowNs)
    {
        ack.wrapAndApplyHeader(buffer, offset, header);
        final OwnerMarket market = markets.get(ack.marketId());
        if (null != market)
        {
            market.quorum.onAck(
                ack.code(), ack.epoch(), ack.position(), ack.journalId(), ack.session(), nowNs);
        }
    }

    private void onEarlyAck(final DirectBuffer buffer, final int offset)
    {
        earlyAck.wrapAndApplyHeader(buffer, offset, header);
        final OwnerMarket market = markets.get(earlyAck.marketId());
        if (null != market)
        {
            standbyEarlyAckCount += earlyAck.session() == market.local().session ? 0 : 1;
            market.quorum.onEarlyAck(earlyAck.epoch(), earlyAck.position(), earlyAck.journalId(), earlyAck.session());
        }
    }

    long standbyEarlyAckCount()
    {
        return standbyEarlyAckCount;
    }

    private void onState(final DirectBuffer buffer, final int offset)
    {
        state.wrapAndApplyHeader(buffer, offset, header);
        status.read(state);
        final OwnerMarket market = markets.get(status.marketId);
        if (null != market)
        {
            market.reports.onStatus(status, clock.nanoTime());
        }
    }

    /**
     * Handles an entry that the standby sends back because the local journal has lost it. Returns false under back pressure, in
     * which case the message must be delivered again.
     */
    private boolean onTailEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final OwnerMarket market = markets.get(Entry.marketId(buffer, offset));
        final StandbyFeed standby = null == market ? null : market.quorum.standby();

        return null == standby || standby.onTailEntry(buffer, offset, length, clock.nanoTime());
    }

    private void onHeartbeat(final DirectBuffer buffer, final int offset)
    {
        heartbeat.wrapAndApplyHeader(buffer, offset, header);
        links.onReplicaHeartbeat(
            heartbeat.replicaNodeId(), heartbeat.replicaInstance(), heartbeat.ownerInstance(), 0, clock.nanoTime());
    }

    private void onFeatureHeartbeat(final DirectBuffer buffer, final int offset)
    {
        features.wrapAndApplyHeader(buffer, offset, header);
        links.onReplicaHeartbeat(
            features.replicaNodeId(), features.replicaInstance(), features.ownerInstance(), features.features(),
            clock.nanoTime());
    }

    private void onReadLeaseGrant(final DirectBuffer buffer, final int offset)
    {
        leaseGrant.wrapAndApplyHeader(buffer, offset, leaseHeader);
        final OwnerMarket market = markets.get(leaseGrant.marketId());
        if (null != market && null != market.lease())
        {
            market.lease().onGrant(leaseGrant.epoch(), leaseGrant.sendTimeNs(), leaseGrant.sendTimeMs(), leaseGrant.journalId(),
                leaseGrant.session());
        }
    }
}
