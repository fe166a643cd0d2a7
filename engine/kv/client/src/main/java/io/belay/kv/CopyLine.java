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
final class CopyLine implements AutoCloseable
{
    /** A replica that does not respond to a hello within this time is not selected. */
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** The name of the replica's node if it is on this machine, otherwise its address. */
    final String place;
    final OutboundStream requests;
    final InboundStream answers;
    private final int streamId;
    private final String ownEndpoint;
    private CopyStatus status;
    private boolean isHelloDue;
    private boolean isAsked;
    private long askedNs;

    /** @param ownEndpoint the client's endpoint for responses; empty for IPC. */
    CopyLine(
        final String place,
        final OutboundStream requests,
        final InboundStream answers,
        final int streamId,
        final String ownEndpoint)
    {
        this.place = place;
        this.requests = requests;
        this.answers = answers;
        this.streamId = streamId;
        this.ownEndpoint = ownEndpoint;
    }

    boolean isLocal()
    {
        return ownEndpoint.isEmpty();
    }

    /** Returns the last status received, or null if there is none yet. */
    CopyStatus status()
    {
        return status;
    }

    void onStatus(final CopyStatus told)
    {
        status = told;
        isAsked = false;
    }

    void ask(final long nowNs)
    {
        isHelloDue = true;
        askedNs = isAsked ? askedNs : nowNs;
        isAsked = true;
    }

    boolean isAsked()
    {
        return isAsked;
    }

    void greet(final MutableDirectBuffer buffer, final long session, final boolean isChosen)
    {
        if (isHelloDue && requests.isConnected())
        {
            final KvHelloEncoder hello = new KvHelloEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .session(session).streamId(streamId).follows(isChosen ? BooleanType.T : BooleanType.F).endpoint(ownEndpoint);
            isHelloDue = !requests.offer(buffer, 0, hello.limit());
        }
    }

    boolean isAlive(final long nowNs)
    {
        return null != status && (!isAsked || nowNs - askedNs < SILENCE_NS);
    }

    /** Prefers the owner's replica, then the higher epoch (a deposed owner may not know it yet), then a local replica. */
    boolean isBetterThan(final CopyLine other)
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
        CloseHelper.quietCloseAll(requests, answers);
    }
}
