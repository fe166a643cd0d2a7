package io.belay.files.peer;

import java.io.UncheckedIOException;

import io.belay.sbe.files.PullKind;
import io.belay.sbe.files.PullResponseDecoder;
import io.belay.transfer.FetchState;
import io.belay.transfer.FileReceiver;
import io.belay.transfer.IncomingFile;
import io.belay.transfer.ReceiverConfig;
import org.agrona.DirectBuffer;

/** Downloads files one at a time, each from a single peer. */
public final class PeerDownload extends FileReceiver<PeerDownload.ReceivedFile>
{
    private final long clientId;
    private long downloadCount;
    private Peer peer;
    private RequestedContent requestedContent;
    private Target target;
    private long offeredLength;
    private Result failureResult;
    private int badOffsetCount;

    /** A file that is being received. Disk errors are thrown as {@link UncheckedIOException}. */
    public interface ReceivedFile extends IncomingFile
    {
        /**
         * Verifies the completely received file, and only then makes it durable and visible. Returns false if its digest does not
         * match.
         */
        boolean commit();
    }

    /** The destination of a download. */
    public interface Target
    {
        /** Returns the partial file left by an earlier attempt, or null if there is none. */
        ReceivedFile resume();

        /** Creates an empty file. */
        ReceivedFile create(long totalLength);
    }

    /** The result of a download. */
    public enum Result
    {
        STORED, NOT_HERE, WRONG_DIGEST, FAILED
    }

    /**
     * Creates an idle instance.
     *
     * @param config the transfer settings.
     * @param clientId  a random number that identifies this client to servers.
     */
    public PeerDownload(final ReceiverConfig config, final long clientId)
    {
        super(config, clientId);
        this.clientId = clientId;
    }

    /** Starts a download, and abandons any download in progress. */
    public void start(final Peer from, final RequestedContent resource, final Target to, final long nowNs)
    {
        peer = from;
        requestedContent = resource;
        target = to;
        failureResult = Result.FAILED;
        badOffsetCount = 0;
        downloadCount++;
        begin("peer " + from, nowNs);
    }

    /** Returns the result, or null while the download is in progress. */
    public Result result()
    {
        return !state().isTerminal() ? null : FetchState.STORED == state() ? Result.STORED : failureResult;
    }

    /** Returns how many times the peer has made the current download restart from offset 0. */
    public int badOffsetCount()
    {
        return badOffsetCount;
    }

    /** Returns whether the most recently started download is the one for the given target. */
    boolean isFor(final Target to)
    {
        return to.equals(target);
    }

    void onResponse(final PullResponseDecoder response, final DirectBuffer chunk, final long nowNs)
    {
        if (clientId == response.asker() && isAwaited(response.session()))
        {
            guarded(nowNs, () ->
            {
                switch (response.code())
                {
                    case OK -> onBytes(response.chunkOffset(), response.totalLength(), chunk, nowNs);
                    case NOT_HERE -> fail(Result.NOT_HERE, "peer " + peer + " does not have the file");
                    case BAD_OFFSET -> onBadOffset(nowNs);
                    default -> fail(Result.FAILED, "peer " + peer + " cannot read the file, or this secret may not: " +
                        "see the peer's log");
                }
            });
        }
    }

    private void onBytes(final long offset, final long totalLength, final DirectBuffer chunk, final long nowNs)
    {
        final long expected = null != file ? file.totalLength() : PullKind.FILE == requestedContent.kind() ?
            requestedContent.length() : totalLength;
        if (expected != totalLength || offset < 0 || offset > totalLength || chunk.capacity() > totalLength - offset)
        {
            fail(Result.FAILED, "peer " + peer + " sent a file of " + totalLength + " bytes instead of " + expected);
        }
        else
        {
            offeredLength = totalLength;
            onChunk(offset, chunk, 0, chunk.capacity(), nowNs);
        }
    }

    private void onBadOffset(final long nowNs)
    {
        badOffsetCount++;
        onBadRequest(nowNs);
    }

    private void fail(final Result failure, final String reason)
    {
        failureResult = failure;
        failFetch(reason);
    }

    @Override
    protected ReceivedFile resume()
    {
        return target.resume();
    }

    @Override
    protected ReceivedFile create()
    {
        return target.create(offeredLength);
    }

    @Override
    protected boolean sendRequest(final long offset)
    {
        return peer.send(new PullRequest(
            clientId, downloadCount, session, offset, config.chunkLengthMax(), config.windowLength(), peer.replyEndpoint(),
            requestedContent));
    }

    @Override
    protected void complete()
    {
        if (file.totalLength() > 0)
        {
            sendRequest(file.totalLength()); // Lets the peer close the file now instead of after a timeout.
        }

        if (file.commit())
        {
            transitionTo(FetchState.STORED);
        }
        else
        {
            drop();
            fail(Result.WRONG_DIGEST, "the data received from peer " + peer + " does not match the expected SHA-256");
        }
    }

    /** Treats every disk error as final, because the caller decides whether to retry. */
    @Override
    protected boolean isPermanent(final RuntimeException failure)
    {
        if (failure instanceof UncheckedIOException)
        {
            return true;
        }

        throw failure;
    }
}
