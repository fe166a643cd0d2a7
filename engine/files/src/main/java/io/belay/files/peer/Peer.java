package io.belay.files.peer;

import java.util.List;

import io.belay.sbe.files.MessageHeaderDecoder;
import io.belay.sbe.files.PullResponseDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The streams to one other process's server and back. Of one thread. */
public final class Peer implements AutoCloseable
{
    private final String name;
    private final OutboundStream requests;
    private final InboundStream answers;
    private final String answerEndpoint;
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private final PullResponseDecoder response = new PullResponseDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer chunk = new UnsafeBuffer(0, 0);

    /**
     * @param name           of its node, or else its address.
     * @param requests       to it.
     * @param answers        from it.
     * @param answerEndpoint where it sends those.
     */
    public Peer(final String name, final OutboundStream requests, final InboundStream answers, final String answerEndpoint)
    {
        this.name = name;
        this.requests = requests;
        this.answers = answers;
        this.answerEndpoint = answerEndpoint;
    }

    /** Whether its server listens, or did some seconds ago. */
    public boolean isThere()
    {
        return requests.isConnected();
    }

    String answerEndpoint()
    {
        return answerEndpoint;
    }

    boolean ask(final PullRequest request)
    {
        return requests.offer(message, 0, request.encode(message));
    }

    /** Gives some answers to those fetches that wait for them; answers how many there were. */
    public int poll(final List<Fetch> fetches, final int limit, final long nowNs)
    {
        return answers.poll((buffer, offset, length, sourceId) ->
        {
            if (Defect.NONE == MessageGuard.check(buffer, offset, length) &&
                PullResponseDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
            {
                response.wrapAndApplyHeader(buffer, offset, header).wrapBytes(chunk);
                fetches.forEach((fetch) -> fetch.onResponse(response, chunk, nowNs));
            }

            return true;
        }, limit);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(requests, answers);
    }

    @Override
    public String toString()
    {
        return name;
    }
}
