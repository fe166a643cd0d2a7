package io.belay.replication;

import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.StandbyFeed;
import io.belay.replication.feed.Statement;
import io.belay.replication.log.Defects;
import io.belay.replication.replica.AckPublisher;
import io.belay.replication.term.OwnerMarket;
import io.belay.replication.term.OwnerMarkets;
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
    private final Defects defects;
    private final NanoClock clock;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WalFrameAckDecoder ack = new WalFrameAckDecoder();
    private final WalFrameHeldDecoder held = new WalFrameHeldDecoder();
    private final ReplicaStateDecoder state = new ReplicaStateDecoder();
    private final ReplicaHeartbeatDecoder heartbeat = new ReplicaHeartbeatDecoder();
    private final FeatureHeartbeatDecoder features = new FeatureHeartbeatDecoder();
    private final Statement statement = new Statement();
    private long standbyHeldCount;

    AckAdapter(final OwnerMarkets markets, final OwnerLinks links, final Defects defects, final NanoClock clock)
    {
        this.markets = markets;
        this.links = links;
        this.defects = defects;
        this.clock = clock;
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (length > AckPublisher.ACK_LENGTH && 0 == length % AckPublisher.ACK_LENGTH && isAck(buffer, offset))
        {
            final long nowNs = clock.nanoTime();
            for (int at = offset; at < offset + length; at += AckPublisher.ACK_LENGTH)
            {
                if (isAck(buffer, at))
                {
                    onAck(buffer, at, nowNs);
                }
                else
                {
                    onMessage(buffer, at, AckPublisher.ACK_LENGTH, sourceId);
                }
            }

            return true;
        }

        final Defect defect = MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect)
        {
            defects.add("a replica", defect.name());

            return true;
        }

        switch (Entry.templateId(buffer, offset))
        {
            case WalFrameAckDecoder.TEMPLATE_ID -> onAck(buffer, offset, clock.nanoTime());
            case WalFrameHeldDecoder.TEMPLATE_ID -> onHeld(buffer, offset);
            case ReplicaStateDecoder.TEMPLATE_ID -> onState(buffer, offset);
            case ReplicaHeartbeatDecoder.TEMPLATE_ID -> onHeartbeat(buffer, offset);
            case FeatureHeartbeatDecoder.TEMPLATE_ID -> onFeatureHeartbeat(buffer, offset);
            case Entry.WAL_FRAME, Entry.EPOCH_START, Entry.EPOCH_ESTABLISHED, Entry.SNAPSHOT_MARK, Entry.CEILING_LEASE,
                Entry.CLIENT_SESSION ->
            {
                return onTailEntry(buffer, offset, length);
            }
            default -> defects.add("a replica", "unexpected message type");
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

    private void onHeld(final DirectBuffer buffer, final int offset)
    {
        held.wrapAndApplyHeader(buffer, offset, header);
        final OwnerMarket market = markets.get(held.marketId());
        if (null != market)
        {
            standbyHeldCount += held.session() == market.own().session ? 0 : 1;
            market.quorum.onHeld(held.epoch(), held.position(), held.journalId(), held.session());
        }
    }

    long standbyHeldCount()
    {
        return standbyHeldCount;
    }

    private void onState(final DirectBuffer buffer, final int offset)
    {
        state.wrapAndApplyHeader(buffer, offset, header);
        statement.read(state);
        final OwnerMarket market = markets.get(statement.marketId);
        if (null != market)
        {
            market.reports.onStatement(statement, clock.nanoTime());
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
}
