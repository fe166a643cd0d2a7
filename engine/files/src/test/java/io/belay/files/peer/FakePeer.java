package io.belay.files.peer;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.files.store.RateLimiter;
import io.belay.sbe.files.MessageHeaderDecoder;
import io.belay.sbe.files.PullResponseDecoder;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.ServerConnection;
import org.agrona.concurrent.UnsafeBuffer;

/** A peer that runs a real {@link FileServer} over in-memory streams. */
public final class FakePeer
{
    static final String ENDPOINT = "127.0.0.1:1";

    /** The files that the peer serves, unless {@link #source} is replaced. */
    public final Map<String, byte[]> files = new HashMap<>();
    /** The names that the server has tried to open. */
    public final List<String> opened = new ArrayList<>();
    public final List<String> errorLog = new ArrayList<>();
    public final Peer peer;
    public FileServer.Source source = this::find;
    /** The number of responses that will still be delivered. Later ones are dropped. */
    public long responsesLeft = Long.MAX_VALUE;
    /** The number of file bytes in the delivered responses. */
    public long sentBytes;

    final Wire requests = new Wire();
    final Wire answers = new Wire();
    final FileServer server;
    private final Wire sent = new Wire();

    public FakePeer(final String name)
    {
        peer = new Peer(name, new ServerConnection(requests, answers, ENDPOINT));
        server = new FileServer(requests, (endpoint) -> sent, this::open, RateLimiter.NONE, Loggers.to(errorLog::add));
    }

    private ServedContent open(final RequestedContent requestedContent) throws IOException
    {
        opened.add(requestedContent.name());

        return source.open(requestedContent);
    }

    private ServedContent find(final RequestedContent requestedContent) throws IOException
    {
        if (!files.containsKey(requestedContent.name()))
        {
            throw new NoSuchFileException(requestedContent.name());
        }

        return ServedContent.of(files.get(requestedContent.name()));
    }

    public void setConnected(final boolean value)
    {
        requests.isConnected = value;
    }

    /** Makes every later attempt to open a file fail. */
    public void loseDisk()
    {
        source = (requestedContent) ->
        {
            throw new IOException("Input/output error");
        };
    }

    /** Runs one duty cycle of the server. */
    public int serve(final long nowNs)
    {
        final int work = server.serve(nowNs);
        for (byte[] answer = sent.messages.poll(); null != answer; answer = sent.messages.poll())
        {
            if (responsesLeft > 0)
            {
                responsesLeft--;
                sentBytes += decode(answer).bytesLength();
                answers.messages.add(answer);
            }
        }

        return work;
    }

    static PullResponseDecoder decode(final byte[] answer)
    {
        return new PullResponseDecoder().wrapAndApplyHeader(new UnsafeBuffer(answer), 0, new MessageHeaderDecoder());
    }
}
