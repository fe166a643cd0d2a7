package io.belay.files.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import io.belay.files.store.RateLimiter;
import io.belay.sbe.files.MessageHeaderEncoder;
import io.belay.sbe.files.PullCode;
import io.belay.sbe.files.PullResponseEncoder;
import io.belay.support.internal.NamePatterns;
import io.belay.support.internal.log.Loggers;
import io.belay.transfer.FileSender;
import io.belay.transfer.FileTransfer;
import io.belay.transfer.SenderConfig;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import io.belay.transport.SessionTable;
import io.belay.transport.internal.ClientShares;
import io.belay.transport.internal.SenderNames;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.lang.System.Logger.Level.WARNING;

/** Serves file requests from peers. Not thread-safe. Calls block on disk reads. */
public final class FileServer extends FileSender<PullRequest>
{
    /** Allows for sixteen machines with four concurrent downloads each. */
    private static final SenderConfig CONFIG = new SenderConfig(64 << 10, 4 << 20, 64, 8, TimeUnit.SECONDS.toNanos(30));
    private static final int REQUEST_POLL_LIMIT = 16;
    private static final int HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + PullResponseEncoder.BLOCK_LENGTH + PullResponseEncoder.bytesHeaderLength();

    private final InboundStream requests;
    private final Function<String, OutboundStream> streams;
    private final Source source;
    private final RateLimiter rateLimiter;
    private final System.Logger errorLog;
    /** Sessions expire later than transfers, so that a session outlives the transfers that use its stream. */
    private final SessionTable<Session> sessions =
        new SessionTable<>(CONFIG.transfersMax(), CONFIG.timeoutNs() + 1, this::onBadEndpoint);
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
        ServedContent open(RequestedContent requestedContent) throws IOException;

        /** Returns the market that a limited secret must include to get the content, or null if only an unlimited one may. */
        default String marketOf(final RequestedContent requestedContent)
        {
            return null;
        }
    }

    /**
     * Creates a server.
     *
     * @param requests the stream on which requests from all peers arrive.
     * @param streams  opens a response stream to a client's endpoint, without blocking.
     * @param source   provides the requested content.
     * @param rateLimiter     limits the send rate.
     * @param errorLog receives messages about unreadable content and unusable client endpoints.
     */
    public FileServer(
        final InboundStream requests,
        final Function<String, OutboundStream> streams,
        final Source source,
        final RateLimiter rateLimiter,
        final System.Logger errorLog)
    {
        super(CONFIG);
        this.requests = Connector.limitToShortRequests(requests);
        this.source = source;
        this.rateLimiter = rateLimiter;
        this.errorLog = errorLog;
        this.streams = streams;
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public FileServer(
        final InboundStream requests,
        final Function<String, OutboundStream> streams,
        final Source source,
        final RateLimiter rateLimiter,
        final Consumer<String> errorLog)
    {
        this(requests, streams, source, rateLimiter, Loggers.to(errorLog));
    }

    /** Polls for requests and sends pending data. Returns the amount of work done. */
    public int serve(final long nowNs)
    {
        final int count = requests.poll((buffer, offset, length, sourceId) ->
        {
            handleRequest(PullRequest.decode(buffer, offset, length), sourceId, nowNs);

            return true;
        }, REQUEST_POLL_LIMIT);
        final int sent = doWork(nowNs);
        sessions.expire(nowNs);

        return count + sent;
    }

    private void handleRequest(final PullRequest request, final int sourceId, final long nowNs)
    {
        if (null == request)
        {
            return;
        }

        // A response stream is encrypted for the client that opened it, and the next client at that port may have another secret.
        final Session known = sessions.find(request.endpoint());
        if (null != known && sourceId != known.sourceId)
        {
            endTransfers((each) -> each.endpoint().equals(request.endpoint()));
            sessions.remove(known);
        }

        if (null != sessions.findOrOpen(request.endpoint(), nowNs,
            (endpoint) -> new Session(streams.apply(endpoint), sourceId, NamePatterns.of(requests.senderMarkets()))))
        {
            onRequest(request, nowNs);
        }
    }

    private void onBadEndpoint(final String reason, final RuntimeException cause)
    {
        if (null != cause)
        {
            errorLog.log(WARNING, "a peer " + reason);
        }
    }

    @Override
    protected boolean admitsBeyondLimit(final PullRequest request)
    {
        return ClientShares.admits(CONFIG.transfersMax(), transferCount(),
            countTransfers((other) -> ClientShares.isSameMachine(request.endpoint(), other.endpoint())));
    }

    @Override
    protected FileTransfer<PullRequest> newTransfer()
    {
        return new Transfer();
    }

    /** Closes all transfers and the response streams to clients. */
    public void shutdown()
    {
        close();
        sessions.close();
    }

    private static final class Session extends ServerSession
    {
        private final int sourceId;
        private final NamePatterns markets;

        Session(final OutboundStream replies, final int sourceId, final NamePatterns markets)
        {
            super(replies);
            this.markets = markets;
            this.sourceId = sourceId;
        }
    }

    private final class Transfer extends FileTransfer<PullRequest>
    {
        private ServedContent content;
        private long servedDownloadId;
        private PullCode code = PullCode.OK;

        /**
         * Opens the content. A new session of the same download continues with the same bytes, even if the listing being served
         * has changed since.
         */
        @Override
        protected boolean begin()
        {
            final NamePatterns markets = sessions.find(request.endpoint()).markets;
            final String market = markets.isLimited() ? source.marketOf(request.requestedContent()) : "";
            if (null == market || !markets.matches(market))
            {
                errorLog.log(WARNING, "the peer at " + request.endpoint() + " was refused: " + (null != market ?
                    SenderNames.refusal(market, markets) : "the cold tier needs a secret that is not limited to markets"));

                return replyWithError(PullCode.FAILED);
            }

            try
            {
                if (null == content || servedDownloadId != request.downloadId())
                {
                    close();
                    content = source.open(request.requestedContent());
                    servedDownloadId = request.downloadId();
                }
            }
            catch (final NoSuchFileException ex)
            {
                return replyWithError(PullCode.NOT_HERE);
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }

            if (request.offset() > content.length())
            {
                return replyWithError(PullCode.BAD_OFFSET);
            }

            code = PullCode.OK;
            reply(request.offset(), content.length());

            return request.offset() < content.length() || 0 == content.length();
        }

        private boolean replyWithError(final PullCode errorCode)
        {
            close();
            code = errorCode;
            reply(0, 0);

            return true;
        }

        @Override
        protected void refuse(final RuntimeException cause)
        {
            if (null != cause)
            {
                errorLog.log(WARNING, "'" + request.requestedContent().name() + "' was requested by a peer but cannot be read: " +
                    cause.getMessage());
            }

            replyWithError(null == cause ? PullCode.BAD_OFFSET : PullCode.FAILED);
        }

        @Override
        protected void read(final long offset, final MutableDirectBuffer target, final int length)
        {
            try
            {
                content.read(offset, ByteBuffer.wrap(target.byteArray(), 0, length));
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
                .code(code).asker(request.clientId()).session(request.session()).chunkOffset(offset)
                .totalLength(null == content ? 0 : content.length()).putBytes(chunk, 0, length);
            final boolean isSent = stream.offer(message, 0, response.limit());
            rateLimiter.acquire(isSent ? length : 0);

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
            CloseHelper.close(content);
            content = null;
        }
    }
}
