package io.belay.fanout;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.IntConsumer;

import io.belay.journal.Sha256;
import io.belay.sbe.reader.BooleanType;
import io.belay.sbe.reader.MessageHeaderDecoder;
import io.belay.sbe.reader.MessageHeaderEncoder;
import io.belay.sbe.reader.ReadAliveDecoder;
import io.belay.sbe.reader.ReadAliveEncoder;
import io.belay.sbe.reader.ReadCode;
import io.belay.sbe.reader.ReadEndDecoder;
import io.belay.sbe.reader.ReadFeaturesDecoder;
import io.belay.sbe.reader.ReadRequestEncoder;
import io.belay.sbe.reader.ReadSnapshotChunkDecoder;
import io.belay.sbe.reader.ReadSnapshotRequestEncoder;
import io.belay.sbe.reader.ReadSnapshotStartDecoder;
import io.belay.sbe.reader.ReadStartDecoder;
import io.belay.support.thread.Interrupts;
import io.belay.transport.Connector;
import io.belay.transport.MessageHandler;
import io.belay.transport.RetryTimer;
import io.belay.transport.ServerConnection;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.Features;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * One attempt to download a snapshot from one {@link ReadServer} to a temporary file. It starts as an ordinary session of an
 * anonymous reader, which servers of every version understand, and requests the snapshot once the server has announced that
 * feature. Not thread-safe.
 */
final class SnapshotDownload implements AutoCloseable
{
    /** A server that keeps sending heartbeats, but has not responded to the probe after this time, has no features. */
    private static final long PROBE_TIMEOUT_NS = 2_000_000_000L;
    private static final int PROBE_HEARTBEATS_MIN = 10;
    private static final int MESSAGES_PER_POLL = 64;

    private enum State
    {
        CONNECTING, PROBING, REQUESTING, RECEIVING, COMPLETE
    }

    private final ServerConnection server;
    private final long session;
    private final String market;
    private final Path directory;
    private final NanoClock clock;
    private final MessageHandler onMessage = this::onMessage;
    private final RetryTimer requestTimer = new RetryTimer(RemoteFrames.REQUEST_INTERVAL_NS);
    private final RetryTimer heartbeatTimer = new RetryTimer(RemoteFrames.HEARTBEAT_INTERVAL_NS);
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(256);
    private final MessageHeaderEncoder headerOut = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerIn = new MessageHeaderDecoder();
    private final ReadSnapshotChunkDecoder chunkIn = new ReadSnapshotChunkDecoder();
    private final Sha256.Running digest = new Sha256.Running();
    private ByteBuffer chunk = ByteBuffer.allocate(SnapshotUpload.CHUNK_BYTES);
    private State state = State.CONNECTING;
    private ReaderException error;
    private IOException writeError;
    private boolean isRetryable;
    private long progressNs;
    private int heartbeatCount;
    /** Null unless the server has described a snapshot. */
    private ReadPosition position;
    private long length;
    private Sha256 sha256;
    private FileChannel file;
    private long receivedLength;

    SnapshotDownload(
        final ServerConnection server, final long session, final String market, final Path directory, final NanoClock clock)
    {
        this.server = server;
        this.session = session;
        this.market = market;
        this.directory = directory;
        this.clock = clock;
    }

    /**
     * Downloads and verifies the snapshot.
     *
     * @param idle is called after each poll with the amount of work done.
     * @return the snapshot, or null if the server reports that its node has none.
     * @throws ReaderException if this server does not deliver the snapshot, or the thread is interrupted.
     * @throws IOException if the temporary file cannot be written.
     */
    MarketSnapshot run(final IntConsumer idle) throws IOException
    {
        progressNs = clock.nanoTime();
        while (State.COMPLETE != state)
        {
            if (Interrupts.isPending())
            {
                throw ReaderException.interrupted(null);
            }

            idle.accept(poll());
        }

        if (null == position)
        {
            return null;
        }

        if (!digest.end(ByteBuffer.allocate(0)).equals(sha256))
        {
            throw OpenSnapshot.unreadable(market, "the snapshot as of txid " + position.txid() + " is corrupt", null);
        }

        final MarketSnapshot snapshot = new MarketSnapshot(position, length, file.position(0));
        file = null;

        return snapshot;
    }

    /** Returns whether the failure was a broken transfer, so that the same server may succeed at another attempt. */
    boolean isRetryable()
    {
        return isRetryable;
    }

    /** Returns whether the server has described a snapshot, even if it has not delivered it. */
    boolean hasFoundSnapshot()
    {
        return null != position;
    }

    private int poll() throws IOException
    {
        final int count = server.replies().poll(onMessage, MESSAGES_PER_POLL);
        if (null != writeError)
        {
            throw writeError;
        }

        final long nowNs = clock.nanoTime();
        if (null == error && State.COMPLETE != state)
        {
            checkTimeouts(nowNs - progressNs);
        }

        if (null != error)
        {
            throw error;
        }

        if ((State.CONNECTING == state || State.REQUESTING == state) && requestTimer.isDue(nowNs) && sendRequest())
        {
            requestTimer.onSent(nowNs);
        }

        if (State.CONNECTING != state && heartbeatTimer.isDue(nowNs) && sendHeartbeat())
        {
            heartbeatTimer.onSent(nowNs);
        }

        return count;
    }

    private void checkTimeouts(final long waitedNs)
    {
        if (State.PROBING == state && waitedNs > PROBE_TIMEOUT_NS && heartbeatCount >= PROBE_HEARTBEATS_MIN)
        {
            failAsUnsupported();
        }
        else if (waitedNs > Connector.TIMEOUT_NS && State.CONNECTING == state)
        {
            error = new ReaderException(ReaderException.Code.NO_NODE, "it does not respond. " + RemoteLink.NO_RESPONSE_ADVICE);
        }
        else if (waitedNs > Connector.TIMEOUT_NS)
        {
            failTransfer("it has stopped responding after " + receivedLength + " bytes of the snapshot");
        }
    }

    private void failAsUnsupported()
    {
        error = new ReaderException(ReaderException.Code.REFUSED, "it does not offer snapshots. Upgrade 'belay serve' to " +
            "version 0.3.0 or later, or copy the snapshot with 'belay restore' on the node's machine");
    }

    private void failTransfer(final String reason)
    {
        error = new ReaderException(ReaderException.Code.NO_NODE, reason);
        isRetryable = true;
    }

    private boolean sendRequest()
    {
        if (State.REQUESTING == state)
        {
            final ReadSnapshotRequestEncoder request = new ReadSnapshotRequestEncoder().wrapAndApplyHeader(staging, 0, headerOut);
            request.session(session).market(market);

            return server.requests().offer(staging, 0, request.limit());
        }

        final byte[] lines = MarketNameListCodec.encode(List.of(market));
        final ReadRequestEncoder request = new ReadRequestEncoder().wrapAndApplyHeader(staging, 0, headerOut);
        request.session(session).liveOnly(BooleanType.T).all(BooleanType.F).whole(BooleanType.F);
        request.positionsCount(1).next().epoch(0).position(0).txid(0).known(BooleanType.F);
        request.endpoint(server.replyEndpoint()).name("").putMarkets(lines, 0, lines.length);

        return server.requests().offer(staging, 0, request.limit());
    }

    private boolean sendHeartbeat()
    {
        final ReadAliveEncoder alive = new ReadAliveEncoder().wrapAndApplyHeader(staging, 0, headerOut);
        alive.session(session).frames(0).nodeName(State.PROBING == state ? RemoteFrames.PROBE : "");

        return server.requests().offer(staging, 0, alive.limit());
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int messageLength, final int sourceId)
    {
        if (null != error || null != writeError || State.COMPLETE == state ||
            Defect.NONE != MessageGuard.check(buffer, offset, messageLength))
        {
            return true; // If this was a chunk, the next one reveals the gap.
        }

        try
        {
            switch (Entry.templateId(buffer, offset))
            {
                case ReadStartDecoder.TEMPLATE_ID -> onStart(new ReadStartDecoder().wrapAndApplyHeader(buffer, offset, headerIn));
                case ReadAliveDecoder.TEMPLATE_ID -> onAlive(new ReadAliveDecoder().wrapAndApplyHeader(buffer, offset, headerIn));
                case ReadEndDecoder.TEMPLATE_ID -> onEnd(new ReadEndDecoder().wrapAndApplyHeader(buffer, offset, headerIn));
                case ReadFeaturesDecoder.TEMPLATE_ID ->
                    onFeatures(new ReadFeaturesDecoder().wrapAndApplyHeader(buffer, offset, headerIn));
                case ReadSnapshotStartDecoder.TEMPLATE_ID ->
                    onSnapshotStart(new ReadSnapshotStartDecoder().wrapAndApplyHeader(buffer, offset, headerIn));
                case ReadSnapshotChunkDecoder.TEMPLATE_ID -> onChunk(chunkIn.wrapAndApplyHeader(buffer, offset, headerIn));
                default ->
                {
                    // The server sends frames until it receives the request for the snapshot.
                }
            }
        }
        catch (final IOException ex)
        {
            writeError = ex;
        }

        return true;
    }

    private void advanceTo(final State next)
    {
        state = next;
        progressNs = clock.nanoTime();
        requestTimer.reset();
    }

    private void onStart(final ReadStartDecoder start)
    {
        if (State.CONNECTING == state && session == start.session())
        {
            advanceTo(State.PROBING);
        }
    }

    private void onAlive(final ReadAliveDecoder alive)
    {
        heartbeatCount += session == alive.session() ? 1 : 0;
    }

    private void onEnd(final ReadEndDecoder end)
    {
        if (session == end.session())
        {
            final ReadCode code = end.code();
            error = new ReaderException(ReadCodes.of(code), end.text());
            isRetryable = ReadCode.CLOSING == code;
        }
    }

    private void onFeatures(final ReadFeaturesDecoder features)
    {
        if (State.PROBING != state || session != features.session())
        {
            return;
        }

        if (!Features.has(features.features(), Features.READ_SNAPSHOT))
        {
            failAsUnsupported();
        }
        else
        {
            advanceTo(State.REQUESTING);
        }
    }

    private void onSnapshotStart(final ReadSnapshotStartDecoder start) throws IOException
    {
        if (State.REQUESTING != state || session != start.session())
        {
            return;
        }

        if (BooleanType.T == start.found())
        {
            position = new ReadPosition(start.epoch(), start.position(), start.txid());
            length = start.contentLength();
            final byte[] bytes = new byte[Sha256.LENGTH];
            start.getSha256(bytes, 0, bytes.length);
            sha256 = Sha256.of(bytes);
            // On Unix the name is removed at once, so that not even a crash leaves the file behind.
            file = FileChannel.open(Files.createTempFile(directory, "belay-snapshot-", ".tmp"),
                StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        }

        advanceTo(0 == length ? State.COMPLETE : State.RECEIVING);
    }

    private void onChunk(final ReadSnapshotChunkDecoder next) throws IOException
    {
        if (session != next.session())
        {
            return;
        }

        final long chunkOffset = next.chunkOffset();
        final int chunkLength = next.bytesLength();
        if (State.RECEIVING != state || chunkOffset != receivedLength || chunkLength > length - receivedLength)
        {
            failTransfer("a part of the snapshot was lost after " + receivedLength + " bytes");

            return;
        }

        if (chunkLength > chunk.capacity())
        {
            chunk = ByteBuffer.allocate(chunkLength);
        }

        chunk.clear().limit(next.getBytes(chunk.array(), 0, chunkLength));
        digest.update(chunk);
        while (chunk.hasRemaining())
        {
            receivedLength += file.write(chunk);
        }

        advanceTo(receivedLength == length ? State.COMPLETE : State.RECEIVING);
    }

    /** Deletes the temporary file, unless {@link #run} has returned it as a snapshot. */
    @Override
    public void close()
    {
        CloseHelper.quietClose(file);
    }
}
