package io.belay.replication.replica;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.replication.FrameSink;
import io.belay.sbe.lease.ReadLeaseGrantEncoder;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.FeatureHeartbeatEncoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.ReplicaHeartbeatEncoder;
import io.belay.sbe.wal.ReplicaStateEncoder;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.sbe.wal.WalFrameAckEncoder;
import io.belay.sbe.wal.WalFrameHeldEncoder;
import io.belay.transport.OutboundStream;
import io.belay.wire.Features;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.Consumer;

/**
 * Encodes a replica's messages to owners, and sends each on the ack stream to the owner's node.
 */
public final class AckPublisher implements ReplicaOutput
{
    /** The length of one ack. The acks of one fsync are concatenated into one message if the owner supports that. */
    public static final int ACK_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + WalFrameAckEncoder.BLOCK_LENGTH;

    private static final int ACKS_MAX = 64;
    private static final int EARLY_ACK_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + WalFrameHeldEncoder.BLOCK_LENGTH;

    private final int nodeId;
    private final long replicaInstance;
    private final Int2ObjectHashMap<Owner> owners = new Int2ObjectHashMap<>();
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WalFrameAckEncoder ack = new WalFrameAckEncoder();
    private final WalFrameHeldEncoder earlyAck = new WalFrameHeldEncoder();
    private final ReplicaStateEncoder status = new ReplicaStateEncoder();
    private final ReplicaHeartbeatEncoder heartbeat = new ReplicaHeartbeatEncoder();
    private final FeatureHeartbeatEncoder featureHeartbeat = new FeatureHeartbeatEncoder();
    private final io.belay.sbe.lease.MessageHeaderEncoder leaseHeader = new io.belay.sbe.lease.MessageHeaderEncoder();
    private final ReadLeaseGrantEncoder leaseGrant = new ReadLeaseGrantEncoder();
    private long localEarlyAckCount;
    private long features = Features.WAL_BATCH | Features.ENTRY_BUNDLE;

    /** A node that owns markets, and the batch of acks that is being built for it. */
    private static final class Owner
    {
        private final OutboundStream stream;
        private final UnsafeBuffer acks = new UnsafeBuffer(new byte[ACKS_MAX * ACK_LENGTH]);
        private final ReplicaMarket[] markets = new ReplicaMarket[ACKS_MAX];
        private int ackCount;
        /** The owner incarnation that has announced support for batched acks, or 0 if none has. */
        private long batchingInstance;

        Owner(final OutboundStream stream)
        {
            this.stream = stream;
        }

        /** Sends the batched acks. Returns true if none remain. */
        boolean sendAcks()
        {
            if (ackCount > 0 && stream.offer(acks, 0, ackCount * ACK_LENGTH))
            {
                ackCount = 0;
            }

            return 0 == ackCount;
        }
    }

    public AckPublisher(final int nodeId, final long replicaInstance)
    {
        this.nodeId = nodeId;
        this.replicaInstance = replicaInstance;
    }

    public void add(final int ownerNodeId, final OutboundStream stream)
    {
        owners.put(ownerNodeId, new Owner(stream));
        if (nodeId == ownerNodeId)
        {
            enableAckBatching(nodeId, replicaInstance); // The local owner runs the same version.
        }
    }

    @Override
    public void enableAckBatching(final int ownerNodeId, final long ownerInstance)
    {
        final Owner owner = owners.get(ownerNodeId);
        if (null != owner)
        {
            owner.batchingInstance = ownerInstance;
        }
    }

    @Override
    public boolean ack(final ReplicaMarket market, final long journalId)
    {
        final Owner owner = owners.get(market.ownerNodeId);
        if (null == owner)
        {
            return true;
        }

        if (market.fenceInstance == owner.batchingInstance)
        {
            if (ACKS_MAX == owner.ackCount && !owner.sendAcks())
            {
                return false;
            }

            encode(owner.acks, owner.ackCount * ACK_LENGTH, market, journalId);
            owner.markets[owner.ackCount++] = market;

            return true;
        }

        if (!owner.stream.claim(ACK_LENGTH))
        {
            return false;
        }

        encode(owner.stream.buffer(), owner.stream.offset(), market, journalId);
        owner.stream.commit();

        return true;
    }

    private void encode(
        final MutableDirectBuffer buffer, final int offset, final ReplicaMarket market, final long journalId)
    {
        ack.wrapAndApplyHeader(buffer, offset, header)
            .code(market.ackCode)
            .marketId(market.marketId)
            .epoch(market.sessionEpoch)
            .position(market.sharedState.durablePosition())
            .txid(market.sharedState.durableTxid())
            .journalId(journalId)
            .session(market.session);
    }

    @Override
    public void earlyAck(final ReplicaMarket market, final long journalId)
    {
        final Owner owner = owners.get(market.ownerNodeId);
        if (null != owner && owner.stream.claim(EARLY_ACK_LENGTH))
        {
            earlyAck.wrapAndApplyHeader(owner.stream.buffer(), owner.stream.offset(), header)
                .marketId(market.marketId)
                .epoch(market.sessionEpoch)
                .position(market.history.lastPosition())
                .journalId(journalId)
                .session(market.session);
            owner.stream.commit();
            localEarlyAckCount += nodeId == market.ownerNodeId ? 1 : 0;
        }
    }

    /** Returns the number of early acknowledgements that have been sent to the local owner. */
    public long localEarlyAckCount()
    {
        return localEarlyAckCount;
    }

    @Override
    public void endOfAcks(final Consumer<ReplicaMarket> unsent)
    {
        for (final Owner owner : owners.values())
        {
            if (!owner.sendAcks())
            {
                for (int i = 0; i < owner.ackCount; i++)
                {
                    unsent.accept(owner.markets[i]); // The retry reports the position at that time.
                }

                owner.ackCount = 0;
            }
        }
    }

    @Override
    public boolean status(
        final ReplicaMarket market,
        final StateReason reason,
        final ResponseCode code,
        final FrameSink sink)
    {
        encodeResponseFields(
            new ReplicaResponse(market.ownerNodeId, market.marketId, market.sessionEpoch, market.statusSession, code, reason),
            market.fenceEpoch, sink.entryLengthMax());
        status
            .position(market.reportedPosition())
            .txid(market.reportedTxid())
            .journalId(sink.journalId())
            .lastEpoch(market.history.lastEpoch())
            .durablePosition(market.sharedState.durablePosition())
            .durableTxid(market.sharedState.durableTxid())
            .durableEpoch(market.durableEpoch)
            .committedTxid(market.committedTxid())
            .lastHlc(market.history.lastHlc());

        return offerState(market.ownerNodeId, market.history.chain(), market.reportedFrom(), market.reportedTo());
    }

    @Override
    public boolean reject(
        final ReplicaResponse replicaResponse, final long fenceEpoch, final int entryLengthMax, final MarketHistory history)
    {
        final EpochChain chain = history.chain();
        encodeResponseFields(replicaResponse, fenceEpoch, entryLengthMax);
        status.position(history.lastPosition()).txid(history.lastTxid());

        return offerState(replicaResponse.ownerNodeId(), chain, chain.firstStated(), chain.size());
    }

    /** Encodes the response fields of a replica status, and zeroes the fields that describe the local log. */
    private void encodeResponseFields(final ReplicaResponse replicaResponse, final long fenceEpoch, final int entryLengthMax)
    {
        status.wrapAndApplyHeader(staging, 0, header)
            .code(replicaResponse.code())
            .marketId(replicaResponse.marketId())
            .epoch(replicaResponse.epoch())
            .journalId(0)
            .session(replicaResponse.session())
            .fenceEpoch(fenceEpoch)
            .lastEpoch(0)
            .durablePosition(0)
            .durableTxid(0)
            .durableEpoch(0)
            .committedTxid(0)
            .lastHlc(0)
            .replicaInstance(replicaInstance)
            .replicaNodeId(nodeId)
            .reason(replicaResponse.reason())
            .entryLengthMax(entryLengthMax);
    }

    private boolean offerState(final int ownerNodeId, final EpochChain chain, final int from, final int to)
    {
        final Owner owner = owners.get(ownerNodeId);
        if (null == owner)
        {
            return true; // The owner's node is not configured here, so there is no stream to it.
        }

        if (!owner.sendAcks())
        {
            return false; // Earlier acks must be sent first.
        }

        final ReplicaStateEncoder.ChainEncoder element = status.chainCount(to - from);
        for (int i = from; i < to; i++)
        {
            element.next()
                .epoch(chain.epoch(i))
                .position(chain.position(i))
                .firstTxid(chain.firstTxid(i))
                .ownerJournalId(chain.ownerJournalId(i))
                .established(chain.isEstablished(i) ? BooleanType.T : BooleanType.F);
        }

        return owner.stream.offer(staging, 0, status.limit());
    }

    @Override
    public boolean entry(final int ownerNodeId, final DirectBuffer buffer, final int offset, final int length)
    {
        final Owner owner = owners.get(ownerNodeId);

        return null == owner || owner.stream.offerBulk(buffer, offset, length);
    }

    @Override
    public boolean heartbeat(final int ownerNodeId, final long journalId, final long ownerInstance, final boolean withFeatures)
    {
        final Owner owner = owners.get(ownerNodeId);
        if (null == owner)
        {
            return true;
        }

        if (withFeatures)
        {
            featureHeartbeat.wrapAndApplyHeader(staging, 0, header)
                .replicaInstance(replicaInstance)
                .journalId(journalId)
                .ownerInstance(ownerInstance)
                .replicaNodeId(nodeId)
                .features(features);

            return owner.stream.offer(staging, 0, featureHeartbeat.limit());
        }

        heartbeat.wrapAndApplyHeader(staging, 0, header)
            .replicaInstance(replicaInstance)
            .journalId(journalId)
            .ownerInstance(ownerInstance)
            .replicaNodeId(nodeId);

        return owner.stream.offer(staging, 0, heartbeat.limit());
    }

    /** Announces to the other nodes that this node answers RepairRequest. */
    public void announceRepair()
    {
        features |= Features.REPAIR;
    }

    /** Announces that this node accepts ForcedEpochNotice. */
    public void announceForcedEpochs()
    {
        features |= Features.FORCED_EPOCH_NOTICE;
    }

    public void announceMarketList()
    {
        features |= Features.MARKET_LIST;
    }

    /** Announces that this node reports and accepts the readiness of state machines. */
    public void announceReadiness()
    {
        features |= Features.RUNNER_READINESS;
    }

    /** Announces that this node can be a follower, and feeds followers. */
    public void announceFollowers()
    {
        features |= Features.FOLLOWERS;
    }

    /** Announces that this node reports its clocks, and compares them with those of other nodes. */
    public void announceClockReports()
    {
        features |= Features.CLOCK_REPORT;
    }

    /** Announces to owners that this replica grants read leases, for at least one market. */
    public void announceReadLeases()
    {
        features |= Features.READ_LEASE;
    }

    @Override
    public void readLeaseGrant(final ReplicaMarket market, final long journalId, final long sendTimeNs, final long sendTimeMs)
    {
        final Owner owner = owners.get(market.ownerNodeId);
        if (null != owner)
        {
            leaseGrant.wrapAndApplyHeader(staging, 0, leaseHeader)
                .marketId(market.marketId)
                .epoch(market.sessionEpoch)
                .sendTimeNs(sendTimeNs)
                .sendTimeMs(sendTimeMs)
                .journalId(journalId)
                .session(market.session);
            owner.stream.offer(staging, 0, leaseGrant.limit());
        }
    }
}
