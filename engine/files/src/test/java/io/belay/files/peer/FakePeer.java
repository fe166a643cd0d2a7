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
import io.belay.transport.ServerConnection;
import org.agrona.concurrent.UnsafeBuffer;

/** Another machine: a real server at the far end of two wires. */
public final class FakePeer
{
    static final String ENDPOINT = "127.0.0.1:1";

    /** What it has, unless it is given a {@link #source}. */
    public final Map<String, byte[]> files = new HashMap<>();
    /** The names that its server has looked for. */
    public final List<String> opened = new ArrayList<>();
    public final List<String> errorLog = new ArrayList<>();
    public final Peer peer;
    public FileServer.Source source = this::find;
    /** So many more answers arrive; the others are lost. */
    public long answersLeft = Long.MAX_VALUE;
    /** Of files, in the answers that have arrived. */
    public long sentBytes;

    final Wire requests = new Wire();
    final Wire answers = new Wire();
    final FileServer server;
    private final Wire sent = new Wire();

    public FakePeer(final String name)
    {
        peer = new Peer(name, new ServerConnection(requests, answers, ENDPOINT));
        server = new FileServer(requests, (endpoint) -> sent, this::open, RateLimiter.NONE, errorLog::add);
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

    public void listens(final boolean value)
    {
        requests.isConnected = value;
    }

    /** Its server can open nothing from now on. */
    public void loseDisk()
    {
        source = (requestedContent) ->
        {
            throw new IOException("Input/output error");
        };
    }

    /** One duty cycle. */
    public int serve(final long nowNs)
    {
        final int work = server.serve(nowNs);
        for (byte[] answer = sent.messages.poll(); null != answer; answer = sent.messages.poll())
        {
            if (answersLeft > 0)
            {
                answersLeft--;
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
