package io.belay.files.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import io.belay.files.store.Pace;
import io.belay.sbe.files.MessageHeaderEncoder;
import io.belay.sbe.files.PullCode;
import io.belay.sbe.files.PullResponseEncoder;
import io.belay.transfer.FileSender;
import io.belay.transfer.FileTransfer;
import io.belay.transfer.SenderConfig;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Answers peers who ask for files. Of one thread, which waits for the disk. */
public final class FileServer extends FileSender<PullRequest>
{
    /** Sixteen machines with four fetches each. */
    private static final SenderConfig CONFIG = new SenderConfig(64 << 10, 4 << 20, 64, 8, TimeUnit.SECONDS.toNanos(30));
    private static final int REQUESTS_AT_ONCE = 16;
    private static final int HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + PullResponseEncoder.BLOCK_LENGTH + PullResponseEncoder.bytesHeaderLength();

    private final InboundStream requests;
    private final Function<String, OutboundStream> streams;
    private final Source source;
    private final Pace pace;
    private final Consumer<String> troubles;
    private final Map<String, Asker> askers = new HashMap<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[HEADER_LENGTH + CONFIG.chunkLengthMax()]);
    private final PullResponseEncoder response = new PullResponseEncoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    /** What is served. */
    @FunctionalInterface
    public interface Source
    {
        /** @throws NoSuchFileException when it is not here. */
        Served open(Wanted wanted) throws IOException;
    }

    /** The stream to one endpoint. */
    private static final class Asker
    {
        private final OutboundStream stream;
        private long heardNs;

        Asker(final OutboundStream stream)
        {
            this.stream = stream;
        }
    }

    /**
     * @param requests of all peers.
     * @param streams  opens one to an asker's endpoint, without waiting.
     * @param source   of what is asked for.
     * @param pace     of sending.
     * @param troubles told of what cannot be read.
     */
    public FileServer(
        final InboundStream requests,
        final Function<String, OutboundStream> streams,
        final Source source,
        final Pace pace,
        final Consumer<String> troubles)
    {
        super(CONFIG);
        this.requests = requests;
        this.streams = streams;
        this.source = source;
        this.pace = pace;
        this.troubles = troubles;
    }

    /** Takes requests and sends what is owed; answers how much there was. */
    public int serve(final long nowNs)
    {
        final int count = requests.poll((buffer, offset, length, sourceId) ->
        {
            take(PullRequest.decode(buffer, offset, length), nowNs);

            return true;
        }, REQUESTS_AT_ONCE);
        final int sent = doWork(nowNs);
        for (final Iterator<Asker> i = askers.values().iterator(); i.hasNext();)
        {
            final Asker asker = i.next();
            if (nowNs - asker.heardNs > CONFIG.silenceNs())
            {
                asker.stream.close();
                i.remove();
            }
        }

        return count + sent;
    }

    /** A name would have the driver ask the name service, and serve nobody meanwhile. */
    private void take(final PullRequest request, final long nowNs)
    {
        if (null != request && HostAddress.isNumeric(request.endpoint()) &&
            (askers.size() < CONFIG.transfersMax() || askers.containsKey(request.endpoint())))
        {
            askers.computeIfAbsent(request.endpoint(), (endpoint) -> new Asker(streams.apply(endpoint))).heardNs = nowNs;
            onRequest(request, nowNs);
        }
    }

    @Override
    protected FileTransfer<PullRequest> newTransfer()
    {
        return new Transfer();
    }

    /** With the streams to askers. */
    public void end()
    {
        close();
        askers.values().forEach((asker) -> asker.stream.close());
        askers.clear();
    }

    private final class Transfer extends FileTransfer<PullRequest>
    {
        private Served served;
        private long servedFetch;
        private PullCode code = PullCode.OK;

        /** A new session of the same fetch goes on with the same bytes, though a listing has changed since. */
        @Override
        protected boolean begin()
        {
            try
            {
                if (null == served || servedFetch != request.fetch())
                {
                    close();
                    served = source.open(request.wanted());
                    servedFetch = request.fetch();
                }
            }
            catch (final NoSuchFileException ex)
            {
                return answer(PullCode.NOT_HERE);
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }

            if (request.offset() > served.length())
            {
                return answer(PullCode.BAD_OFFSET);
            }

            code = PullCode.OK;
            reply(request.offset(), served.length());

            return request.offset() < served.length() || 0 == served.length();
        }

        private boolean answer(final PullCode refusal)
        {
            close();
            code = refusal;
            reply(0, 0);

            return true;
        }

        @Override
        protected void refuse(final RuntimeException cause)
        {
            if (null != cause)
            {
                troubles.accept("'" + request.wanted().name() + "' cannot be read for a peer: " + cause.getMessage());
            }

            answer(null == cause ? PullCode.BAD_OFFSET : PullCode.FAILED);
        }

        @Override
        protected void read(final long offset, final MutableDirectBuffer target, final int length)
        {
            try
            {
                served.read(offset, ByteBuffer.wrap(target.byteArray(), 0, length));
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }

        @Override
        protected boolean send(final long offset, final DirectBuffer chunk, final int length)
        {
            final OutboundStream stream = askers.get(request.endpoint()).stream;
            response.wrapAndApplyHeader(message, 0, header)
                .code(code).asker(request.asker()).session(request.session()).chunkOffset(offset)
                .totalLength(null == served ? 0 : served.length()).putBytes(chunk, 0, length);
            final boolean isSent = stream.offer(message, 0, response.limit());
            pace.take(isSent ? length : 0);

            return isSent;
        }

        @Override
        protected int chunkLengthMax()
        {
            final OutboundStream stream = askers.get(request.endpoint()).stream;

            return stream.isConnected() ? stream.messageLengthMax() - HEADER_LENGTH : 1;
        }

        @Override
        public void close()
        {
            CloseHelper.close(served);
            served = null;
        }
    }
}
