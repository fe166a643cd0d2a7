package io.belay.files.peer;

import java.util.List;

import io.belay.sbe.files.MessageHeaderDecoder;
import io.belay.sbe.files.PullResponseDecoder;
import io.belay.transport.ServerConnection;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The request and response streams between this process and the file server of another. Not thread-safe. */
public final class Peer implements AutoCloseable
{
    private final String name;
    private final ServerConnection connection;
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private final PullResponseDecoder response = new PullResponseDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer chunk = new UnsafeBuffer(0, 0);

    /**
     * Wraps a connection.
     *
     * @param name the name of the peer's node, or else its address.
     */
    public Peer(final String name, final ServerConnection connection)
    {
        this.name = name;
        this.connection = connection;
    }

    /** Returns whether the peer's server is listening, or was until a few seconds ago. */
    public boolean isConnected()
    {
        return connection.requests().isConnected();
    }

    String replyEndpoint()
    {
        return connection.replyEndpoint();
    }

    boolean send(final PullRequest request)
    {
        return connection.requests().offer(message, 0, request.encode(message));
    }

    /**
     * Polls up to {@code limit} responses and passes them to the downloads that are waiting for them. Returns the number polled.
     */
    public int poll(final List<PeerDownload> peerDownloads, final int limit, final long nowNs)
    {
        return connection.replies().poll((buffer, offset, length, sourceId) ->
        {
            if (Defect.NONE == MessageGuard.check(buffer, offset, length) &&
                PullResponseDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
            {
                response.wrapAndApplyHeader(buffer, offset, header).wrapBytes(chunk);
                peerDownloads.forEach((peerDownload) -> peerDownload.onResponse(response, chunk, nowNs));
            }

            return true;
        }, limit);
    }

    @Override
    public void close()
    {
        connection.close();
    }

    @Override
    public String toString()
    {
        return name;
    }
}
