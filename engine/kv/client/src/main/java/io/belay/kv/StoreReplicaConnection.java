package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvHelloEncoder;
import io.belay.sbe.kv.KvReplicaInfoDecoder;
import io.belay.sbe.kv.KvShardInfoDecoder;
import io.belay.sbe.kv.KvStatisticsRequestEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** The streams between a client and one replica, and the last known status of that replica. */
final class StoreReplicaConnection implements AutoCloseable
{
    /** A replica that does not respond to a hello within this time is not selected. */
    private static final long RESPONSE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** The name of the replica's node if it is on this machine, otherwise its address. */
    final String nodeOrAddress;
    final OutboundStream requests;
    final InboundStream responses;
    private final int streamId;
    private final String responseEndpoint;
    private CopyStatus status;
    /** The KvReplicaInfo of the last status, and the one that has arrived for the next status. */
    private ReplicaInfo info = ReplicaInfo.NONE;
    private ReplicaInfo nextInfo = ReplicaInfo.NONE;
    /** Likewise, the KvShardInfo. */
    private ShardInfo shardInfo = ShardInfo.NONE;
    private ShardInfo nextShardInfo = ShardInfo.NONE;
    private ReplicaStatistics statistics;
    private boolean areStatisticsWanted;
    private boolean isHelloDue;
    private boolean wasTimeoutRestarted;
    private boolean isStatusPending;
    private long statusRequestedNs;

    private record ReplicaInfo(long instance, long presentTimestamp, int format, int newestFormat)
    {
        /** Stands for a replica of release 4599dc31, which sends no KvReplicaInfo. */
        static final ReplicaInfo NONE = new ReplicaInfo(0, 0, StoreFormat.OLDEST, StoreFormat.OLDEST);
    }

    /**
     * What a replica reports about the store's shards.
     *
     * @param isAbsent   whether the replica's node does not store the shard.
     * @param isChanging whether a change of the shards is pending. Only the first shard reports that.
     * @param markets    the markets of the store in the replica's configuration; empty if there is only one.
     */
    record ShardInfo(boolean isSharded, boolean isAbsent, boolean isChanging, List<String> markets)
    {
        static final ShardInfo NONE = new ShardInfo(false, false, false, List.of());
    }

    /** @param responseEndpoint the client's endpoint for responses; empty for IPC. */
    StoreReplicaConnection(
        final String nodeOrAddress,
        final OutboundStream requests,
        final InboundStream responses,
        final int streamId,
        final String responseEndpoint)
    {
        this.nodeOrAddress = nodeOrAddress;
        this.requests = requests;
        this.responses = responses;
        this.streamId = streamId;
        this.responseEndpoint = responseEndpoint;
    }

    boolean isLocal()
    {
        return responseEndpoint.isEmpty();
    }

    /** Returns the last status received, or null if there is none yet. */
    CopyStatus status()
    {
        return status;
    }

    void onStatus(final CopyStatus received)
    {
        status = received;
        info = nextInfo;
        nextInfo = ReplicaInfo.NONE;
        shardInfo = nextShardInfo;
        nextShardInfo = ShardInfo.NONE;
        isStatusPending = false;
    }

    void onInfo(final KvReplicaInfoDecoder received)
    {
        nextInfo = new ReplicaInfo(received.instance(), received.now(), received.format(), received.newestFormat());
    }

    void onShardInfo(final KvShardInfoDecoder received)
    {
        nextShardInfo = new ShardInfo(BooleanType.T == received.sharded(), BooleanType.T == received.absent(),
            BooleanType.T == received.changing(), List.of(received.markets().split(",", -1)));
    }

    ShardInfo shardInfo()
    {
        return shardInfo;
    }

    /** Returns whether the replica's version is later than release 4599dc31. */
    boolean hasInfo()
    {
        return info.newestFormat > StoreFormat.OLDEST;
    }

    /** Returns whether the replica serves reads of reserved keys. One of release f33dd25b would make them wait. */
    boolean knowsReservations()
    {
        return info.newestFormat > StoreFormat.DEFAULT;
    }

    long instance()
    {
        return info.instance;
    }

    long presentTimestamp()
    {
        return info.presentTimestamp;
    }

    int format()
    {
        return info.format;
    }

    /** Makes the next hello ask for statistics as well. */
    void requestStatistics(final long nowNs)
    {
        statistics = null;
        areStatisticsWanted = true;
        requestStatus(nowNs);
    }

    void onStatistics(final ReplicaStatistics received)
    {
        statistics = received;
    }

    /** Returns whether the response to {@link #requestStatistics} is complete. */
    boolean hasStatistics()
    {
        return !isStatusPending && (null != statistics || !hasInfo());
    }

    /** Returns the last status with its statistics. Requires a status. */
    ReplicaStatistics statistics()
    {
        return (null != statistics ? statistics : ReplicaStatistics.ofFormats(info.format, info.newestFormat))
            .with(status, shardInfo.isAbsent());
    }

    void requestStatus(final long nowNs)
    {
        isHelloDue = true;
        wasTimeoutRestarted &= isStatusPending;
        statusRequestedNs = isStatusPending ? statusRequestedNs : nowNs;
        isStatusPending = true;
    }

    /** Acts only once for each request, or a client that polls rarely would never notice that the replica is dead. */
    void restartStatusTimeout(final long fromNs, final long toNs)
    {
        if (fromNs == statusRequestedNs && !wasTimeoutRestarted)
        {
            statusRequestedNs = toNs;
            wasTimeoutRestarted = true;
        }
    }

    boolean isStatusPending()
    {
        return isStatusPending;
    }

    /** Returns whether a status is pending, and was first requested less than a time ago. */
    boolean isStatusExpected(final long nowNs, final long timeoutNs)
    {
        return isStatusPending && nowNs - statusRequestedNs < timeoutNs;
    }

    void sendHelloIfDue(final MutableDirectBuffer buffer, final long session, final boolean isSelected)
    {
        if (areStatisticsWanted && null != status && requests.isConnected())
        {
            isHelloDue = true;
            areStatisticsWanted = !requests.offer(buffer, 0, new KvStatisticsRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).session(session).limit());
        }

        if (isHelloDue && requests.isConnected())
        {
            final KvHelloEncoder hello = new KvHelloEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .session(session).streamId(streamId).follows(isSelected ? BooleanType.T : BooleanType.F)
                .endpoint(responseEndpoint);
            isHelloDue = !requests.offer(buffer, 0, hello.limit());
        }
    }

    boolean isAlive(final long nowNs)
    {
        return null != status && (!isStatusPending || nowNs - statusRequestedNs < RESPONSE_TIMEOUT_NS);
    }

    /** Prefers the owner's replica, then the higher epoch (a deposed owner may not know it yet), then a local replica. */
    boolean isBetterThan(final StoreReplicaConnection other)
    {
        if (status.isOwner() != other.status.isOwner())
        {
            return status.isOwner();
        }

        return status.epoch() != other.status.epoch() ? status.epoch() > other.status.epoch() : isLocal() && !other.isLocal();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(requests, responses);
    }
}
