package io.belay.files.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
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
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import io.belay.transport.SessionTable;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Serves file requests from peers. Not thread-safe. Calls block on disk reads. */
public final class FileServer extends FileSender<PullRequest>
{
    /** Allows for sixteen machines with four concurrent downloads each. */
    private static final SenderConfig CONFIG = new SenderConfig(64 << 10, 4 << 20, 64, 8, TimeUnit.SECONDS.toNanos(30));
    private static final int REQUESTS_AT_ONCE = 16;
    private static final int HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + PullResponseEncoder.BLOCK_LENGTH + PullResponseEncoder.bytesHeaderLength();

    private final InboundStream requests;
    private final Function<String, ServerSession> opener;
    private final Source source;
    private final Pace pace;
    private final Consumer<String> troubles;
    /** Sessions expire later than transfers, so that a session outlives the transfers that use its stream. */
    private final SessionTable<ServerSession> sessions =
        new SessionTable<>(CONFIG.transfersMax(), CONFIG.silenceNs() + 1, this::onBadEndpoint);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[HEADER_LENGTH + CONFIG.chunkLengthMax()]);
    private final PullResponseEncoder response = new PullResponseEncoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    /** Provides the content to serve. */
    @FunctionalInterface
    public interface Source
    {
        /**
         * Opens the requested content.
         *
         * @throws NoSuchFileException if this machine does not have it.
         */
        Served open(Wanted wanted) throws IOException;
    }

    /**
     * Creates a server.
     *
     * @param requests the stream on which requests from all peers arrive.
     * @param streams  opens a response stream to a client's endpoint, without blocking.
     * @param source   provides the requested content.
     * @param pace     limits the send rate.
     * @param troubles receives messages about unreadable content and unusable client endpoints.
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
        this.source = source;
        this.pace = pace;
        this.troubles = troubles;
        opener = streams.andThen(ServerSession::new);
    }

    /** Polls for requests and sends pending data. Returns the amount of work done. */
    public int serve(final long nowNs)
    {
        final int count = requests.poll((buffer, offset, length, sourceId) ->
        {
            take(PullRequest.decode(buffer, offset, length), nowNs);

            return true;
        }, REQUESTS_AT_ONCE);
        final int sent = doWork(nowNs);
        sessions.expire(nowNs);

        return count + sent;
    }

    private void take(final PullRequest request, final long nowNs)
    {
        if (null != request && null != sessions.findOrOpen(request.endpoint(), nowNs, opener))
        {
            onRequest(request, nowNs);
        }
    }

    private void onBadEndpoint(final String reason, final RuntimeException cause)
    {
        if (null != cause)
        {
            troubles.accept("a peer " + reason);
        }
    }

    @Override
    protected FileTransfer<PullRequest> newTransfer()
    {
        return new Transfer();
    }

    /** Closes all transfers and the response streams to clients. */
    public void end()
    {
        close();
        sessions.close();
    }

    private final class Transfer extends FileTransfer<PullRequest>
    {
        private Served served;
        private long servedFetch;
        private PullCode code = PullCode.OK;

        /**
         * Opens the content. A new session of the same download continues with the same bytes, even if the listing being served
         * has changed since.
         */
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
                troubles.accept("'" + request.wanted().name() + "' was requested by a peer but cannot be read: " +
                    cause.getMessage());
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
            final OutboundStream stream = sessions.find(request.endpoint()).replies();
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
            final OutboundStream stream = sessions.find(request.endpoint()).replies();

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
