package io.belay.kv;

import java.util.concurrent.TimeUnit;

import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvHelloEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;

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
    private boolean isHelloDue;
    private boolean isStatusPending;
    private long statusRequestedNs;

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
        isStatusPending = false;
    }

    void requestStatus(final long nowNs)
    {
        isHelloDue = true;
        statusRequestedNs = isStatusPending ? statusRequestedNs : nowNs;
        isStatusPending = true;
    }

    boolean isStatusPending()
    {
        return isStatusPending;
    }

    void sendHelloIfDue(final MutableDirectBuffer buffer, final long session, final boolean isSelected)
    {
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
